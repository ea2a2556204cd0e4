package sound

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/num"
	"truceline/treaty"
)

// A second shot (round) from the same place reaches every sensor with the same delay after the first. So a sensor that
// missed the shot being located, but heard another shot, still supplies a time of arrival once that delay is
// subtracted. This often lets a subset of the nations locate a rifle when one shot is not enough. The other shots help
// only with the place: the shot's own arrivals must still prove that it was fired (see Shot.Proof).

const (
	// minRoundSensors is the number of sensors that must have heard both the shot being located and another shot from
	// its place. maxOverlaidRounds limits how many such other shots are used.
	minRoundSensors, maxOverlaidRounds = 2, 8
	// roundWindow is the time before and after a shot in which other shots from its place are sought. It equals
	// repeatWindowS.
	roundWindow = time.Minute
	// delayTolerance is the most by which two sensors may disagree on the delay between two shots. It covers the errors
	// of four times of arrival: two shots at each of two sensors.
	delayTolerance = 200 * time.Millisecond
	// minRoundDelay is the shortest delay between two shots from one place.
	minRoundDelay = time.Second
)

// delay is the time from the event's arrival at a station to another arrival at that station.
type delay struct {
	by      treaty.Time
	station int
}

// withRounds returns the given arrivals, plus the arrivals of other shots from the same place at stations that missed
// the event. It also returns the number of those shots. It identifies the other shots only from the evidence of the
// nations for which keep[i] is true.
func (q *Review) withRounds(keep []bool, gate []gated) (all []gated, rounds int) {
	own := map[int]int{} // by station: index in q.sounds of the last of its given arrivals that is not an echo
	for _, g := range gate {
		if v := &q.sounds[g.sound]; keep[q.stations[v.station].nation] && !v.likelyEcho {
			own[v.station] = g.sound
		}
	}
	if len(own) < minRoundSensors {
		return gate, 0
	}
	all = slices.Clone(gate)
	a := q.airOf(keep)
	const travel = time.Minute // the longest travel time of an audible sound
	for _, later := range q.otherRounds(own) {
		first, last := q.soundsBetween(q.event.Time+later, q.event.Time.Add(travel)+later)
		for _, g := range gateIn(&a, q.gateCandidates(later, first, last), later) {
			if _, heard := own[q.sounds[g.sound].station]; !heard {
				all = append(all, g)
			}
		}
		rounds++
	}
	return all, rounds
}

// otherRounds returns the delays of other shots from the event's place, as measured at the stations that heard the
// event. `own` maps each such station to the index in q.sounds of its arrival from the event.
func (q *Review) otherRounds(own map[int]int) []treaty.Time {
	var ds []delay
	first, last := q.soundsBetween(q.event.Time.Add(-roundWindow), q.event.Time.Add(roundWindow))
	for i := first; i < last; i++ {
		v := &q.sounds[i]
		k, heard := own[v.station]
		if by := v.at - q.sounds[k].at; heard && !v.likelyEcho && by.Sub(0).Abs() >= minRoundDelay &&
			q.similarPeriod(i, k) {
			ds = append(ds, delay{by, v.station})
		}
	}
	return sharedDelays(ds)
}

// soundsBetween returns the range of indices into q.sounds whose times lie in [from, until).
func (q *Review) soundsBetween(from, until treaty.Time) (first, last int) {
	at := func(v sound, t treaty.Time) int { return cmp.Compare(v.at, t) }
	first, _ = slices.BinarySearchFunc(q.sounds, from, at)
	last, _ = slices.BinarySearchFunc(q.sounds, until, at)
	return first, last
}

// similarPeriod reports whether the periods of sounds i and k are close enough for them to come from one weapon.
func (q *Review) similarPeriod(i, k int) bool {
	a := pick{logPeriod: q.messages[q.sounds[i].message].logPeriod}
	return a.periodDeviation(q.messages[q.sounds[k].message].logPeriod) < maxPeriodDeviation
}

// sharedDelays returns the delays on which at least minRoundSensors stations agree, each of which indicates another
// shot. The delays with the most stations come first. It sorts ds.
func sharedDelays(ds []delay) (out []treaty.Time) {
	slices.SortFunc(ds, func(a, b delay) int {
		return cmp.Or(cmp.Compare(a.by, b.by), cmp.Compare(a.station, b.station))
	})
	type choice struct {
		by treaty.Time
		n  int
	}
	var all []choice
	first := 0
	for i := range ds {
		for ds[i].by.Sub(ds[first].by) > delayTolerance {
			first++
		}
		heard := map[int]bool{}
		for _, d := range ds[first : i+1] {
			heard[d.station] = true
		}
		if len(heard) >= minRoundSensors {
			all = append(all, choice{ds[int(first+i)/2].by, len(heard)})
		}
	}
	slices.SortStableFunc(all, func(a, b choice) int { return cmp.Compare(b.n, a.n) })
	for _, c := range all {
		had := slices.ContainsFunc(out, func(t treaty.Time) bool { return c.by.Sub(t).Abs() < minRoundDelay })
		if !had && len(out) < maxOverlaidRounds {
			out = append(out, c.by)
		}
	}
	return out
}

// repeatNats returns the log odds that other shots from the same place add to the prior of f. Shot.Proof adds them to
// the score of the shot's own arrivals.
func (s *scene) repeatNats(f *fit) float64 {
	a, b, d := float64(2*f.cov[0][0])+num.Sq(weaponDriftM), float64(2*f.cov[0][1]),
		float64(2*f.cov[1][1])+num.Sq(weaponDriftM)
	det := max(1, num.Mul(a, d)-num.Sq(b))
	return min(maxSupportNats, num.Log(1+repeatRate/float64(2*math.Pi*math.Sqrt(det)*s.p.EventRate)))
}
