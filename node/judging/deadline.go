package judging

import (
	"truceline/consensus/tally"
	"truceline/treaty"
)

// deadlineOverdue reports whether the deadline of a consultation or an incident has passed on this node's clock but not
// in ledger time. The node then seals every window, to advance ledger time. Otherwise a quiet network would seal only
// once per heartbeat (the longest time between two seals). Meanwhile a government's late answer would count as timely,
// and an incident with a split vote could not be amended. The function returns false again one heartbeat after the
// deadline, since more seals would not help.
func (p *Pipeline) deadlineOverdue() (yes bool) {
	now := p.cfg.Clock()
	overdue := func(deadline treaty.Time) bool {
		return deadline != 0 && now >= deadline && now < deadline.Add(p.cfg.Net.Accord.Policy.Heartbeat())
	}
	p.cfg.Tally(func(s *tally.State) { yes = overdue(s.AnswerDeadline()) || overdue(s.IncidentDeadline()) })
	return yes
}
