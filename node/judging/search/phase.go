package search

import (
	"time"

	"truceline/attribution"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// These durations govern a search. They are measured in the time of the detections, not in real time.
const (
	// SoundTravel is the longest travel time of a sound: a blast is heard up to 15 km away, which takes 45 s.
	SoundTravel = 50 * time.Second
	// MaxAhead is how far beyond the end of its window a detection may be dated and still be searched. Some margin is
	// needed because a sensor's clock may be off. A limit is needed because a detection dated in the far future would
	// never expire.
	MaxAhead = time.Minute
	// LastLookAge is the age at which an event enters the phase LastLook and gets its final assessment. It exceeds
	// attribution.LandingWait, the longest time until a shot's impact is heard.
	LastLookAge = 130 * time.Second
	// LiveDepth is the age of the oldest event that a live search (the periodic search of recent evidence) finds. With
	// this value, consecutive live searches may be up to 100 s apart. A longer pause leaves a gap that must be searched
	// again from disk.
	LiveDepth = 210 * time.Second
	// Lead is how far a search's evidence reaches back before the oldest event that the search reports. It covers
	// SoundTravel, and all earlier blasts that the judge weighs, such as a shot that could explain an impact.
	Lead = attribution.LandingWait
	// EvidenceDepth is the age of the oldest evidence that the periodic search of recent evidence uses.
	EvidenceDepth = LiveDepth + Lead
	// Interval is the time between two searches of recent evidence in a large network. Searching more often would be
	// wasteful, because a search costs about the same for one new window as for ten. On average the wait delays a
	// verdict by half the interval.
	Interval = 20 * time.Second
)

// Phase is the stage of an event. It depends on how far beyond the event's time the evidence has been searched.
type Phase uint8

// The phases of an event.
const (
	Growing  Phase = iota // the event's sound may still reach more sensors
	Complete              // the event's sound has passed all sensors in range
	Landed                // the impact that a radar track predicts has been heard
	LastLook              // the event will soon be too old for the periodic search, and is assessed a final time
)

// PhaseAt returns the phase of e. The argument `searched` is the time up to which all evidence has been searched.
func PhaseAt(e *attribution.Event, searched treaty.Time) Phase {
	switch {
	case e.LatestArrival > searched:
		return Growing
	case e.Time.Add(LastLookAge) <= searched:
		return LastLook
	case e.Landing != nil && e.Landing.Time.Add(landingHeardAfter) <= searched:
		return Landed
	}
	return Complete
}

// landingHeardAfter is the time in which the sound of an impact passes the microphones within 5 km.
const landingHeardAfter = 15 * time.Second

const (
	// vagueVarianceMm2 is a position variance of (500 m)². A BREACH with a larger variance is not signed before the
	// event's final assessment (phase LastLook).
	vagueVarianceMm2 = 500_000 * 500_000
	// maxEarlySigma is the largest standard deviation of an event's time at which a BREACH may be signed early, while
	// the event's sound may still reach more sensors. Sound travels about 170 m in this time. A verdict fixes the time
	// and place for good, so a less certain event waits for more detections.
	maxEarlySigma = sameshot.RefitWindow
)

// WorthAssessing reports whether an assessment of e in the given phase could be final enough to sign (see [Settled]).
// It is a cheap test that avoids useless assessments. Thunder and noise are assessed only in the last phase, LastLook.
func WorthAssessing(net *treaty.Network, e *attribution.Event, phase Phase) bool {
	if e.MayBeNoise {
		return phase == LastLook
	}
	if phase == Growing {
		return e.Act == 0 && !e.Dense && soundsLikeWeapon(e) && len(e.Nations) > 2*resilience(net, e) &&
			time.Duration(e.TimeSigma) <= maxEarlySigma
	}
	return phase == LastLook || e.ClassGuess != treaty.ClassOther
}

// Settled reports whether the assessment is final enough to sign, without waiting for more detections of e.
//
// A BREACH with an uncertain position waits for the event's final assessment (phase LastLook). The reason is that a
// shot's first detections, together with one stray or forged sound, can fit a phantom shot that is earlier and
// kilometres away. Because the phantom is earlier, its sound would seem to have passed all sensors (phase Complete)
// while the detections of the real shot are still coming in.
func Settled(net *treaty.Network, e *attribution.Event, a *Assessment, phase Phase) bool {
	switch {
	case a.AwaitsPassage() || a.AwaitsLanding:
		return phase == LastLook
	case isUnmarked(e, a) && net.Accord.Forbids(treaty.ActIncursion): // it may be the first of a group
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

// Overturns reports whether an assessment justifies amending a verdict with the given outcome and party. An
// INCONCLUSIVE assessment never does, because a single nation that has seen all evidence can forge detections that
// create doubt. Byzantine nations cannot forge a BREACH or NO_BREACH, because such a finding must hold with the
// evidence of any e nations left out.
func Overturns(a *treaty.Assessment, outcome treaty.Finding, party treaty.Party) bool {
	if outcome == treaty.Inconclusive {
		return a.Finding == treaty.Breach
	}
	return a.Finding != treaty.Inconclusive && (a.Finding != outcome || a.Party != party)
}
