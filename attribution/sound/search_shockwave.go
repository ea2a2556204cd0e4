package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/treaty"
)

// The search fits no arrival that is marked as a supersonic round's shock wave. But a microphone without a classifier
// hears the same wave and cannot mark it. A few such arrivals fit a blast below the round's flight.

// isShockWave reports whether f's sound reached other microphones as a marked shock wave. The marks must be at least as
// many as f's arrivals that classifiers recognize as a blast. The marks of any e nations are left out, so that liars
// cannot disguise a shot.
func (s *scene) isShockWave(f *fit) bool {
	// A shock wave's front is a cone, which the circle around f only approximates.
	const slackS = 0.5
	all := s.bundle.shockWaves
	firstAt := func(timeS float64) int {
		i, _ := slices.BinarySearchFunc(all, s.timeAt(timeS), func(w shockWave, t treaty.Time) int {
			return cmp.Compare(s.ev[w.ev].Detection.Time.Value, t)
		})
		return i
	}
	heard := all[firstAt(f.state[iTime]):firstAt(f.state[iTime]+s.p.HearingRange/s.air.speedMps)]
	if len(heard) < MinArrivals {
		return false
	}
	marks := make([]int, len(s.bundle.nations))
	for _, w := range heard {
		due := s.predict(&f.state, &sensor{at: s.frame.FromECEF(w.at)}, nil)
		if math.Abs(s.seconds(s.ev[w.ev].Detection.Time.Value)-due) < slackS {
			marks[s.bundle.nation[w.ev]]++
		}
	}
	return countWithout(marks, s.resilienceAt(f)) >= max(MinArrivals, countWithout(s.recognizedByNation(f), 0))
}
