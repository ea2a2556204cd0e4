package judging

import (
	"time"

	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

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

// term returns the period in which the accord is in force, according to a tally.
func (c *Config) term(s *tally.State) (t cases.Term) {
	if a := c.Net.Accord; !a.Follows.IsZero() {
		t.Begin = cases.Change{Time: a.Founded, Accord: a.Follows}
	}
	next := c.successor(s)
	t.End = cases.Change{Time: next.From, Accord: next.Accord}
	return t
}

// LateEvidence is for how long after its term an accord's ledger takes what tells of acts within it.
const LateEvidence = 31 * 24 * time.Hour

// Ended reports whether this network has nothing more to do: a successor has taken over, and the time for late evidence is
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
