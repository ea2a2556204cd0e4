package search

import (
	"time"

	"truceline/attribution"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Durations of a search, on the sensors' clock.
const (
	// SoundTravel is the longest travel time of a sound: a blast is heard up to 15 km away, which takes 45 s.
	SoundTravel = 50 * time.Second
	// MaxAhead is how far beyond the end of its window a detection may be dated and still be searched. A sensor's clock
	// may be off, but a detection from the far future would never be forgotten.
	MaxAhead = time.Minute
	// LastLookAge is the age at which an event enters LastLook. It exceeds attribution.LandingWait.
	LastLookAge = 130 * time.Second
	// LiveDepth is the age of the oldest event that the live search finds. It lets live searches begin up to 100 s
	// apart without leaving a gap that needs a backfill.
	LiveDepth = 210 * time.Second
	// Lead is how far a search's evidence reaches back before its oldest event. It covers SoundTravel, and the flight
	// time of an earlier round that could explain an impact.
	Lead = time.Minute
	// EvidenceDepth is the age up to which the live search holds evidence.
	EvidenceDepth = LiveDepth + Lead
	// Interval is the time between two live searches in a large network. A search costs about the same for one new
	// window as for ten. On average the wait delays a verdict by half the interval.
	Interval = 20 * time.Second
)

// Phase is the stage of an event. It depends on how far beyond the event's time the evidence has been searched.
type Phase uint8

// The phases of an event.
const (
	Growing  Phase = iota // its sound may still reach more sensors
	Complete              // its sound has passed all sensors in range
	LastLook              // it is about to leave the live search, and is assessed a final time
)

// PhaseAt returns the phase of e, given that all evidence up to the time searched has been searched.
func PhaseAt(e *attribution.Event, searched treaty.Time) Phase {
	switch {
	case e.LatestArrival > searched:
		return Growing
	case e.Time.Add(LastLookAge) > searched:
		return Complete
	}
	return LastLook
}

const (
	// vagueVarianceMm2 is the variance of a position, (500 m)², above which a BREACH waits for the last look.
	vagueVarianceMm2 = 500_000 * 500_000
	// maxEarlySigma is the largest standard deviation of its time with which a growing event can be settled. It equals
	// about 170 m of sound travel. A verdict fixes its time and place, so a less certain event waits for more arrivals.
	maxEarlySigma = sameshot.SplinterWindow
)

// WorthAssessing reports whether an assessment of e in the given phase could be settled. It is a cheap test that avoids
// useless assessments. Thunder and noise are assessed only at their last look.
func WorthAssessing(net *treaty.Network, e *attribution.Event, phase Phase) bool {
	if e.MayBeNoise {
		return phase == LastLook
	}
	if phase == Growing {
		return e.Act == 0 && soundsLikeWeapon(e) && len(e.Nations) > 2*resilience(net, e) &&
			time.Duration(e.TimeSigma) <= maxEarlySigma
	}
	return phase == LastLook || e.ClassGuess != treaty.ClassOther
}

// Settled reports whether the assessment a is final enough to sign, without waiting for more arrivals of e.
//
// A BREACH with an uncertain position waits for the last look. Together with a stray or forged sound, a shot's first
// arrivals can fit a phantom shot that is earlier and kilometres away. The phantom would be Complete while the sound of
// the real shot is still travelling.
func Settled(net *treaty.Network, e *attribution.Event, a *Assessment, phase Phase) bool {
	switch {
	case a.AwaitsPassage() || a.AwaitsLanding:
		return phase == LastLook
	case e.Act != 0 || a.Finding != treaty.Breach || a.Flight != nil:
		return phase != Growing
	case max(a.Covariance.EE, a.Covariance.NN) > vagueVarianceMm2:
		return phase == LastLook
	}
	return phase != Growing || int(a.Resilience) >= resilience(net, e)
}

// resilience returns the number of Byzantine nations that a finding at the time and place of e must tolerate.
func resilience(net *treaty.Network, e *attribution.Event) int {
	return net.Watches.At(e.Position, e.Time).ResilienceOr(treaty.Resilience(net.N))
}

// soundsLikeWeapon reports whether the search has classified an event as a weapon.
func soundsLikeWeapon(e *attribution.Event) bool {
	return e.ClassGuess != treaty.ClassUndetermined && e.ClassGuess != treaty.ClassOther
}

// Overturns reports whether the assessment a justifies amending a verdict with the given outcome and party. An
// INCONCLUSIVE assessment never does, because a single nation that has seen all evidence can forge doubt. Byzantine
// nations cannot forge a finding, which holds with any e nations left out.
func Overturns(a *treaty.Assessment, outcome treaty.Finding, party treaty.Party) bool {
	if outcome == treaty.Inconclusive {
		return a.Finding == treaty.Breach
	}
	return a.Finding != treaty.Inconclusive && (a.Finding != outcome || a.Party != party)
}
