package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/internal/sameshot"
)

// Downwind or under an inversion, a blast is heard tens of kilometres away, far beyond the range in which the search
// fits arrivals. Its wavefront then leaves a hundred unassigned arrivals that agree with their neighbours. Any dozen of
// them fit a nearer place and a later time, at which nothing happened.
//
// The blast itself may be unknown, and its travel time is uncertain by seconds. So the test needs no source. It follows
// the front from an event's arrival across the surrounding sensors, and asks whether the event accounts for that front.

const (
	// An arrival contradicts an event if it misses the event's prediction by foreignS seconds plus the share
	// foreignShare of the travel time. That allows for 10 m/s of wind aloft that no sensor measures.
	foreignS, foreignShare = 0.5, 0.03
	// frontOverChance is the factor by which a front's arrivals must outnumber those expected by chance. In a barrage,
	// arrivals are so frequent that no front reaches it.
	frontOverChance = 3
)

// isFarSound reports whether f is made of the sound of other, distant blasts. That is so if their fronts hold three
// quarters of f's arrivals, or hold a third of them and leave too few for a finding.
func (s *scene) isFarSound(f *found) bool {
	if f.previous != nil || f.dense {
		return false
	}
	all, e := len(f.fit.picks), s.resilienceAt(&f.fit)
	left, own := fit{picks: slices.Clone(f.fit.picks)}, []int(nil)
	for _, p := range f.fit.picks {
		if !slices.Contains(left.picks, p) || slices.Contains(own, p) {
			continue
		}
		front, byChance := s.frontThrough(p)
		switch {
		case float64(len(front)) < float64(frontOverChance*byChance):
		case s.contradicts(front, &f.fit, e):
			left.picks = slices.DeleteFunc(left.picks, func(q int) bool { return slices.Contains(front, q) })
		case countShared(f.fit.picks, front) >= sameshot.Bulk(all):
			own = append(own, front...)
		}
	}
	taken := all - len(left.picks)
	return taken >= sameshot.Bulk(all) || int(3*taken) >= all && !s.heardWithout(&left, e)
}

// contradicts reports whether a front has another source than f. The front's arrivals that f does not predict must
// be at least as many as f's own, without those of any e nations. So liars cannot hide a shot by inventing a front.
func (s *scene) contradicts(front []int, f *fit, e int) bool {
	foreign := make([]int, len(s.nations))
	for _, p := range front {
		sn := &s.sensors[s.picks[p].sensor]
		due := s.predict(&f.state, sn, nil)
		if math.Abs(s.picks[p].timeS-due) > foreignS+num.Mul(foreignShare, due-f.state[iTime]) {
			foreign[sn.nation]++
		}
	}
	return countWithout(foreign, e) >= max(len(f.picks), int(2*MinArrivals))
}
