package filing

import (
	"context"
	"fmt"
	"log/slog"
	"slices"

	"truceline/consensus/tally/consult"
	"truceline/publish/view"
	"truceline/treaty"
)

// Unfinished holds what an accord leaves to its successor about each party.
type Unfinished struct {
	parties map[treaty.Party]unfinishedParty
}

type unfinishedParty struct {
	open         *view.Consultation // the consultation to continue, or nil
	breaches     []consult.Uncovered
	coveredUntil treaty.Time // see mark.until
}

// RequestConsultations requests the rounds of answers that the tally cannot begin by itself: if the predecessor has
// left a consultation open, or if breaches that no round has covered meet a trigger (consult.Missed). A request takes
// effect once f+1 nations have filed it. The method is called periodically, and `inherited` may be nil.
//
// Once a successor is in force, that accord makes the requests, and the method returns what it needs for them.
func (f *Filer) RequestConsultations(ctx context.Context, inherited *Unfinished) (*Unfinished, error) {
	accord, change := f.Net.Accord, f.succession().Successor.From
	if accord.Answers == nil && change == 0 || f.Index.LacksHistory() || f.Ledger.CosignedLedgerTime() == 0 {
		return nil, nil
	}
	if err := f.updateBacklog(ctx); err != nil {
		return nil, err
	}
	switch now := f.backlog.now; {
	case f.Index.LacksHistory(): // a snapshot has left a gap in what was just read
		f.backlog = backlog{}
		return nil, nil
	case change != 0 && now >= change:
		return f.collectUnfinished()
	case accord.Answers == nil, now < accord.Founded:
		return nil, nil
	case f.Now().Sub(now) > 2*accord.Policy.SealAhead(): // the entries that this node lacks may include the round
		return nil, nil
	}
	for _, party := range accord.Parties {
		if err := f.requestRound(ctx, party.Code, inherited); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// requestRound requests a round of answers about a party, if one is due.
func (f *Filer) requestRound(ctx context.Context, about treaty.Party, inherited *Unfinished) error {
	// A request expires after the period that governments have for a first answer, so renew it after half that period.
	// It could also expire during a round, so wait until that has ended.
	p := f.backlog.parties[about]
	if p.inRound || p.askedAt != 0 && f.Now().Sub(p.askedAt) < f.Net.Accord.Answers.First()/2 {
		return nil
	}
	left := unfinishedParty{coveredUntil: f.Net.Accord.Founded}
	if inherited != nil {
		left = inherited.parties[about]
	}
	why, err := f.reasonToRequest(about, left)
	if why == "" || err != nil {
		return err
	}
	r, err := f.Submit(ctx, &treaty.Request{Party: about, Text: why})
	if err != nil {
		return err
	}
	p.askedAt = f.Now()
	f.Log.Info("this nation requests a consultation",
		slog.String("party", string(about)), slog.String("record", r.ID.String()), slog.String("why", why))
	return nil
}

// reasonToRequest returns the text of the request for a round of answers about a party, or "" if none is due.
func (f *Filer) reasonToRequest(about treaty.Party, left unfinishedParty) (string, error) {
	if left.open != nil {
		if _, begun, err := f.Index.LatestConsultation(about); err != nil || !begun {
			return view.ContinueRequest(left.open), err
		}
	}
	// Looking up whether each breach still stands is the costly part, and is needed only if a trigger is met.
	p := f.backlog.parties[about]
	if trigger, _ := consult.Missed(f.Net.Accord, f.uncovered(p, left)); trigger == "" {
		return "", nil
	}
	if err := f.dropSuperseded(p); err != nil {
		return "", err
	}
	switch trigger, restored := consult.Missed(f.Net.Accord, f.uncovered(p, left)); {
	case trigger == "":
		return "", nil
	case restored:
		return fmt.Sprintf("Breaches that were set aside stand again, and meet trigger %s.", trigger), nil
	default:
		return fmt.Sprintf("Breaches before and after the change of the accord together meet trigger %s.", trigger), nil
	}
}

// uncovered returns the breaches in both ledgers that no round under either accord has covered.
func (f *Filer) uncovered(p *partyBacklog, left unfinishedParty) []consult.Uncovered {
	accord, m := f.Net.Accord, p.markBefore(f.backlog.next)
	// The two ledgers' times lag differently. Without this margin a round could seem earlier than its own breaches.
	seen := m.at
	if m.event != treaty.EventClosed && seen != 0 {
		seen = accord.Policy.EntryTime(seen.Add(accord.Policy.SealAhead()))
	}
	var all []consult.Uncovered
	for _, u := range left.breaches {
		if u.Carried = true; u.Restored && u.Decided > seen || u.CountsAt >= m.until {
			all = append(all, u)
		}
	}
	for _, u := range p.breaches {
		if u.Restored || u.CountsAt >= min(left.coveredUntil, accord.Founded) {
			all = append(all, u)
		}
	}
	return all
}

// collectUnfinished returns the state that the successor needs to continue consultations.
func (f *Filer) collectUnfinished() (*Unfinished, error) {
	u := &Unfinished{parties: map[treaty.Party]unfinishedParty{}}
	for party, p := range f.backlog.parties {
		if err := f.dropSuperseded(p); err != nil {
			return nil, err
		}
		c, ok, err := f.Index.LatestConsultation(party)
		if err != nil {
			return nil, err
		}
		left := unfinishedParty{
			breaches:     slices.Clone(p.breaches),
			coveredUntil: max(p.markBefore(f.backlog.next).until, f.Net.Accord.Founded),
		}
		if ok && (c.State == treaty.ConsultationOpen || c.State == treaty.ConsultationAffirmed) {
			left.open = &c
		}
		u.parties[party] = left
	}
	return u, nil
}
