package consult

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Counts reports whether a breach of a clause counts for any trigger.
func (s *State) Counts(c treaty.ClauseID) bool { return s.triggerMask(c) != 0 }

// Determined records the verdict of an inquiry. subject is the verdict that it supersedes, or nil. counted is the
// verdict by which the same breach was already counted, or zero.
func (s *State) Determined(
	now treaty.Time, id treaty.Hash, v, subject *treaty.Verdict, counted treaty.Hash,
) (entries [][]byte) {
	defer s.Settled(id) // no incident can amend an inquiry's verdict
	late := s.passedTriggers(v)
	earlier := s.find(counted)
	if earlier != nil {
		late = earlier.Late
	}
	switch {
	case subject != nil && v.Overturns(subject):
		entries = s.Withdrawn(now, id, v, subject)
	case !counted.IsZero() && earlier == nil:
		return nil // the breach has expired, or was counted under an earlier accord
	default:
		entries = s.Judged(now, id, v)
	}
	b := s.find(id)
	if b == nil || !s.net.Accord.Policy.CountsActTimes() {
		return entries
	}
	b.Proven, b.Late = now, late&b.Triggers
	i := int(b.Party)
	if m := s.Parties[i].Current; m == nil || !m.inRound() { // otherwise beginNextRound counts it when the round ends
		entries = slices.Concat(entries, s.beginNextRound(i, now), s.updateAffirmed(i, now))
	}
	return entries
}

// passedTriggers returns the bit mask of the triggers whose CountsFrom is already past the act of breach v. An inquiry
// takes days, so without this mask a round on a later act would hide the breach from the governments.
func (s *State) passedTriggers(v *treaty.Verdict) (triggers uint32) {
	if i := s.net.Accord.Party(v.Party); i >= 0 {
		for t, since := range s.Parties[i].CountsFrom {
			if v.TriggerTime() < since {
				triggers |= 1 << t
			}
		}
	}
	return triggers
}

// find returns the breach of a verdict, or nil. The next change of s.Breaches invalidates the result.
func (s *State) find(verdict treaty.Hash) *breach {
	if k := slices.IndexFunc(s.Breaches, func(b breach) bool { return b.Verdict == verdict }); k >= 0 {
		return &s.Breaches[k]
	}
	return nil
}

// inquiryMemory returns how much longer breaches are kept, so that they meet a trigger together with one that an
// inquiry proves later. It allows one term to request the inquiry, and one to decide it.
func (s *State) inquiryMemory() time.Duration {
	if terms := s.net.Accord.Inquiries; terms != nil && s.net.Accord.Policy.CountsActTimes() {
		return 2 * terms.Within()
	}
	return 0
}
