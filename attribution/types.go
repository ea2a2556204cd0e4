package attribution

import (
	"truceline/attribution/event"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// The nouns of the packages below, as types of this one: those may change, and these stay.

type (
	// Component is one place an event may have been at.
	Component event.Component
	// Evidence is one detection with its place in the ledger.
	Evidence event.Evidence
	// Params are the physical constants of the method. None is fitted to a recording.
	Params sound.Params
)

// Event is something that happened, as far as a set of detections can say.
type Event struct {
	Time      treaty.Time
	TimeSigma int64 // ns
	Position  treaty.Position
	// Covariance is around Position. Its 95 % ellipse holds the other places of the mixture, unless they are very
	// unlikely.
	Covariance treaty.Covariance
	// Mixture are up to four places that fit, best first; more than one when the sensors cannot tell mirror places
	// apart.
	Mixture []Component
	// Members are the arrivals the place was computed from, or where no microphones heard it what did tell of it;
	// Corroborating is what else fits it, and has its part in the place too. Both rising.
	Members       []treaty.Ref
	Corroborating []treaty.Ref
	// OfOthers are arrivals that would fit it too, and are those of surer events. Rising.
	OfOthers []treaty.Ref
	// Borrowed are members that another event explains as well: they do not confirm a finding. Rising.
	Borrowed []treaty.Ref
	// Tracks are the radar tracks of its shell, rising; Landing is where the best of them says that it comes down.
	Tracks  []treaty.Ref
	Landing *Component
	// Nations of the members, rising.
	Nations []treaty.Nation
	// Score is the log odds against chance, nats. Misfit is the reduced chi squared of the members.
	Score, Misfit float64
	// Quiet is how many sensors within half their range heard nothing.
	Quiet int
	// MayBeNoise marks an event that may be thunder, a gust, or false reports that agree by chance.
	MayBeNoise bool
	ClassGuess treaty.EventClass
	Impact     bool
	// Act is what was seen done, 0 for what goes off: fire, and what only sounds like it.
	Act treaty.Act
	// LatestArrival is when the last known sensor in range could still hear it: from then on the event is complete.
	LatestArrival treaty.Time
}

// SameShot reports whether one shell made both events: a radar followed it from the one to the other.
func (e *Event) SameShot(o *Event) bool { return e.below().SameShot(o.below()) }

// below is an event as the packages below have it.
func (e *Event) below() *event.Event {
	out := &event.Event{
		Time: e.Time, TimeSigma: e.TimeSigma, Position: e.Position, Covariance: e.Covariance, Members: e.Members,
		Corroborating: e.Corroborating,
		OfOthers:      e.OfOthers,
		Borrowed:      e.Borrowed,
		Tracks:        e.Tracks, Landing: (*event.Component)(e.Landing), Nations: e.Nations, Score: e.Score,
		Misfit: e.Misfit, Quiet: e.Quiet, MayBeNoise: e.MayBeNoise,
		ClassGuess: e.ClassGuess, Impact: e.Impact, Act: e.Act, LatestArrival: e.LatestArrival,
	}
	for _, c := range e.Mixture {
		out.Mixture = append(out.Mixture, event.Component(c))
	}
	return out
}

// above is an event as users of this package have it.
func above(e *event.Event) Event {
	out := Event{
		Time: e.Time, TimeSigma: e.TimeSigma, Position: e.Position, Covariance: e.Covariance, Members: e.Members,
		Corroborating: e.Corroborating,
		OfOthers:      e.OfOthers,
		Borrowed:      e.Borrowed,
		Tracks:        e.Tracks, Landing: (*Component)(e.Landing), Nations: e.Nations, Score: e.Score, Misfit: e.Misfit,
		Quiet: e.Quiet, MayBeNoise: e.MayBeNoise,
		ClassGuess: e.ClassGuess, Impact: e.Impact, Act: e.Act, LatestArrival: e.LatestArrival,
	}
	for _, c := range e.Mixture {
		out.Mixture = append(out.Mixture, Component(c))
	}
	return out
}

func below(ev []Evidence) []event.Evidence {
	out := make([]event.Evidence, len(ev))
	for i := range ev {
		out[i] = event.Evidence(ev[i])
	}
	return out
}
