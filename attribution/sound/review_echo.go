package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// A cliff, a dam or a row of houses can reflect a whole shot. The sensors that hear the echo locate it at the gun's
// mirror image, which may lie on the other side of the line. Only two properties distinguish an image from a second
// gun: it has the same origin time as the gun, and it is farther than the gun from every sensor.

const (
	// maxEchoSources is the most events that are examined as the possible source of an echo.
	maxEchoSources = 8
	// originSlackS is a margin in seconds. The source of an echo is sought among the origin times that differ from the
	// echo's own by at most two sigmas plus this margin.
	originSlackS = 5
)

// EchoOf returns the shots of which the shot `base` may be an echo. Each such source passes two tests:
//   - It keeps enough arrivals when any e nations are left out. Otherwise liars could invent a source to excuse a
//     party.
//   - It is nearer to the sensors than `base` is, because an echo travels farther than the direct sound. Up to e
//     nations may be lying, so the test allows e nations whose sensors are mostly nearer to `base`.
//
// `known` lists other blasts that liars cannot have invented. The arrivals that they explain are ignored.
func (q *Review) EchoOf(base *Shot, e int, known []*event.Event) (out []*Shot) {
	if len(base.found.fit.picks) == 0 {
		return nil
	}
	if q.dense {
		return q.echoAmongEvents(base, e)
	}
	gate := q.withoutOtherBlasts(q.earlierSounds(base), base, known)
	// A liar can exhaust or mislead the search, but only with more arrivals than an honest nation has. So the search is
	// repeated without the busiest nation, until all that may lie are left out. Near the edge of an area, those include
	// watchers of the next.
	keep := q.Everybody()
	for range e + q.watch.NeighbourResilience + 1 {
		if !q.heardWithout(gate, e) {
			break
		}
		out = append(out, q.sceneOf(keep, gate).searchSources(base, e)...)
		busiest := q.busiestNation(gate)
		keep[busiest], gate = false, slices.DeleteFunc(gate, func(g gated) bool { return q.nationOf(g) == busiest })
	}
	return out
}

func (q *Review) nationOf(g gated) int { return q.stations[q.sounds[g.sound].station].nation }

// busiestNation returns the nation that has most of the given arrivals.
func (q *Review) busiestNation(gate []gated) int {
	by := make([]int, len(q.nations))
	for _, g := range gate {
		by[q.nationOf(g)]++
	}
	return slices.Index(by, slices.Max(by))
}

// searchSources returns the shots in s that pass the tests of EchoOf.
func (s *scene) searchSources(base *Shot, e int) (out []*Shot) {
	f := &base.found.fit
	// Without a nation, the scene can have another frame and time base than that of `base`.
	firedS, slack := s.seconds(base.s.timeAt(f.state[iTime])), originSlackS+float64(2*math.Sqrt(f.cov[2][2]))
	s.query.originTimes = &interval{firedS - slack, firedS + slack}
	fs := s.searchAll(reviewCells, maxEchoSources)
	for i := range fs {
		o := &fs[i]
		apart := math.Abs(o.fit.state[iTime] - firedS)
		skew := sameshot.EchoSkew + float64(2*math.Sqrt(o.fit.cov[2][2]+f.cov[2][2]))
		if apart > skew || !s.heardWithout(&o.fit, e) {
			continue
		}
		at := base.s.frame.Local(s.placeOf(&o.fit.state))
		if base.s.nationsNearer(f, &fit{state: [stateDim]float64{at[0], at[1], at[2]}}) <= e {
			s.locate(o)
			out = append(out, s.shot(o))
		}
	}
	return out
}

// echoAmongEvents is like EchoOf, but considers only the events that the search has found. In dense fire a search of
// the earlier arrivals would find a source by chance.
//
// Other blasts can mask a source. But a cliff reflects every round, so `base` is also taken for an echo if at least
// half of the other events at its place have a source.
func (q *Review) echoAmongEvents(base *Shot, e int) (out []*Shot) {
	sources := q.sourcesOf(q.event, base, e)
	var ofOthers []*event.Event
	others, here := 0, base.s.frame.Local(q.event.Position)
	for i := range q.allEvents() {
		o := &q.Events[i]
		if o.Time != q.event.Time && event.Within(o.Time, q.event.Time, roundWindow) &&
			distance(here, base.s.frame.Local(o.Position)) < sameshot.PlaceRadius(0) {
			found := q.sourcesOf(o, base, e)
			others, ofOthers = others+1, append(ofOthers, found[:min(1, len(found))]...)
		}
	}
	if len(ofOthers) > 1 && int(2*len(ofOthers)) >= others {
		sources = append(sources, ofOthers...)
	}
	for _, o := range sources {
		f := base.s.restoreFound(o, nil)
		f.cluster = new(cluster)
		out = append(out, base.s.shot(&f))
	}
	return out
}

// sourcesOf returns the events that happened at the same time as `echo`, and nearer than it to the sensors that heard
// `base`. Each keeps enough arrivals without any e nations.
func (q *Review) sourcesOf(echo *event.Event, base *Shot, e int) (sources []*event.Event) {
	fitAt := func(o *event.Event) *fit {
		at := base.s.frame.Local(o.Position)
		return &fit{state: [stateDim]float64{at[0], at[1]}, picks: base.found.fit.picks}
	}
	for i := range q.allEvents() {
		o := &q.Events[i]
		skew := sameshot.EchoSkew + float64(2*num.Norm3(float64(echo.TimeSigma), float64(o.TimeSigma), 0)/1e9)
		if o.Act != 0 || o.Time.Sub(echo.Time).Abs().Seconds() > skew ||
			event.Match(o.Members, treaty.NewCites(echo.Members)) >= sameshot.MinOverlap ||
			base.s.nationsNearer(fitAt(echo), fitAt(o)) > e {
			continue
		}
		if heard, _, _ := q.Testimony(o, e); heard {
			sources = append(sources, o)
		}
	}
	return sources
}

