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

// timeAt converts scene seconds.
func (s *scene) timeAt(t float64) treaty.Time { return s.base + treaty.Time(num.Round(float64(t*1e9))) }

// placeOf converts a fit's place.
func (s *scene) placeOf(v *[nBase]float64) treaty.Position {
	return s.frame.Position(ground.Vec{v[nX], v[nY], v[nZ]})
}

// turned converts a covariance between the scene's axes and those of a place, east and north there: along a long
// line they differ by degrees. sense is 1 from the scene's axes, and -1 to them.
func (s *scene) turned(cov [3][3]float64, at treaty.Position, sense float64) [3][3]float64 {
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

// event makes the public form of a found event, with all that corroborates it.
func (s *scene) event(f *found) event.Event {
	top := &f.modes[0]
	at := s.placeOf(&top.v)
	e := event.Event{
		Time: s.timeAt(top.v[nT]), TimeSigma: max(1, num.Round(float64(math.Sqrt(top.cov[2][2])*1e9))),
		Position: at, Covariance: event.RoundCovariance(s.turned(region(f.modes, len(f.fit.picks)), at, 1)),
		Score: f.score, Misfit: f.fit.misfit, Impact: f.impact,
	}
	for i := range f.modes {
		m := &f.modes[i]
		e.Mixture = append(e.Mixture, event.Component{
			Weight: num.PPM(m.weight), Time: s.timeAt(m.v[nT]), Position: s.placeOf(&m.v),
			Covariance: event.RoundCovariance(s.turned(m.cov, at, 1)),
		})
	}
	heardBy := make([]bool, len(s.sensors))
	for _, p := range f.fit.picks {
		heardBy[s.picks[p].sensor] = true
	}
	e.Members, e.Nations = s.members(f)
	late := top.v[nT]
	for _, i := range f.cluster.sensors {
		sn := &s.sensors[i]
		t := s.predict(&top.v, sn, nil)
		r := float64((t - top.v[nT]) * s.air.c)
		if r <= sn.reach {
			late = max(late, t+float64(0.03*(t-top.v[nT]))+0.5)
			if !heardBy[i] && r < sn.reach/2 {
				e.Quiet++
			}
		}
	}
	if len(f.fit.picks) == 0 {
		for i := range f.fit.sights {
			late = max(late, f.fit.sights[i].T)
		}
	} else {
		late = min(late, s.silentFrom(f))
	}
	e.LatestArrival = s.timeAt(late)
	e.MayBeNoise = s.mayBeNoise(f, heardBy, e.Quiet)
	s.tracked(&e, f)
	e.Corroborating = event.Refs(s.corroborate(f))
	cls := s.classify(f)
	e.ClassGuess = cls.Name()
	return e
}

// silentFrom is when nobody will hear an event any more: when its sound has gone half as far again as it was heard, and
// a little longer. A shot of a rifle is heard for 3 km, and not as far as a gun might be.
func (s *scene) silentFrom(f *found) float64 {
	const farther, atLeast = 1.5, 4
	t0, last := f.modes[0].v[nT], 0.0
	for _, p := range f.fit.picks {
		last = max(last, s.picks[p].t-t0)
	}
	return t0 + float64(farther*last) + atLeast
}

// members are the refs and nations of the detections that a place was computed from: arrivals, or where there are none
// what else tells of it.
func (s *scene) members(f *found) (refs []treaty.Ref, nations []treaty.Nation) {
	add := func(ev int) { refs, nations = append(refs, s.ev[ev].Ref), append(nations, s.ev[ev].Nation) }
	for _, p := range f.fit.picks {
		if !s.picks[p].again {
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

// tracked fills in what radars saw of an event's shell: their tracks, and for an origin where it comes down, by the
// track that knows that best.
func (s *scene) tracked(e *event.Event, f *found) {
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
		if l := &s.sights[i+1]; l.Evidence == w.Evidence && l.End == sight.Landing && s.frame.Position(l.At).Check() == nil && (e.Landing == nil || l.Spread2() < best) {
			best = l.Spread2()
			e.Landing = &event.Component{
				Weight: treaty.Certain, Time: s.timeAt(l.T), Position: s.frame.Position(l.At),
				Covariance: event.RoundCovariance(l.Cov()),
			}
		}
	}
	slices.SortFunc(e.Tracks, treaty.Ref.Compare)
}
