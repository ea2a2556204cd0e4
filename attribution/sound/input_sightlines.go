package sound

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
)

// maxWatched is how many sight lines of one nation are looked at: each event is compared with each.
const maxWatched = 512

// readSights reads what some of a scene's evidence says besides arrivals. flights are those of its radar tracks, by
// evidence.
func (s *scene) readSights(others []int, flights map[int]*sight.Flight, rock sight.Rock) {
	from := sight.Reader{Frame: &s.frame, Base: s.base, Sound: s.air.c, Spread: s.air.tolerance(), Rock: rock}
	felt := from.Tremors(s.ev, others)
	first, last := math.Inf(1), math.Inf(-1)
	var talk []float64 // how many lines each nation has, and half a one
	for _, i := range others {
		e := s.ev[i]
		if n := slices.Index(s.nations, e.Nation); n >= 0 && n < len(talk) && talk[n] > maxWatched {
			s.drop(i)
			continue
		}
		for _, w := range append(from.Read(e.Detection, flights[i]), felt[i]...) {
			if w.Nation = slices.Index(s.nations, e.Nation); w.Nation < 0 {
				w.Nation = len(s.nations)
				s.nations = append(s.nations, e.Nation)
			}
			for len(talk) <= w.Nation {
				talk = append(talk, 0.5)
			}
			talk[w.Nation]++
			first, last = min(first, w.T-float64(2*w.SigmaT)), max(last, w.T+float64(2*w.SigmaT))
			w.Evidence, w.ID = i, len(s.sights)
			s.sights = append(s.sights, w)
		}
	}
	lapse := max(600, last-first)
	for i := range s.sights {
		w := &s.sights[i]
		w.Interval = lapse / talk[w.Nation]
		s.level += (w.At[2] + (num.Sq(w.At[0])+num.Sq(w.At[1]))/ground.Diameter) / float64(len(s.sights))
	}
}

// guessOf is a state of a fit as sight lines are compared with it.
func guessOf(v *[nBase]float64) sight.Guess {
	return sight.Guess{At: ground.Vec{v[nX], v[nY], v[nZ]}, T: v[nT], East: v[nWE], North: v[nWN]}
}

// agrees reports whether a sight line fits an event's place and time.
func (s *scene) agrees(w *sight.Line, m *mode, impact bool) bool {
	g := guessOf(&m.v)
	return w.Agrees(&g, &m.cov, s.air.windSigma, impact)
}

// corroborate lists the detections of other kinds that fit an event: what each says is compared with the fused place
// and time, whose uncertainty and its own both count.
func (s *scene) corroborate(f *found) []event.Evidence {
	var out []event.Evidence
	last := -1
	for i := range s.sights {
		w := &s.sights[i]
		if w.Evidence == last || len(f.fit.picks) == 0 && slices.ContainsFunc(f.fit.sights, func(m sight.Line) bool {
			return m.Evidence == w.Evidence
		}) || !s.agrees(w, &f.modes[0], f.impact) {
			continue
		}
		last = w.Evidence
		e := *s.ev[w.Evidence]
		if !slices.ContainsFunc(f.fit.picks, func(p int) bool { return s.ev[s.picks[p].ev].Ref == e.Ref }) {
			out = append(out, e)
		}
	}
	return out
}
