package feed

import (
	"math/rand/v2"

	"truceline/treaty"
)

// Classifiers hear the same waveform, so they err together: the error is drawn once for each blast.

// The share of the microphones that mishear a misheard blast lies between these bounds.
const leastMisheard, mostMisheard = 0.3, 0.9

// misheardShare returns the share of microphones that misclassify a blast. A positive given, the event's own setting,
// overrides the random draw.
func (s *Scenario) misheardShare(id string, kind Kind, given float64) float64 {
	if given > 0 || s.Noise.Misheard == 0 || kind == KindSmallArms {
		return given
	}
	rng := s.stream("misheard", id)
	if rng.Float64() >= s.Noise.Misheard {
		return 0
	}
	return leastMisheard + (mostMisheard-leastMisheard)*rng.Float64()
}

// heardAs returns a copy of s with the classes that one microphone may report. With probability misheard, the
// microphone takes a launch for an impact, and anything else for a launch.
func (s source) heardAs(rng *rand.Rand, misheard float64) source {
	switch {
	case misheard == 0 || rng.Float64() >= misheard:
	case s.reported[0] == treaty.ClassLaunch:
		s.reported = kinds[KindImpact].reported
	default:
		s.reported = kinds[KindArtillery].reported
	}
	return s
}
