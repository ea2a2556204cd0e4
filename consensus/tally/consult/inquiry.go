package consult

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Counts reports whether a breach of a clause counts for any trigger.
func (s *State) Counts(c treaty.ClauseID) bool { return s.triggerMask(c) != 0 }

// Determined records v, the verdict of an inquiry. `subject` is the verdict that v supersedes, or nil. If the same
// breach has already counted toward a trigger through an earlier verdict, `counted` is the id of that verdict.
// Otherwise it is zero.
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
	s.resample(b.Time, b.Time)
	i := int(b.Party)
	// If a round of answers is in progress, beginNextRound counts the breach when that round ends.
	if m := s.Parties[i].Current; m == nil || !m.inRound() {
		entries = slices.Concat(entries, s.beginNextRound(i, now), s.updateAffirmed(i, now))
	}
	return entries
}

// Disregard stops a breach that is about to be overturned from counting for any trigger. The rounds of a barrage are
// overturned one by one, and the governments must not be asked anew about those that come last.
func (s *State) Disregard(verdict treaty.Hash) {
	if b := s.find(verdict); b != nil {
		b.Triggers, b.Late = 0, 0
		s.resample(b.Time, b.Time)
	}
}

// passedTriggers returns the bit mask of the triggers for which the breach in v comes too late: they now count only
// later acts (see party.CountsFrom). This happens because an inquiry takes days, and meanwhile a later act may have met
// the trigger. The caller stores the mask so that v counts for these triggers nevertheless, and the governments are
// still asked about it.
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

// inquiryMemory returns the extra time for which breaches are kept, so that they can still meet a trigger together with
// a breach that an inquiry proves later. It is twice the accord's time limit for an inquiry: once to request the
// inquiry, and once to decide it.
func (s *State) inquiryMemory() time.Duration {
	if terms := s.net.Accord.Inquiries; terms != nil && s.net.Accord.Policy.CountsActTimes() {
		return 2 * terms.Within()
	}
	return 0
}
