package sound

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// A few arrivals of a real but distant shot always also fit some place and time at which no weapon fired. A lying
// nation can copy those arrivals, which doubles their number and makes the false event look convincing. So an arrival
// that one event explains does not count as evidence of a second event. This applies both to the search for events and
// when a known event is located again.

// isComposite reports whether fs[i] is assembled from the arrivals of other events. That is so if other events explain
// three quarters of its arrivals. In a search for unknown events, it is also so if they explain some, and the rest come
// from at most two sites, which are too few to locate anything.
//
// Another event counts only if it has not been dropped. It must also be stronger than fs[i], or else keep enough
// arrivals when any e nations are left out. The second case covers a real shot that seems weak only because fs[i] took
// some of its arrivals.
func (s *scene) isComposite(fs []found, dropped []bool, i int) bool {
	f := &fs[i]
	left, e, near := slices.Clone(f.fit.picks), s.resilienceAt(&f.fit), s.earshotOf(&f.fit)
	for k := range fs {
		if o := &fs[k]; k != i && !dropped[k] && s.overlapInTime(o, f) && near.holds(&o.fit) &&
			(s.stronger(o, f) || s.heardWithout(&o.fit, e)) {
			left = s.unexplained(left, &o.fit, len(f.fit.picks) < len(o.fit.picks)/2)
		}
	}
	explained := len(f.fit.picks) - len(left)
	return explained > 0 &&
		(explained >= sameshot.Bulk(len(f.fit.picks)) || !s.reviewing() && s.countSites(left) < MinArrivals-1)
}

// overlapInTime reports whether the sounds of two acoustic events could reach a sensor at the same time.
func (s *scene) overlapInTime(f, o *found) bool {
	return len(f.fit.picks) > 0 && len(o.fit.picks) > 0 &&
		math.Abs(f.fit.state[iTime]-o.fit.state[iTime]) < s.maxOverlapS()
}

// stronger reports whether f has a higher score or a higher rank than the second event. The score caps each nation's
// contribution, so that copied reports count little. The rank is a variant without a hard cap, so it can still compare
// events that reach the cap. An event that rests on one nation is never stronger than a well-confirmed one (see
// oneAgainstMany).
func (s *scene) stronger(f, than *found) bool {
	return (f.score > than.score || f.rank > than.rank) && !s.oneAgainstMany(&f.fit, &than.fit)
}

// oneAgainstMany reports whether f depends on a single nation, while the second fit keeps enough arrivals when any one
// nation is left out. A liar can give an invented shot any score, so in that case f must not take arrivals from the
// second fit.
func (s *scene) oneAgainstMany(f, other *fit) bool {
	_, dominated := s.dominant(f)
	return dominated && !s.heardWithout(f, 1) && s.heardWithout(other, 1)
}

// maxOverlapS returns the largest difference between the origin times of two events whose sounds can overlap.
func (s *scene) maxOverlapS() float64 {
	return float64(1.2*s.p.HearingRange)/s.air.speedMps + echoTimeS
}

// unexplained deletes from the given arrivals those that are the direct sound of the event `by`, and returns the rest.
// If `echoes` is true, it also deletes that event's echoes. It ignores the sensors' stated ranges, because the wind may
// carry a sound farther.
func (s *scene) unexplained(picks []int, by *fit, echoes bool) []int {
	late := codaS
	if echoes {
		late = echoTimeS
	}
	return slices.DeleteFunc(picks, func(p int) bool {
		k := &s.picks[p]
		h := s.expectArrival(by, &s.sensors[k.sensor])
		return !h.inaudible && h.explains(s, k, late)
	})
}

// withoutLostArrivals returns the given arrivals without those that the event `by` may have lost to another event. It
// removes each arrival that the event could explain from anywhere in its error ellipse. The whole ellipse is used
// because a shot that has lost arrivals is located too poorly to predict them exactly.
//
// Nothing is removed if only one or two arrivals match, which happens by chance. Nor is anything removed if the
// matching arrivals are more than three times as many as the event's own. Both counts omit the e nations that
// contribute most to them. Without this limit, a liar could invent an event so poorly located that it explains
// everything.
func (s *scene) withoutLostArrivals(picks []int, by *fit, e int) []int {
	var row fit
	left := slices.DeleteFunc(slices.Clone(picks), func(p int) bool {
		k := &s.picks[p]
		var d [stateDim]float64
		at := s.predict(&by.state, &s.sensors[k.sensor], &d)
		travel := at - by.state[iTime]
		variance := num.Sq(s.sigmaAt(k, travel)) + num.Sq(num.Mul(travel, s.air.tolerance()))
		for a, x := range covAxes {
			for b, y := range covAxes {
				variance += float64(d[x] * by.cov[a][b] * d[y])
			}
		}
		fits := num.Mul(travel, s.air.speedMps) < s.p.HearingRange &&
			num.Sq(k.timeS-at) < num.Mul(num.ChiSquared[1], variance)
		if fits {
			row.picks = append(row.picks, p)
		}
		return fits
	})
	lost, kept := countWithout(s.arrivalsByNation(&row), e), countWithout(s.arrivalsByNation(by), e)
	if len(row.picks) < MinArrivals-1 || lost > int(3*kept) {
		return picks
	}
	return left
}

