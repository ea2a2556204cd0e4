package node

import (
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// amendmentDelay is the real time that a nation with more evidence needs to search that evidence and propose an
// amendment (a revised version of an incident).
const amendmentDelay = 5 * time.Second

// settled reports whether a current verdict is stable, which means that no outstanding attestation or revised incident
// can replace it. Evidence that arrives late can still replace a settled verdict.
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