// withoutOtherBlasts removes the arrivals of the known blasts that happened clearly before or after `base`, and so
// cannot be its source. In a barrage those arrivals are so many that some would fit a source by chance.
func (q *Review) withoutOtherBlasts(gate []gated, base *Shot, known []*event.Event) []gated {
	at, variance := base.Places[0].Time, base.found.fit.cov[2][2]
	explained := make([]bool, len(q.ev))
	for _, o := range known {
		sigma := math.Sqrt(variance + num.Sq(float64(o.TimeSigma)/1e9))
		if o.Misfit <= maxFindingMisfit && math.Abs(o.Time.Sub(at).Seconds()) > sameshot.EchoSkew+num.Mul(4, sigma) {
			for _, i := range q.indexesOf(o.Members) {
				explained[i] = true
			}
		}
	}
	latest := make([]treaty.Time, len(q.stations)) // by station: the time of its latest explained arrival
	of := make([]bool, len(q.sounds))
	for i, k := range q.sounds {
		if explained[k.ev] {
			latest[k.station] = k.at
		}
		// An arrival without a class soon afterwards is probably that blast's own echo.
		of[i] = explained[k.ev] ||
			k.at.Sub(latest[k.station]).Seconds() < echoTimeS && event.Unclassified(q.ev[k.ev].Detection)
	}
	return slices.DeleteFunc(gate, func(g gated) bool { return of[g.sound] })
}

// heardWithout reports whether f still has at least MinArrivals arrivals once the e nations with the most arrivals are
// left out. If this were not tested, one lying nation could turn a stray sound into a shot.
func (s *scene) heardWithout(f *fit, e int) bool { return enoughWithout(s.arrivalsByNation(f), e) }

// arrivalsByNation returns the number of f's arrivals for each nation of the scene.
func (s *scene) arrivalsByNation(f *fit) []int {
	by := make([]int, len(s.nations))
	for _, p := range f.picks {
		by[s.sensors[s.picks[p].sensor].nation]++
	}
	return by
}

// heardWithout reports whether the given arrivals still come from at least MinArrivals stations once the e nations with
// the most such stations are left out.
func (q *Review) heardWithout(sounds []gated, e int) bool {
	by, counted := make([]int, len(q.nations)), make([]bool, len(q.stations))
	for _, k := range sounds {
		if x := q.sounds[k.sound].station; !counted[x] {
			counted[x] = true
			by[q.stations[x].nation]++
		}
	}
	return enoughWithout(by, e)
}

// enoughWithout reports whether the nations' counts of arrivals sum to at least MinArrivals once the e largest counts
// are left out.
func enoughWithout(by []int, e int) bool { return countWithout(by, e) >= MinArrivals }

// countWithout returns the sum of the nations' counts, leaving out the e largest. It sorts the counts in place.
func countWithout(by []int, e int) (left int) {
	slices.Sort(by)
	for _, k := range by[:max(0, len(by)-e)] {
		left += k
	}
	return left
}

// earlierSounds returns the arrivals that came after the origin time of the given shot, but before that shot's sound
// could reach their station. If the shot is really an echo, they include the arrivals of its source. The shot's own
// arrivals are excluded, although a following wind can make them that early.
func (q *Review) earlierSounds(base *Shot) (gate []gated) {
	s, f := base.s, &base.found.fit
	gate = []gated{}
	travelS := make([]float64, len(q.stations)) // travel time from the event to each station
	for i := range travelS {
		at := s.frame.FromECEF(q.stations[i].ecef)
		travelS[i] = num.Norm3(at[0]-f.state[iEast], at[1]-f.state[iNorth], at[2]-f.state[iUp]) / s.air.speedMps
	}
	own := make(map[treaty.Ref]bool, len(f.picks))
	for _, p := range f.picks {
		own[s.ev[s.picks[p].ev].Ref] = true
	}
	from := s.timeAt(f.state[iTime] - sameshot.EchoSkew)
	first, _ := slices.BinarySearchFunc(q.sounds, from, func(k sound, t treaty.Time) int {
		return cmp.Compare(k.at, t)
	})
	for i := first; i < len(q.sounds); i++ {
		after := float64(q.sounds[i].at-from) / 1e9
		if after > float64(1.2*s.p.HearingRange)/s.air.speedMps {
			break
		}
		if after < travelS[q.sounds[i].station] && !own[q.ev[q.sounds[i].ev].Ref] {
			gate = append(gate, gated{sound: i})
		}
	}
	return gate
}

// nationsNearer considers the sensors that detected f. It returns the number of nations for which most of those sensors
// are nearer to f than to the second fit, `other`.
func (s *scene) nationsNearer(f, other *fit) (n int) {
	balance := make([]int, len(s.nations))
	for _, p := range f.picks {
		sn := &s.sensors[s.picks[p].sensor]
		if s.distanceTo(sn, f) < s.distanceTo(sn, other) {
			balance[sn.nation]++
		} else {
			balance[sn.nation]--
		}
	}
	for _, m := range balance {
		if m > 0 {
			n++
		}
	}
	return n
}
