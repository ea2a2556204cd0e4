package judging

import (
	"truceline/consensus/tally"
	"truceline/treaty"
)

// deadlineOverdue reports whether a consultation's deadline has passed on this node's clock but not in ledger time. The
// node then seals every window, to advance ledger time. Otherwise a quiet network would seal only once per heartbeat
// (the longest time between two seals), and a government's late answer would meanwhile count as timely. The function
// returns false again one heartbeat after the deadline, since more seals would not help.
func (p *Pipeline) deadlineOverdue() bool {
	var deadline treaty.Time
	p.cfg.Tally(func(s *tally.State) { deadline = s.AnswerDeadline() })
	now := p.cfg.Clock()
	return deadline != 0 && now >= deadline && now < deadline.Add(p.cfg.Net.Accord.Policy.Heartbeat())
}
