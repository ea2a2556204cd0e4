package sound

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Who fires again from the same place is heard again, and everywhere as much later as anywhere else. So of a round that
// a sensor missed, others from there say when it would have heard it. What some nations heard of one shot of a rifle is
// often too little to place it; what they heard of all its shots is not. That there was a shot at that moment, its own
// arrivals alone must prove (Shot.Proof).

const (
	// fewestAgain is how many sensors must have heard both rounds, and mostRounds how many others are laid over one.
	fewestAgain, mostRounds = 2, 8
	// roundsWithin is how long before and after a shot others from there are looked for: as long as repeatTime.
	roundsWithin = time.Minute
	// sameDelay is by how much two sensors may differ about how much later a round was: both rounds' onsets at both are
	// vague.
	sameDelay = 200 * time.Millisecond
	// nextRound is how much later it is at the soonest.
	nextRound = time.Second
)

// delay is how much later than an event a sensor heard something else.
type delay struct {
	by      treaty.Time
	station int
}

// withRounds adds to the sounds of an event what other sensors heard of its other rounds, by what the nations kept
// heard, and says how many rounds there are.
func (q *Review) withRounds(keep []bool, gate []gated) (all []gated, rounds int) {
	own := map[int]int{} // by station: the last of its sounds
	for _, g := range gate {
		if v := &q.sounds[g.sound]; keep[q.stations[v.station].nation] && !v.follows {
			own[v.station] = g.sound
		}
	}
	if len(own) < fewestAgain {
		return gate, 0
	}
	all = slices.Clone(gate)
	a := q.airOf(keep)
	const travel = time.Minute // nothing is heard that was on its way for longer
	for _, later := range q.otherRounds(own) {
		first, last := q.between(q.event.Time+later, q.event.Time.Add(travel)+later)
		for _, g := range openIn(&a, q.findLeads(later, first, last), later) {
			if _, heard := own[q.sounds[g.sound].station]; !heard {
				all = append(all, g)
			}
		}
		rounds++
	}
	return all, rounds
}

// otherRounds are by how much later others came from there, by what sensors heard that heard this one: own, by station.
func (q *Review) otherRounds(own map[int]int) []treaty.Time {
	var ds []delay
	first, last := q.between(q.event.Time.Add(-roundsWithin), q.event.Time.Add(roundsWithin))
	for i := first; i < last; i++ {
		v := &q.sounds[i]
		k, heard := own[v.station]
		if by := v.at - q.sounds[k].at; heard && !v.follows && by.Sub(0).Abs() >= nextRound && q.alike(i, k) {
			ds = append(ds, delay{by, v.station})
		}
	}
	return sharedDelays(ds)
}

// between is where the sounds begin and end that came from one moment to another.
func (q *Review) between(from, until treaty.Time) (first, last int) {
	at := func(v sound, t treaty.Time) int { return cmp.Compare(v.at, t) }
	first, _ = slices.BinarySearchFunc(q.sounds, from, at)
	last, _ = slices.BinarySearchFunc(q.sounds, until, at)
	return first, last
}

// alike reports whether two sounds may be of one weapon, by their pitch.
func (q *Review) alike(i, k int) bool {
	pitch := func(i int) float64 { return pitchOf(event.Signature(q.ev[q.sounds[i].ev].Detection).PeriodUs) }
	a := pick{pitch: pitch(i)}
	return a.offPitch(pitch(k)) < mostOffPitch
}

// sharedDelays are the delays that several sensors share, each of another round, the surest first.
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
		for ds[i].by.Sub(ds[first].by) > sameDelay {
			first++
		}
		heard := map[int]bool{}
		for _, d := range ds[first : i+1] {
			heard[d.station] = true
		}
		if len(heard) >= fewestAgain {
			all = append(all, choice{ds[int(first+i)/2].by, len(heard)})
		}
	}
	slices.SortStableFunc(all, func(a, b choice) int { return cmp.Compare(b.n, a.n) })
	for _, c := range all {
		had := slices.ContainsFunc(out, func(t treaty.Time) bool { return c.by.Sub(t).Abs() < nextRound })
		if !had && len(out) < mostRounds {
			out = append(out, c.by)
		}
	}
	return out
}

// repeated is by how many nats a shot is likelier where others came from: what Proof adds to its own arrivals.
func (s *scene) repeated(f *fit) float64 {
	a, b, d := float64(2*f.cov[0][0])+num.Sq(stays), float64(2*f.cov[0][1]), float64(2*f.cov[1][1])+num.Sq(stays)
	det := max(1, num.Mul(a, d)-num.Sq(b))
	return min(mostSupport, num.Log(1+repeatRate/float64(2*math.Pi*math.Sqrt(det)*s.p.EventRate)))
}
