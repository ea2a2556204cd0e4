package tally

import (
	"truceline/consensus/tally/succession"
	"truceline/treaty"
)

// Rejection reasons for the support of a successor accord, in addition to RejectedRepeated.
const (
	RejectedDecided = succession.RejectedDecided
	RejectedTooSoon = succession.RejectedTooSoon
)

func (s *State) takeSupport(i int, r *treaty.Record, now treaty.Time, res *Result) {
	entry, rejected := s.succession.Take(now, i, r.Support)
	if res.Rejected = rejected; entry != nil {
		res.Derived = append(res.Derived, entry)
	}
}

// Succession returns a copy of the nations' votes for a successor accord, and of the decision.
func (s *State) Succession() *succession.State { return s.succession.Clone() }

// Successor returns the decided successor accord and its start time, or zero if none is decided.
func (s *State) Successor() treaty.Support { return s.succession.Successor }

// TakesOver returns the time at which the decided successor accord takes over, or zero if none is decided.
func (s *State) TakesOver() treaty.Time { return s.succession.Successor.From }
