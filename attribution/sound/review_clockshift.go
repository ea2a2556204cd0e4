package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// Spoofed satellite navigation shifts the clocks of all sensors in an area alike. One shot then appears twice at one
// place: at its true time for some sensors, and earlier or later for the others. Two true rounds from one place are
// heard by the same sensors.

const (
	// maxRounds bounds the earlier blasts at a shot's place that are counted, maxTwins those that are searched for.
	maxRounds, maxTwins = 32, 2
	// The origin times that one blast's arrivals imply agree to sameOrigin seconds at the sensors that placed the shot.
	// At the others they agree only to twinOrigin: a fit that mixes both clocks may be a kilometre off.
	sameOrigin, twinOrigin = 0.5, 4.0
	// maxClockShift is the largest shift that is looked for, in seconds: as far back as a node's search sees.
	maxClockShift = 210
	// Two blasts were heard by the same sensors if they share more than one in sharedAtMost.
	sharedAtMost = 4
)

// implied is a sound, and how many seconds after a shot it was made if it came from the shot's place.
type implied struct {
	sound int
	after float64
}

// Twins returns the earlier events at a shot's place that only other sensors heard, the latest first. Each may be the
// same shot by other clocks. There are none if the shot's own sensors have heard as many earlier rounds as the others.
func (q *Review) Twins(o *Shot) (twins []event.Event) {
	own, others := q.impliedOrigins(o)
	blasts := q.blastsIn(others, twinOrigin)
	// The search for all events is expensive, so it runs only if the other sensors' sounds make one at this place.
	if len(blasts) <= len(q.blastsIn(own, sameOrigin)) ||
		!slices.ContainsFunc(blasts[:min(len(blasts), maxTwins)], func(b []implied) bool { return q.madeAt(o, b) }) {
		return nil
	}
	station := map[treaty.Ref]int{}
	for _, k := range q.sounds {
		station[q.ev[k.ev].Ref] = k.station
	}
	heard := make([]bool, len(q.stations))
	for _, r := range q.event.Members {
		if x, ok := station[r]; ok {
			heard[x] = true
		}
	}
	for _, e := range q.allEvents() {
		shared := 0
		for _, r := range e.Members {
			if x, ok := station[r]; ok && heard[x] {
				shared++
			}
		}
		earlier := q.event.Time.Sub(e.Time).Seconds()
		if earlier > 0 && earlier <= maxClockShift &&
			int(sharedAtMost*shared) <= min(len(e.Members), len(q.event.Members)) &&
			o.SamePlace(&Shot{Places: []Place{{Position: e.Position}}}) {
			twins = append(twins, e)
		}
	}
	slices.SortStableFunc(twins, func(a, b event.Event) int { return cmp.Compare(b.Time, a.Time) })
	return twins[:min(len(twins), maxTwins)]
}

// madeAt reports whether some sounds make an event at a shot's place.
func (q *Review) madeAt(o *Shot, sounds []implied) bool {
	var gate []gated
	for _, x := range sounds {
		gate = append(gate, gated{sound: x.sound})
	}
	slices.SortFunc(gate, func(a, b gated) int { return cmp.Compare(a.sound, b.sound) })
	s := q.sceneOf(q.Everybody(), gate)
	return slices.ContainsFunc(s.searchAll(reviewCells, 1), func(f found) bool {
		s.place(&f)
		// Sounds of shots elsewhere often fit this place too, but only a few of them, and so vaguely.
		return f.score >= s.p.AcceptScore && s.heardWithout(&f.fit, 1) && o.SamePlace(s.shot(&f))
	})
}

// impliedOrigins returns the sounds that may have come from a shot's place before the shot: those of the stations that
// heard the shot, and those of the others, except the shot's own that the fit did not need. Both ascend by origin
// time.
func (q *Review) impliedOrigins(o *Shot) (own, others []implied) {
	s, f := o.s, &o.found.fit
	heard, travel := make([]bool, len(q.stations)), make([]float64, len(q.stations))
	for _, p := range f.picks {
		heard[s.sensors[s.picks[p].sensor].station] = true
	}
	for i := range travel {
		travel[i] = s.predict(&f.v, &sensor{at: s.frame.FromECEF(q.stations[i].ecef)}, nil) - f.v[nT]
	}
	for i, k := range q.sounds {
		x := implied{i, s.seconds(k.at) - travel[k.station] - f.v[nT]}
		switch {
		case k.follows || x.after < -maxClockShift || q.stations[k.station].way > q.p.HearingRange:
		case heard[k.station] && x.after < -sameOrigin:
			own = append(own, x)
		case !heard[k.station] && x.after < twinOrigin/2 && math.Abs(x.after) > sameOrigin/2:
			others = append(others, x)
		}
	}
	byOrigin := func(a, b implied) int { return cmp.Compare(a.after, b.after) }
	slices.SortStableFunc(own, byOrigin)
	slices.SortStableFunc(others, byOrigin)
	return own, others
}

// blastsIn returns the groups of sorted sounds whose origin times agree to some seconds, the largest first.
func (q *Review) blastsIn(sounds []implied, within float64) (blasts [][]implied) {
	for len(blasts) < maxRounds {
		from, until, first := 0, 0, 0
		for i, x := range sounds {
			for x.after-sounds[first].after > within {
				first++
			}
			if i+1-first > until-from {
				from, until = first, i+1
			}
		}
		if until-from < MinArrivals {
			break
		}
		blasts, sounds = append(blasts, slices.Clone(sounds[from:until])), slices.Delete(sounds, from, until)
	}
	return blasts
}
