package filing

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"truceline/consensus/tally/consult"
	"truceline/node/internal/index"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// maxUnfinished limits the verdicts that are read from each accord.
const maxUnfinished = 1000

// Unfinished holds the consultations and verdicts that an accord passes on to its successor.
type Unfinished struct {
	Consultations []view.Consultation  // the latest about each party
	Verdicts      []index.FinalVerdict // the latest, oldest first
}

// CollectUnfinished returns the state that the successor needs to continue consultations. It is called periodically. It
// returns nil before the successor is in force, and if the ledger has not grown since the last result.
func (f *Filer) CollectUnfinished() (*Unfinished, error) {
	indexed, change := f.Index.Indexed(), f.succession().Successor.From
	if indexed == f.collected || change == 0 || f.Ledger.FinalLedgerTime() < change || f.Index.LacksHistory() {
		return nil, nil
	}
	verdicts, err := f.Index.Recent(0, indexed, change.Add(-treaty.MaxWithin), maxUnfinished)
	if err != nil {
		return nil, err
	}
	u := &Unfinished{Verdicts: verdicts}
	for _, p := range f.Net.Accord.Parties {
		c, ok, err := f.Index.LatestConsultation(p.Code)
		if err != nil {
			return nil, err
		}
		if ok {
			u.Consultations = append(u.Consultations, c)
		}
	}
	f.collected = indexed
	return u, nil
}

// ContinueConsultations requests a consultation about a party in two situations: the predecessor left a consultation
// about the party open, or the party's breaches under both accords together meet a trigger. Like any request, it takes
// effect once f+1 nations have filed it. The method is called periodically, and u may be nil.
func (f *Filer) ContinueConsultations(ctx context.Context, u *Unfinished) error {
	accord := f.Net.Accord
	if u == nil || accord.Answers == nil || f.Ledger.FinalLedgerTime() < accord.Founded || f.Index.LacksHistory() {
		return nil
	}
	if f.requestedAt == nil {
		f.requestedAt = map[treaty.Party]time.Time{}
	}
	for _, p := range accord.Parties {
		// A request expires after the period that governments have for a first answer, so renew it after half that
		// period.
		if at, ok := f.requestedAt[p.Code]; ok && time.Since(at) < accord.Answers.First()/2 {
			continue
		}
		why, err := f.continuationText(p.Code, u)
		if err != nil {
			return err
		}
		if why == "" {
			continue
		}
		r, err := f.Submit(ctx, &treaty.Request{Party: p.Code, Text: why})
		if err != nil {
			return err
		}
		f.requestedAt[p.Code] = time.Now()
		f.Log.Info("this nation requests a consultation that the predecessor left open",
			slog.String("party", string(p.Code)), slog.String("record", r.ID.String()), slog.String("why", why))
	}
	return nil
}

// continuationText returns the reason to give in the request for a consultation about a party. It returns "" if there
// is nothing to continue, or if this accord has already had a consultation about the party.
func (f *Filer) continuationText(about treaty.Party, u *Unfinished) (why string, err error) {
	if _, begun, err := f.Index.LatestConsultation(about); err != nil || begun {
		return "", err
	}
	var since treaty.Time
	k := slices.IndexFunc(u.Consultations, func(c view.Consultation) bool { return c.Party == about })
	if k >= 0 {
		c := &u.Consultations[k]
		if c.State == treaty.ConsultationOpen || c.State == treaty.ConsultationAffirmed {
			return view.ContinueRequest(c), nil
		}
		since = c.Events[len(c.Events)-1].LedgerTime // the governments have already considered earlier breaches
	}
	current, err := f.Index.Recent(0, f.Index.Indexed(), 0, maxUnfinished)
	if err != nil {
		return "", err
	}
	trigger := consult.MetAcross(f.Net, about, since, func(yield func(treaty.Hash, *treaty.Verdict) bool) {
		for _, list := range [][]index.FinalVerdict{u.Verdicts, current} {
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
