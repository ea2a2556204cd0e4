package scenario

import (
	"math/rand/v2"

	"truceline/treaty"
)

// All microphones hear the same waveform, so their classifiers tend to err together. Whether a blast is misclassified
// is therefore drawn once for the blast, not for each microphone.

// Some blasts are misclassified by many microphones at once. For such a blast, the share of microphones that err lies
// between these bounds.
const leastMisheard, mostMisheard = 0.3, 0.9

// misheardShare returns the share of microphones that misclassify a blast. `given` is the event's own setting
// (EventSpec.Misheard). If `given` is positive, it is used instead of a random share.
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

// heardAs returns a copy of s with the classes that one microphone may report. `misheard` is the probability that the
// microphone errs. An erring microphone takes a launch for an impact, and anything else for a launch.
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
