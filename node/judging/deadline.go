package judging

import (
	"truceline/consensus/tally"
	"truceline/treaty"
)

// deadlineOverdue reports whether a consultation's deadline has passed by this node's clock but not in the ledger.
// Only records move ledger time, and a quiet network signs one per heartbeat: until then a late answer would count as
// timely. A heartbeat after the deadline the ledger lags for another reason, and more seals would not help.
func (p *Pipeline) deadlineOverdue() bool {
	var deadline treaty.Time
	p.cfg.Tally(func(s *tally.State) { deadline = s.AnswerDeadline() })
	now := p.cfg.Clock()
	return deadline != 0 && now >= deadline && now < deadline.Add(p.cfg.Net.Accord.Policy.Heartbeat())
}
