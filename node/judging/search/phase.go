package search

import (
	"time"

	"truceline/attribution"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Durations of a search, on the sensors' clock.
const (
	// SoundTravel is how long a sound can be under way: 15 km take 45 s, and a blast is heard no farther.
	SoundTravel = 50 * time.Second
	// MaxAhead is how far beyond the end of its window a detection may be dated and still be searched. A sensor's clock
	// may be off, but a detection from the far future would never be forgotten.
	MaxAhead = time.Minute
	// LastLookAge is the age at which an event enters LastLook. It exceeds attribution.LandingWait.
	LastLookAge = 130 * time.Second
	// LiveDepth is the age up to which the live search finds an event. With it, live searches may begin 100 s apart
	// before a minute must be searched again from the disk.
	LiveDepth = 210 * time.Second
	// Lead is how long before its oldest event a search holds evidence. It covers SoundTravel, and the flight of another
	// weapon's round that would explain a landing.
	Lead = time.Minute
	// EvidenceDepth is the age up to which the live search holds evidence.
	EvidenceDepth = LiveDepth + Lead
	// Interval is the time between the live searches of a large network. A search costs much the same whether one window
	// is new or ten, and the wait delays a verdict by half of it on average.
	Interval = 20 * time.Second
)

// Phase is the stage of an event, by the evidence that has been searched.
type Phase uint8

// The phases of an event.
const (
	Growing  Phase = iota // a sensor may yet hear it
	Complete              // no sensor can hear it any more
	LastLook              // it is about to leave the live search
)

// PhaseAt returns the phase of an event once all evidence until a time has been searched.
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
	// vaguePlace is the variance above which a place is vague: (500 m)² in mm².
	vaguePlace = 500_000 * 500_000
	// maxEarlySigma is the largest uncertainty of its time with which a growing event can be settled: about 170 m of
	// sound's travel. A verdict keeps its time and place, so a vaguer event waits for more arrivals.
	maxEarlySigma = sameshot.SplinterWindow
)

// WorthAssessing reports whether the assessment of an event could be settled in a phase. Thunder and noise wait for their
// last look.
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

// Settled reports whether more arrivals can no longer change an assessment. A vague BREACH waits for the last look: with
// a stray or forged sound, the first arrivals of a shot can fit an earlier shot kilometres away, which is complete
// while the sound of the true one is still travelling.
func Settled(net *treaty.Network, e *attribution.Event, a *Assessment, phase Phase) bool {
	switch {
	case a.AwaitsPassage() || a.AwaitsLanding:
		return phase == LastLook
	case e.Act != 0 || a.Finding != treaty.Breach || a.Flight != nil:
		return phase != Growing
	case max(a.Covariance.EE, a.Covariance.NN) > vaguePlace:
		return phase == LastLook
	}
	return phase != Growing || int(a.Resilience) >= resilience(net, e)
}

// resilience returns the most liars that a finding on an event may have to withstand.
func resilience(net *treaty.Network, e *attribution.Event) int {
	return net.Watches.At(e.Position, e.Time).ResilienceOr(treaty.Resilience(net.N))
}

// soundsLikeWeapon reports whether the search has classified an event as a weapon.
func soundsLikeWeapon(e *attribution.Event) bool {
	return e.ClassGuess != treaty.ClassUndetermined && e.ClassGuess != treaty.ClassOther
}

// Overturns reports whether an assessment is a reason to amend a verdict with some outcome and party. A finding holds
// without any e nations, so liars cannot cause one; but any nation that has seen all evidence can cause doubt.
func Overturns(a *treaty.Assessment, outcome treaty.Finding, party treaty.Party) bool {
	if outcome == treaty.Inconclusive {
		return a.Finding == treaty.Breach
	}
	return a.Finding != treaty.Inconclusive && (a.Finding != outcome || a.Party != party)
}
