package judging

import (
	"time"

	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

// HandedOver describes the end of a network that can no longer certify entries. A quorum of its governments has named
// the succeeding accord, and the last checkpoint up to which the old ledger counts.
type HandedOver struct {
	treaty.Handover
	From treaty.Time // when the succeeding accord takes over
}

// successor returns the accord that succeeds this one, according to the ledger or else to the governments' handover. It
// returns the zero value if there is none.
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

// maxPublicationWait bounds the wait for the public log's last checkpoint, which a stopped network never cosigns.
const maxPublicationWait = 10 * time.Minute

// Ended reports whether this network's work is over: a successor has taken over, the period for late evidence has
// passed, and the last findings are public.
func (p *Pipeline) Ended() bool {
	var until treaty.Time
	p.cfg.Tally(func(s *tally.State) { until = p.cfg.successor(s).From })
	now := p.cfg.Ledger.FinalLedgerTime()
	if p.cfg.HandedOver != nil { // ledger time may have stopped for good
		now = max(now, p.cfg.Clock())
	}
	end := until.Add(treaty.LateEvidence)
	if until == 0 || now <= end {
		return false
	}
	public := p.cfg.Ledger.Public()
	return public == nil || !public.AwaitsPublication() || now > end.Add(maxPublicationWait)
}