// countSites returns the number of distinct sensor positions among the given arrivals. A copy of another nation's
// arrival has the same position, and so does not raise the count.
func (s *scene) countSites(picks []int) int {
	var at []ground.Vec
	for _, p := range picks {
		if v := s.sensors[s.picks[p].sensor].ecef; !slices.Contains(at, v) {
			at = append(at, v)
		}
	}
	return len(at)
}

// ofOthers returns the arrivals that would fit the event fs[i] but are not assigned to it, if a stronger event explains
// them. The result is a sorted list of references.
func (s *scene) ofOthers(fs []found, i int) (refs []treaty.Ref) {
	if fs[i].dense { // some event explains nearly any arrival by chance, so a review omits only their own arrivals
		return nil
	}
	fits := s.candidateArrivals(&fs[i])
	left := slices.Clone(fits)
	for k := range fs {
		if o := &fs[k]; k != i && s.overlapInTime(o, &fs[i]) && s.stronger(o, &fs[i]) {
			left = s.unexplained(left, &o.fit, false)
		}
	}
	for _, p := range fits {
		if _, ok := slices.BinarySearch(left, p); !ok {
			refs = append(refs, s.ev[s.picks[p].ev].Ref)
		}
	}
	slices.SortFunc(refs, treaty.Ref.Compare)
	return slices.Compact(refs)
}

// candidateArrivals returns the arrivals that fit one of f's possible locations but are not assigned to f, in ascending
// order. When f is later located again, these arrivals might be added to its fit.
func (s *scene) candidateArrivals(f *found) (picks []int) {
	if len(f.fit.picks) == 0 {
		return nil
	}
	for i := range s.sensors {
		sn := &s.sensors[i]
		for m := range f.modes {
			if len(sn.picks) == 0 {
				break
			}
			h := s.expectArrival(&fit{state: f.modes[m].state}, sn)
			if h.inaudible {
				continue
			}
			slack := float64(2*h.travelS*s.air.tolerance()) + float64(10*sn.maxSigmaS) + codaS
			for k := lowerBound(sn.times, h.timeS-slack); k < len(sn.times) && sn.times[k] < h.timeS+slack; k++ {
				picks = append(picks, sn.picks[k])
			}
		}
	}
	slices.Sort(picks)
	return slices.DeleteFunc(slices.Compact(picks), func(p int) bool { return slices.Contains(f.fit.picks, p) })
}

// borrowed returns the arrivals of the event fs[i] that other events also explain, but only if the event depends on
// them. It depends on them if it passes the following test with those arrivals, and fails without them: at least
// MinArrivals arrivals remain when any e nations are left out.
//
// A liar can time an invented shot so that its sound would pass a real gun just as the gun fires. Honest sensors'
// arrivals from the gun then also fit the invented shot, which may outscore the real one. So the other event need not
// have a higher score than fs[i]. It only needs arrivals that fs[i] does not explain, from more than e nations, so that
// at least one of those nations is honest.
//
// In dense fire, enough arrivals always remain by chance, so the result does not depend on that test. There the other
// event must explain a third of the arrivals.
func (s *scene) borrowed(fs []found, i int) (refs []treaty.Ref) {
	f, e := &fs[i], s.resilienceAt(&fs[i].fit)
	if !s.heardWithout(&f.fit, e) {
		return nil
	}
	left, near := fit{picks: slices.Clone(f.fit.picks)}, s.earshotOf(&f.fit)
	for k := range fs {
		if o := &fs[k]; k != i && s.overlapInTime(o, f) && near.holds(&o.fit) &&
			(!f.dense || s.explainsThird(&o.fit, &f.fit)) {
			if own := (fit{picks: s.unexplained(slices.Clone(o.fit.picks), &f.fit, false)}); s.countNations(&own) > e {
				left.picks = s.withoutLostArrivals(s.unexplained(left.picks, &o.fit, false), &o.fit, e)
			}
		}
	}
	if !f.dense && s.heardWithout(&left, e) {
		return nil
	}
	for _, p := range f.fit.picks {
		if !slices.Contains(left.picks, p) {
			refs = append(refs, s.ev[s.picks[p].ev].Ref)
		}
	}
	slices.SortFunc(refs, treaty.Ref.Compare)
	return refs
}

// explainsThird reports whether the event `by` explains a third of f's arrivals. In dense fire it explains some by
// chance.
func (s *scene) explainsThird(by, f *fit) bool {
	return int(3*len(s.unexplained(slices.Clone(f.picks), by, false))) <= int(2*len(f.picks))
}
