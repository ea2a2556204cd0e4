package attribution

import (
	"truceline/attribution/event"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// The public types are distinct from those of the subpackages, so that the subpackages can change without breaking this
// package's API.

type (
	// Component is one candidate position of an event, with its probability.
	Component event.Component
	// Evidence is one detection with its reference in the ledger.
	Evidence event.Evidence
	// Params are the physical constants of the method. None of them was tuned to recorded data.
	Params sound.Params
)

// Event is a shot, blast or movement, as estimated from a set of detections.
type Event struct {
	Time      treaty.Time
	TimeSigma int64 // ns
	Position  treaty.Position
	// Covariance is the uncertainty of Position. Its 95 % ellipse also contains the other positions of Mixture, unless
	// they are very unlikely.
	Covariance treaty.Covariance
	// Mixture holds up to four possible positions, best first. It has several if the sensors cannot tell a position
	// from its mirror image, as across a row of microphones.
	Mixture []Component
	// Members are the arrivals that located the event or, if no microphone heard it, the other detections that did.
	// Corroborating are further detections that fit the event and refine its position. Both are sorted.
	Members       []treaty.Ref
	Corroborating []treaty.Ref
	// OfOthers are arrivals that fit this event but are assigned to events with higher scores. They are sorted.
	OfOthers []treaty.Ref
	// Borrowed are the detections in Members that another event explains equally well, so they do not confirm a
	// finding. They are sorted.
	Borrowed []treaty.Ref
	// Tracks are the radar tracks of the event's shell, sorted. Landing is the impact point that the best track
	// predicts.
	Tracks  []treaty.Ref
	Landing *Component
	// Nations are the nations that reported the detections in Members, sorted.
	Nations []treaty.Nation
	// Score is the natural log of the odds that the event is real and not a coincidence. Misfit is the reduced
	// chi-squared of the fit to the detections in Members.
	Score, Misfit float64
	// Quiet is the number of sensors that detected nothing although the event was within half their range.
	Quiet int
	// MayBeNoise marks an event that may be thunder, a gust, or false reports that agree by chance.
	MayBeNoise bool
	ClassGuess treaty.EventClass
	Impact     bool
	// Dense marks a blast among so many others that arrivals fit it by chance. Stricter rules then apply to it.
	Dense bool
	// Act is the act that sensors saw, such as a crossing. It is 0 for a blast.
	Act treaty.Act
	// LatestArrival is the last time at which a known sensor in range could detect the event. No later detection can
	// belong to it.
	LatestArrival treaty.Time
}

// SameShot reports whether the two events are the launch and the impact of one shell, according to a radar track.
func (e *Event) SameShot(o *Event) bool { return e.toInternal().SameShot(o.toInternal()) }

// toInternal converts e to the type that the subpackages use.
func (e *Event) toInternal() *event.Event {
	out := &event.Event{
		Time: e.Time, TimeSigma: e.TimeSigma, Position: e.Position, Covariance: e.Covariance, Members: e.Members,
		Corroborating: e.Corroborating,
		OfOthers:      e.OfOthers,
		Borrowed:      e.Borrowed,
		Tracks:        e.Tracks, Landing: (*event.Component)(e.Landing), Nations: e.Nations, Score: e.Score,
		Misfit: e.Misfit, Quiet: e.Quiet, MayBeNoise: e.MayBeNoise,
		ClassGuess: e.ClassGuess, Impact: e.Impact, Dense: e.Dense, Act: e.Act, LatestArrival: e.LatestArrival,
	}
	for _, c := range e.Mixture {
		out.Mixture = append(out.Mixture, event.Component(c))
	}
	return out
}

// fromInternal converts an event of the subpackages to the public type.
func fromInternal(e *event.Event) Event {
	out := Event{
		Time: e.Time, TimeSigma: e.TimeSigma, Position: e.Position, Covariance: e.Covariance, Members: e.Members,
		Corroborating: e.Corroborating,
		OfOthers:      e.OfOthers,
		Borrowed:      e.Borrowed,
		Tracks:        e.Tracks, Landing: (*Component)(e.Landing), Nations: e.Nations, Score: e.Score, Misfit: e.Misfit,
		Quiet: e.Quiet, MayBeNoise: e.MayBeNoise,
		ClassGuess: e.ClassGuess, Impact: e.Impact, Dense: e.Dense, Act: e.Act, LatestArrival: e.LatestArrival,
	}
	for _, c := range e.Mixture {
		out.Mixture = append(out.Mixture, Component(c))
	}
	return out
}

func internalEvidence(ev []Evidence) []event.Evidence {
	out := make([]event.Evidence, len(ev))
	for i := range ev {
		out[i] = event.Evidence(ev[i])
	}
	return out
}
