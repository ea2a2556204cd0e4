package node

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"truceline/consensus/tally/consult"
	"truceline/node/observe"
	"truceline/treaty"
)

// What an accord leaves unfinished goes on under the one that follows it: every nation's node asks there by itself for
// a consultation about a party whose consultation stands, or whose breaches before and after the change meet a trigger
// only together. As any other request it takes f+1 nations.

// maxUnfinished bounds the verdicts of each accord that are looked at.
const maxUnfinished = 1000

// Unfinished is what an accord leaves to its successor.
type Unfinished struct {
	Consultations []observe.ConsultationView // the latest about each party
	Verdicts      []observe.FinalVerdict     // the latest, oldest first
}

// tellUnfinished publishes consultations and verdicts to the successor's node once the successor is in force.
func (n *Node) tellUnfinished(ctx context.Context) error {
	read := uint64(0)
	return n.nowAndThen(ctx, "hand over this accord's open consultations", func() error {
		to, from := n.observer.Indexed(), n.succession().Successor.From
		if to == read || from == 0 || n.member.Ledger().FinalLedgerTime() < from {
			return nil
		}
		u := new(Unfinished)
		for _, p := range n.cfg.Net.Accord.Parties {
			c, ok, err := n.observer.LatestConsultation(p.Code)
			if err != nil {
				return err
			}
			if ok {
				u.Consultations = append(u.Consultations, c)
			}
		}
		var err error
		if u.Verdicts, err = n.observer.Recent(0, to, from.Add(-treaty.MaxWithin), maxUnfinished); err != nil {
			return err
		}
		n.cfg.siblings().SetUnfinished(u)
		read = to
		return nil
	})
}

// takeUnfinished requests the consultations that the predecessor left unfinished.
func (n *Node) takeUnfinished(ctx context.Context) error {
	accord, asked := n.cfg.Net.Accord, map[treaty.Party]time.Time{}
	if accord.Answers == nil {
		return nil
	}
	return n.nowAndThen(ctx, "request the predecessor's open consultations", func() error {
		u := n.cfg.siblings().Unfinished()
		if u == nil || n.member.Ledger().FinalLedgerTime() < accord.Founded {
			return nil
		}
		for _, p := range accord.Parties {
			// a request counts until the first deadline
			if at, ok := asked[p.Code]; ok && time.Since(at) < accord.Answers.First()/2 {
				continue
			}
			why, err := n.unfinishedAbout(p.Code, u)
			if err != nil {
				return err
			}
			if why == "" {
				continue
			}
			r, err := n.Submit(ctx, &treaty.Request{Party: p.Code, Text: why})
			if err != nil {
				return err
			}
			asked[p.Code] = time.Now()
			n.log.Info("this nation requests a consultation that the predecessor left open",
				slog.String("party", string(p.Code)), slog.String("record", r.ID.String()), slog.String("why", why))
		}
		return nil
	})
}

// unfinishedAbout says why a party's consultation is to go on here; empty: it is not, or there has been one here since.
func (n *Node) unfinishedAbout(about treaty.Party, u *Unfinished) (why string, err error) {
	if _, begun, err := n.observer.LatestConsultation(about); err != nil || begun {
		return "", err
	}
	var since treaty.Time
	if k := slices.IndexFunc(u.Consultations, func(c observe.ConsultationView) bool { return c.Party == about }); k >= 0 {
		c := &u.Consultations[k]
		if c.State == treaty.ConsultationOpen || c.State == treaty.ConsultationAffirmed {
			return observe.ContinueRequest(c), nil
		}
		since = c.Events[len(c.Events)-1].LedgerTime // what it was about has been put to the governments
	}
	here, err := n.observer.Recent(0, n.observer.Indexed(), 0, maxUnfinished)
	if err != nil {
		return "", err
	}
	trigger := consult.MetAcross(n.cfg.Net, about, since, func(yield func(treaty.Hash, *treaty.Verdict) bool) {
		for _, list := range [][]observe.FinalVerdict{u.Verdicts, here} {
			for _, v := range list {
				if !yield(v.ID, v.Verdict) {
					return
				}
			}
		}
	})
	if trigger != "" {
		why = fmt.Sprintf("Breaches before and after the change of the accord together meet trigger %s.", trigger)
	}
	return why, nil
}
