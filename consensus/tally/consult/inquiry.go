package consult

import (
	"slices"

	"truceline/treaty"
)

// Counts reports whether a breach of a clause counts for any trigger.
func (s *State) Counts(c treaty.ClauseID) bool { return s.counts(c) != 0 }

// Determined records the verdict of an inquiry. subject is the verdict that it supersedes, or nil. counted is the
// verdict by which the same breach was already counted, or zero.
func (s *State) Determined(now treaty.Time, id treaty.Hash, v, subject *treaty.Verdict, counted treaty.Hash) [][]byte {
	defer s.Settled(id) // no incident can amend it
	if subject != nil && v.Overturns(subject) {
		return s.Withdrawn(now, id, v, subject)
	}
	if !counted.IsZero() && !slices.ContainsFunc(s.Breaches, func(b breach) bool { return b.Verdict == counted }) {
		return nil // it has expired, or counted under an earlier accord
	}
	return s.Judged(now, id, v)
}
