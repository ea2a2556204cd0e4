package node

import (
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// amendmentDelay is the real time that nations with more evidence need to search it and propose an amendment.
const amendmentDelay = 5 * time.Second

// settled reports whether a current verdict is stable: no pending attestation or amendment can replace it. Late
// evidence still can.
func (n *Node) settled(id treaty.Hash, v *treaty.Verdict) bool {
	var c tally.IncidentView
	known := false
	n.member.Tally(func(s *tally.State) { c, known = s.Incident(v.Incident) })
	if !known {
		return true // the incident is older than the accord's horizon
	}
	now := n.cfg.Clock.Now() // use the clock, because ledger time barely advances on a quiet line
	answersMayCarry := v.Outcome == treaty.Inconclusive && len(c.Attestations) < n.cfg.Net.N && now < c.Deadline
	wait := time.Duration(n.cfg.Clock.Speed() * float64(amendmentDelay))
	return c.Current == id && c.Undecided == 0 && !answersMayCarry && now >= v.LedgerTime.Add(wait)
}
