package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
)

// GNSS spoofing shifts the clocks of all sensors in an area by the same amount. One shot then appears twice at one
// place: at its true time for some sensors, and at a shifted time for the others. Such a pair of events is called
// twins. Two real shots from one place differ from twins, because the same sensors hear both shots.

const (
	// maxRounds limits the earlier blasts that are counted at a shot's place. maxTwins limits how many of them are
	// examined as possible copies of the shot with shifted clocks.
	maxRounds, maxTwins = 32, 2
	// If an arrival came from the shot's place, subtracting its travel time gives an origin time. For the arrivals of
	// one blast, these times agree within sameOriginS seconds at the sensors that located the shot. At other sensors
	// they agree only within twinOriginS seconds, because the shot's place may be a kilometre off if its fit mixes true
	// and shifted clocks.
	sameOriginS, twinOriginS = 0.5, 4.0
	// maxClockShiftS is the largest clock shift that is detected, in seconds. A node's search looks back equally far.
	maxClockShiftS = 210
	// Two blasts count as heard by the same sensors if they share more than 1/sharedAtMost of their sensors.
	sharedAtMost = 4
)

// impliedOrigin is the time at which an arrival's sound was emitted, assuming that it came from a given shot's place.
// offsetS is that time minus the shot's origin time.
type impliedOrigin struct {
	sound   int
	offsetS float64
}

// Twins returns the earlier events at o's place that were heard by other sensors than those that heard o, latest first.
// Each may be the same shot as o, seen at another time because some sensors' clocks are shifted. Twins returns nothing
// if o's own sensors heard at least as many earlier shots from that place as the other sensors did.
func (q *Review) Twins(o *Shot) (twins []event.Event) {
	// In dense fire every sensor has heard blasts that fit the place, so their number says nothing.
	if !(q.dense && o.Heard()) && !q.othersHeardMore(o) {
		return nil
	}
	heard := make([]bool, len(q.stations))
	for _, x := range q.stationsOf(q.event) {
		heard[x] = true
	}
	for _, e := range q.allEvents() {
		earlier := q.event.Time.Sub(e.Time).Seconds()
		if earlier <= 0 || earlier > maxClockShiftS || !o.SamePlace(&Shot{Places: []Place{{Position: e.Position}}}) {
			continue
		}
		arrivals, shared := 0, 0
		for _, x := range q.stationsOf(&e) {
			arrivals, shared = arrivals+1, shared+oneIf(heard[x])
		}
		if arrivals >= MinArrivals && int(sharedAtMost*shared) <= min(arrivals, len(q.event.Members)) {
			twins = append(twins, e)
		}
	}
	slices.SortStableFunc(twins, func(a, b event.Event) int { return cmp.Compare(b.Time, a.Time) })
	return twins[:min(len(twins), maxTwins)]
}

// stationsOf returns the station of each of the review's sounds that belongs to e.
func (q *Review) stationsOf(e *event.Event) (stations []int) {
	for _, i := range q.indexesOf(e.Members) {
		if k, ok := slices.BinarySearchFunc(q.sounds, i, func(v sound, i int) int { return v.ev - i }); ok {
			stations = append(stations, q.sounds[k].station)
		}
	}
	return stations
}

// othersHeardMore reports whether the sensors that missed o heard more earlier blasts than o's own sensors, and one of
// those blasts forms an event at o's place.
func (q *Review) othersHeardMore(o *Shot) bool {
	own, others := q.impliedOrigins(o)
	blasts := q.blastsIn(others, twinOriginS)
	return len(blasts) > len(q.blastsIn(own, sameOriginS)) &&
		slices.ContainsFunc(blasts[:min(len(blasts), maxTwins)],
			func(b []impliedOrigin) bool { return q.formsEventAt(o, b) })
}

// formsEventAt reports whether the given sounds form an event at the place of o.
func (q *Review) formsEventAt(o *Shot, sounds []impliedOrigin) bool {
	var gate []gated
	for _, x := range sounds {
		gate = append(gate, gated{sound: x.sound})
	}
	slices.SortFunc(gate, func(a, b gated) int { return cmp.Compare(a.sound, b.sound) })
	s := q.sceneOf(q.Everybody(), gate)
	return slices.ContainsFunc(s.searchAll(reviewCells, 1), func(f found) bool {
		s.locate(&f)
		// A few arrivals of shots elsewhere often fit this place too, but with a low score.
		return f.score >= s.p.AcceptScore && s.heardWithout(&f.fit, 1) && o.SamePlace(s.shot(&f))
	})
}

// impliedOrigins returns the arrivals that may have come from the place of o before o was fired, in ascending order of
// origin time. `own` has the arrivals at stations that heard o. `others` has the arrivals at the remaining stations,
// except those whose time matches o itself.
func (q *Review) impliedOrigins(o *Shot) (own, others []impliedOrigin) {
	s, f := o.s, &o.found.fit
	heard, travel := make([]bool, len(q.stations)), make([]float64, len(q.stations))
	for _, p := range f.picks {
		heard[s.sensors[s.picks[p].sensor].station] = true
	}
	for i := range travel {
		travel[i] = s.predict(&f.state, &sensor{at: s.frame.FromECEF(q.stations[i].ecef)}, nil) - f.state[iTime]
	}
	for i, k := range q.sounds {
		x := impliedOrigin{i, s.seconds(k.at) - travel[k.station] - f.state[iTime]}
		switch {
		case k.likelyEcho || x.offsetS < -maxClockShiftS || q.stations[k.station].distanceM > q.p.HearingRange:
		case heard[k.station] && x.offsetS < -sameOriginS:
			own = append(own, x)
		case !heard[k.station] && x.offsetS < twinOriginS/2 && math.Abs(x.offsetS) > sameOriginS/2:
			others = append(others, x)
		}
	}
	byOrigin := func(a, b impliedOrigin) int { return cmp.Compare(a.offsetS, b.offsetS) }
	slices.SortStableFunc(own, byOrigin)
	slices.SortStableFunc(others, byOrigin)
	return own, others
}

// blastsIn groups arrivals whose implied origin times differ by at most `within` seconds, and returns the groups,
// largest first. Each group may be one blast. The input must be sorted by origin time, and is overwritten.
func (q *Review) blastsIn(sounds []impliedOrigin, within float64) (blasts [][]impliedOrigin) {
	for len(blasts) < maxRounds {
		from, until, first := 0, 0, 0
		for i, x := range sounds {
			for x.offsetS-sounds[first].offsetS > within {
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
