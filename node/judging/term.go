package judging

import (
	"time"

	"truceline/attribution"
	"truceline/consensus/tally"
	"truceline/treaty"
)

// accordPeriod is when an accord is in force: from its founding, if it follows another, until its successor takes over;
// until is zero while none is decided. Two accords that follow each other both see the evidence around the change.
// Their estimates of an act's time may differ, so what is near the change both judge (beside.go).
type accordPeriod struct{ from, until treaty.Time }

// judges says whether an act at a time is this accord's to judge.
func (t accordPeriod) judges(at treaty.Time) bool {
	return at >= t.from.Add(-nearChange) && (t.until == 0 || at < t.until.Add(nearChange))
}

// nearEdge says whether an act at a time is one that the accord before or after judges too.
func (t accordPeriod) nearEdge(at treaty.Time) bool { return isNear(at, t.from) || isNear(at, t.until) }

// restrict returns what this accord may say of an event, given the time that its assessment states. The event was
// admitted, and its grounds were chosen, by the time that the search gave it; but an assessment locates it anew, and a
// fit of few arrivals can move by many seconds.
func (t accordPeriod) restrict(a eventAssessment, e *attribution.Event) eventAssessment {
	switch {
	case !t.judges(a.Time):
		return a.dismissed(e)
	case a.Finding == treaty.Breach && t.nearEdge(a.Time) && !t.nearEdge(e.Time): // the other accord was not asked
		a.Assessment = leftOpen(a.Assessment)
	}
	return a
}

// HandedOver is how a network ends that can certify nothing any more: a quorum of its governments name the accord that
// takes its place, and the last checkpoint, up to which its ledger counts.
type HandedOver struct {
	treaty.Handover
	From treaty.Time // when that accord takes over
}

// successor is the accord that takes this one's place: the one that the ledger names, or else its governments; zero
// while there is none.
func (c *Config) successor(s *tally.State) treaty.Support {
	if next := s.Successor(); next.From != 0 || c.HandedOver == nil {
		return next
	}
	return treaty.Support{Accord: c.HandedOver.Accord, From: c.HandedOver.From}
}

// currentTerm is the term as the ledger has it now.
func (c *Config) currentTerm() (t accordPeriod) {
	c.Tally(func(s *tally.State) { t = c.term(s) })
	return t
}

func (c *Config) term(s *tally.State) (t accordPeriod) {
	if a := c.Net.Accord; !a.Follows.IsZero() {
		t.from = a.Founded
	}
	t.until = c.successor(s).From
	return t
}

// LateEvidence is for how long after its term an accord's ledger takes what tells of acts within it.
const LateEvidence = 31 * 24 * time.Hour

// Ended says whether this network has nothing more to do: a successor has taken over, and the time for late evidence is
// over too.
func (p *Pipeline) Ended() bool {
	var until treaty.Time
	p.cfg.Tally(func(s *tally.State) { until = p.cfg.successor(s).From })
	now := p.cfg.Ledger.FinalLedgerTime()
	if p.cfg.HandedOver != nil { // its time may stand still
		now = max(now, p.cfg.Clock())
	}
	return until != 0 && now > until.Add(LateEvidence)
}

// inTerm are the events that are this accord's to judge.
func (c *Config) inTerm(events []attribution.Event) []attribution.Event {
	t := c.currentTerm()
	kept := make([]attribution.Event, 0, len(events))
	for _, e := range events {
		if t.judges(e.Time) {
			kept = append(kept, e)
		}
	}
	return kept
}
