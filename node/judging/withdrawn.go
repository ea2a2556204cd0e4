package judging

import (
	"errors"
	"log/slog"
	"slices"
	"sync"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/treaty"
)

// A withdrawal is final. The tally would count a new finding on the same act, and the evidence that led to the first
// one is still here, so every node refrains: it does not propose or reopen the act, and confirms no incident about it.

// withdrawals reads the withdrawn findings from the ledger. It is safe for concurrent use.
type withdrawals struct {
	cfg *Config

	mu     sync.Mutex
	parsed map[treaty.Hash]*treaty.Verdict // by id; a final entry never changes
}

// ids returns the ids of the findings that a quorum has withdrawn.
func (w *withdrawals) ids() (ids []treaty.Hash) {
	w.cfg.Tally(func(s *tally.State) { ids = s.Withdrawn() })
	return ids
}

// findings returns the withdrawn findings that are final at this node.
func (w *withdrawals) findings() (found []*treaty.Verdict) {
	ids := w.ids()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.parsed == nil {
		w.parsed = map[treaty.Hash]*treaty.Verdict{}
	}
	for _, id := range ids {
		if w.parsed[id] == nil {
			w.parsed[id] = w.read(id)
		}
		if v := w.parsed[id]; v != nil {
			found = append(found, v)
		}
	}
	return found
}

// read returns a final verdict, or nil.
func (w *withdrawals) read(id treaty.Hash) (v *treaty.Verdict) {
	index, final, _ := w.cfg.Ledger.Find(id)
	if !final {
		return nil
	}
	entry, err := w.cfg.Ledger.Entry(index)
	if err == nil {
		v, err = w.cfg.Net.ParseVerdict(entry)
	}
	if err != nil {
		w.cfg.Log.Error("a withdrawn verdict cannot be read: run truceline node fsck", slog.Any("error", err))
	}
	return v
}

// isWithdrawn reports whether a finding on an event was withdrawn. Late evidence can move an event or replace its
// detections, so it is recognised by either: the detections of an incident, or the time and place of the finding.
func (b *caseBook) isWithdrawn(e *attribution.Event, a *treaty.Assessment) bool {
	if b.hasWithdrawnIncident(e) {
		return true
	}
	horizon := b.cfg.Net.Accord.Policy.Horizon()
	return slices.ContainsFunc(append(b.withdrawals.findings(), b.withdrawnBeside(e)...), func(v *treaty.Verdict) bool {
		// As with a breach that stands, a weapon that is still in its place after the horizon is a new act.
		was := treaty.Assessment{Clause: v.Clause, Class: v.Class, Time: v.Time, Position: v.Position}
		return sameAct(v, a) || e.Time <= v.Time.Add(horizon) && b.cfg.Judge.StillThere(e, &was)
	})
}

func sameAct(v *treaty.Verdict, a *treaty.Assessment) bool {
	return v.SameAct(&treaty.Verdict{Time: a.Time, Position: a.Position})
}

// hasWithdrawnIncident reports whether the verdict on an incident about an event was withdrawn.
func (b *caseBook) hasWithdrawnIncident(e *attribution.Event) (yes bool) {
	ids := b.withdrawals.ids()
	if len(ids) == 0 {
		return false
	}
	incidents := b.answeredWith(e)
	for _, c := range b.about(e) {
		incidents[c] = true
	}
	b.cfg.Tally(func(s *tally.State) {
		for c := range incidents { // in any order
			verdict, _, _ := s.Verdict(c.id)
			yes = yes || slices.Contains(ids, verdict)
		}
	})
	return yes
}

// withdrawnBeside returns the findings withdrawn under the accords before and after this one, if they can be about
// an event: both judge an act near the change, and a weapon may stay in place across it.
func (b *caseBook) withdrawnBeside(e *attribution.Event) (found []*treaty.Verdict) {
	if b.cfg.Beside == nil {
		return nil
	}
	add := func(accord treaty.Hash, change treaty.Time) {
		if told := b.cfg.Beside(accord, change); told != nil {
			found = append(found, told.withdrawn...)
		}
	}
	term, own := b.cfg.currentTerm(), b.cfg.Net.Accord
	if isNear(e.Time, term.from) || term.from != 0 && e.Act != 0 && e.Time <= term.from.Add(own.Policy.Horizon()) {
		add(own.Follows, term.from)
	}
	if isNear(e.Time, term.until) {
		var next treaty.Hash
		b.cfg.Tally(func(s *tally.State) { next = b.cfg.successor(s).Accord })
		add(next, term.until)
	}
	return found
}

// checkNotWithdrawn refuses a duty officer's decision that would sign a finding on a withdrawn act. The assessment
// may have waited for review since before the withdrawal.
func (p *Pipeline) checkNotWithdrawn(incident treaty.Hash, d Decision) error {
	pending, err := p.cfg.Store.Review(incident)
	if err != nil {
		return err
	}
	a := &pending.Attestation.Assessment
	signsFinding := d.Action == "approve" && a.Finding != treaty.Inconclusive ||
		d.Action == "change" && d.Finding == treaty.NoBreach
	withdrawn := slices.ContainsFunc(p.cases.withdrawals.findings(), func(v *treaty.Verdict) bool {
		return sameAct(v, a)
	})
	if signsFinding && withdrawn {
		return errors.New("the nations have withdrawn their finding on this act, and that is final: decline it")
	}
	return nil
}
