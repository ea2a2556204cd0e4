package sound

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
)

// maxSights limits one nation's sight lines (bearings, radar tracks and the like) in one area, because every event is
// compared with every line.
const maxSights = 1024

// readSights converts detections to sight lines (constraints on an event, such as a bearing or a radar track), and
// stores them in s.sights. `evidence` lists the detections as indices into s.ev. `flights` maps such an index to the
// ballistic fit of that radar track.
func (s *scene) readSights(evidence []int, flights map[int]*sight.Flight, rock sight.Rock) {
	from := sight.Reader{Frame: &s.frame, Base: s.base, Sound: s.air.speedMps, Spread: s.air.tolerance(), Rock: rock}
	felt := from.Tremors(s.ev, evidence)
	first, last := math.Inf(1), math.Inf(-1)
	var lineCounts []float64 // by nation: its number of entries in s.sights, plus 0.5 as a prior
	read := map[event.Watcher]int{}
	for _, i := range evidence {
		e, by := s.ev[i], s.bundle.watchers[i]
		if read[by] >= maxSights {
			s.drop(i)
			continue
		}
		for _, w := range append(from.Read(e.Detection, flights[i]), felt[i]...) {
			if w.Nation = slices.Index(s.nations, e.Nation); w.Nation < 0 {
				w.Nation = len(s.nations)
				s.nations = append(s.nations, e.Nation)
			}
			for len(lineCounts) <= w.Nation {
				lineCounts = append(lineCounts, 0.5)
			}
			lineCounts[w.Nation]++
			read[by]++
			first, last = min(first, w.T-float64(2*w.SigmaT)), max(last, w.T+float64(2*w.SigmaT))
			w.Evidence, w.ID = i, len(s.sights)
			s.sights = append(s.sights, w)
		}
	}
	spanS := max(600, last-first)
	for i := range s.sights {
		w := &s.sights[i]
		w.Interval = spanS / lineCounts[w.Nation]
		s.sightHeightM += (w.At[2] + (num.Sq(w.At[0])+num.Sq(w.At[1]))/ground.Diameter) / float64(len(s.sights))
	}
}

// guessOf converts a state vector to a sight.Guess, against which bearings and radar tracks are tested.
func guessOf(v *[stateDim]float64) sight.Guess {
	return sight.Guess{
		At: ground.Vec{v[iEast], v[iNorth], v[iUp]}, T: v[iTime], East: v[iWindEast],
		North: v[iWindNorth],
	}
}

// agrees reports whether the measurement w is consistent with the place and time of m. `impact` is true if m is an
// impact and not a launch.
func (s *scene) agrees(w *sight.Line, m *mode, impact bool) bool {
	g := guessOf(&m.state)
	return w.Agrees(&g, &m.cov, s.air.windSigmaMps, impact)
}

// corroborate returns the detections that agree with f, except those from which f was located. The test allows for the
// uncertainty of both the detection and f.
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
