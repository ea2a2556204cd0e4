package consult

import "time"

// UntilDeadline returns the ledger time that is left until the next deadline for answers. ok is false while no round of
// answers is in progress.
func (s *State) UntilDeadline() (left time.Duration, ok bool) {
	for i := range s.Parties {
		m := s.Parties[i].Current
		if m == nil || !m.inRound() {
			continue
		}
		limit := s.net.Accord.Answers.First()
		if m.Phase != beforeFirstDeadline {
			limit = s.net.Accord.Answers.Full()
		}
		if d := limit - (s.Elapsed - m.RoundStart); !ok || d < left {
			left, ok = d, true
		}
	}
	return left, ok
}
