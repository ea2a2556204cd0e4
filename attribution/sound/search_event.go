package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/treaty"
)

// timeAt converts seconds since the scene's base time to an absolute time.
func (s *scene) timeAt(t float64) treaty.Time { return s.base + treaty.Time(num.Round(float64(t*1e9))) }

// placeOf converts the position in a state vector to geodetic coordinates.
func (s *scene) placeOf(v *[stateDim]float64) treaty.Position {
	return s.frame.Position(ground.Vec{v[iEast], v[iNorth], v[iUp]})
}

// rotateCovariance converts a covariance between the scene's axes and the local east and north axes at a position. On a
// long front, the earth's curvature turns the two sets of axes against each other by several degrees. `sense` is 1 to
// convert from the scene's axes, and -1 to convert to them.
func (s *scene) rotateCovariance(cov [3][3]float64, at treaty.Position, sense float64) [3][3]float64 {
	east := s.frame.Local(ground.Shifted(at, 1000, 0, 0)).Sub(s.frame.Local(at))
	long := num.Norm3(east[0], east[1], 0)
	if long == 0 {
		return cov
	}
	c, n := east[0]/long, num.Mul(sense, east[1])/long
	ee, en, nn := cov[0][0], cov[0][1], cov[1][1]
	cov[0][0] = float64(c*c*ee) + float64(2*c*n*en) + float64(n*n*nn)
	cov[1][1] = float64(n*n*ee) - float64(2*c*n*en) + float64(c*c*nn)
	cov[0][1] = float64(c*n*(nn-ee)) + num.Mul(num.Sq(c)-num.Sq(n), en)
	cov[1][0] = cov[0][1]
	return cov
}

// eventIn is like event, with the ranges of the microphones by which f was found.
func (s *scene) eventIn(f *found) event.Event {
	if f.cluster.atFullRange != nil {
		s = s.withLocalAir(f.cluster)
	}
	return s.event(f)
}

// event converts f to an event.Event, and adds its corroborating detections, radar tracks and weapon class.
func (s *scene) event(f *found) event.Event {
	top := &f.modes[0]
	at := s.placeOf(&top.state)
	e := event.Event{
		Time: s.timeAt(top.state[iTime]), TimeSigma: max(1, num.Round(float64(math.Sqrt(top.cov[2][2])*1e9))),
		Position: at, Covariance: event.RoundCovariance(s.rotateCovariance(region(f.modes, len(f.fit.picks)), at, 1)),
		Score: f.score, Misfit: f.fit.misfit, Impact: f.impact, Dense: f.dense,
	}
	for i := range f.modes {
		m := &f.modes[i]
		e.Mixture = append(e.Mixture, event.Component{
			Weight: num.PPM(m.weight), Time: s.timeAt(m.state[iTime]), Position: s.placeOf(&m.state),
			Covariance: event.RoundCovariance(s.rotateCovariance(m.cov, at, 1)),
		})
	}
	heardBy := make([]bool, len(s.sensors))
	for _, p := range f.fit.picks {
		heardBy[s.picks[p].sensor] = true
	}
	e.Members, e.Nations = s.members(f)
	late, quiet := top.state[iTime], make([]int, len(s.nations))
	for _, i := range f.cluster.sensors {
		sn := &s.sensors[i]
		t := s.predict(&top.state, sn, nil)
		r := float64((t - top.state[iTime]) * s.air.speedMps)
		if r <= sn.reachM {
			late = max(late, t+float64(0.03*(t-top.state[iTime]))+0.5)
			if !heardBy[i] && r < sn.reachM/2 {
				quiet[sn.nation]++
			}
		}
	}
	if len(f.fit.picks) == 0 {
		for i := range f.fit.sights {
			late = max(late, f.fit.sights[i].T)
		}
		if f.dense { // the search may yet find its sound, and one shot must not get two verdicts
			late = max(late, top.state[iTime]+s.p.HearingRange/2/s.air.speedMps)
		}
	} else {
		late = min(late, s.lastAudibleS(f))
	}
	e.LatestArrival = s.timeAt(late)
	liars := max(1, s.resilienceAt(&f.fit))
	e.Quiet = countWithout(quiet, liars)
	e.MayBeNoise = s.mayBeNoise(f, heardBy, e.Quiet, liars)
	s.addTracks(&e, f)
	e.Corroborating = event.Refs(s.corroborate(f))
	cls := s.classify(f)
	e.ClassGuess = cls.Name()
	return e
}

// lastAudibleS returns the scene time after which no more arrivals of f are expected: its origin time plus 1.5 times
// its longest observed travel time, plus 4 s. A rifle is audible for only 3 km, so its event is complete sooner than a
// gun's.
func (s *scene) lastAudibleS(f *found) float64 {
	const farther, atLeast = 1.5, 4
	t0, last := f.modes[0].state[iTime], 0.0
	for _, p := range f.fit.picks {
		last = max(last, s.picks[p].timeS-t0)
	}
	return t0 + float64(farther*last) + atLeast
}

// members returns the sorted references and nations of the detections from which f was located. These are its acoustic
// arrivals or, if it has none, its sight lines (bearings, radar tracks and the like).
func (s *scene) members(f *found) (refs []treaty.Ref, nations []treaty.Nation) {
	add := func(ev int) { refs, nations = append(refs, s.ev[ev].Ref), append(nations, s.ev[ev].Nation) }
	for _, p := range f.fit.picks {
		if !s.picks[p].otherRound {
			add(s.picks[p].ev)
		}
	}
	if len(f.fit.picks) == 0 {
		for i := range f.fit.sights {
			add(f.fit.sights[i].Evidence)
		}
	}
	slices.SortFunc(refs, treaty.Ref.Compare)
	slices.SortFunc(nations, cmp.Compare[treaty.Nation])
	return slices.Compact(refs), slices.Compact(nations)
}

// addTracks sets e.Tracks to the radar tracks that agree with f. For a launch, it sets e.Landing to the most precise
// point of impact that one of them predicts.
func (s *scene) addTracks(e *event.Event, f *found) {
	best := 0.0
	for i := range s.sights {
		w := &s.sights[i]
		if s.ev[w.Evidence].Detection.Trajectory == nil || !s.agrees(w, &f.modes[0], f.impact) {
			continue
		}
		e.Tracks = append(e.Tracks, s.ev[w.Evidence].Ref)
		if w.End != sight.Muzzle || i+1 == len(s.sights) {
			continue
		}
		if l := &s.sights[i+1]; l.Evidence == w.Evidence && l.End == sight.Landing &&
			s.frame.Position(l.At).Check() == nil && (e.Landing == nil || l.Spread2() < best) {
			best = l.Spread2()
			e.Landing = &event.Component{
				Weight: treaty.Certain, Time: s.timeAt(l.T), Position: s.frame.Position(l.At),
				Covariance: event.RoundCovariance(l.Cov()),
			}
		}
	}
	slices.SortFunc(e.Tracks, treaty.Ref.Compare)
}
