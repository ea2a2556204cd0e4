package judging

import (
	"slices"

	"truceline/attribution/cover"
	"truceline/consensus/tally"
	"truceline/node/judging/internal/cases"
	"truceline/treaty"
)

// AdjacentAccord describes an adjacent accord (the predecessor or the successor). It holds that accord, and the notices
// that count in its ledger at the time of the change of accord.
type AdjacentAccord struct {
	Accord  *treaty.Accord         `cbor:"1,keyasint"`
	Notices []treaty.CountedNotice `cbor:"2,keyasint,omitempty"`

	// withdrawn lists the findings withdrawn in that accord's ledger. The list is neither stored nor sent to peers, so
	// it is set only if this nation runs its own node under that accord.
	withdrawn []*treaty.Verdict
	// monitor holds that node's sensors and blind sectors. Like `withdrawn`, it is neither stored nor sent.
	monitor *cover.Monitor
	// contested is that node's contested ground, which is neither stored nor sent either.
	contested treaty.Contests
}

// ownNodeIn returns the notices and withdrawals that this nation's node under an adjacent accord reports, or nil.
func (c *Config) ownNodeIn(accord treaty.Hash, change treaty.Time) *AdjacentAccord {
	if c.Adjacent == nil {
		return nil
	}
	return c.Adjacent(accord, change)
}

// ExchangeWithAdjacent returns this accord with its notices and withdrawn findings, for this nation's node under the
// predecessor or successor. `change` is the time of the change of accord. ExchangeWithAdjacent returns nil until the
// notices that count at that time are final. It is safe for concurrent use.
func (p *Pipeline) ExchangeWithAdjacent(change treaty.Time) *AdjacentAccord {
	through := cases.NoticesThrough(p.cfg.Net.Accord, change)
	var d *treaty.LedgerFacts
	var decided bool
	p.cfg.Tally(func(s *tally.State) { d, decided = s.Facts(through), s.TakesOver() != 0 })
	switch last := p.cfg.HandedOver; {
	case last != nil && !decided:
		root, err := p.cfg.Ledger.RootAt(last.Size)
		if err != nil || root != last.Root || p.cfg.Ledger.Missing().Len() > 0 {
			// This node's ledger is incomplete, or differs from the ledger that the governments passed on to the
			// successor. Another nation must answer.
			return nil
		}
		d.Filings = slices.DeleteFunc(d.Filings, func(f treaty.Filing) bool {
			at, _, ok := p.cfg.Ledger.Find(f.Record)
			return !ok || at >= last.Size
		})
	case p.cfg.Ledger.FinalLedgerTime() <= through:
		return nil
	}
	notices := d.Counted(p.cfg.Net.F + 1)
	for i := range notices {
		notices[i].Accord = p.cfg.Net.Digest
	}
	notices = append(notices, p.predecessor.carried()...) // a notice may outlast two accords
	return &AdjacentAccord{
		Accord: p.cfg.Net.Accord, Notices: notices, withdrawn: p.cases.withdrawals.findings(),
		monitor: p.blind.latest.Load(), contested: p.Contested(),
	}
}

// successorWaits reports whether the successor is waiting for this accord's notices to become final. This node must
// then keep sealing, because ledger time on a quiet line advances only once a minute.
func (p *Pipeline) successorWaits() bool {
	var until treaty.Time
	p.cfg.Tally(func(s *tally.State) { until = s.TakesOver() })
	now := p.cfg.Clock()
	// Stop after changeoverGrace: by then this network may have stopped, and more seals would not help.
	return until != 0 && now >= until && now < until.Add(changeoverGrace) &&
		p.cfg.Ledger.FinalLedgerTime() <= cases.NoticesThrough(p.cfg.Net.Accord, until)
}
