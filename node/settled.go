package node

import (
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// reconsider is the real time in which nations that know more than a verdict says put it before the others: they search
// what they have, and take turns.
const reconsider = 5 * time.Second

// settled reports whether nothing that is open could still replace a verdict that nothing has superseded. Evidence that
// comes later may: nobody knows of it.
func (n *Node) settled(id treaty.Hash, v *treaty.Verdict) bool {
	var c tally.IncidentView
	known := false
	n.member.Tally(func(s *tally.State) { c, known = s.Incident(v.Incident) })
	if !known {
		return true // beyond the accord's horizon
	}
	now := n.cfg.Clock.Now() // the ledger's time stands still while nobody hears anything
	answersMayCarry := v.Outcome == treaty.Inconclusive && len(c.Attestations) < n.cfg.Net.N && now < c.Deadline
	wait := time.Duration(n.cfg.Clock.Speed() * float64(reconsider))
	return c.Current == id && c.Undecided == 0 && !answersMayCarry && now >= v.LedgerTime.Add(wait)
}
