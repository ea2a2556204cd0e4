package event

import "truceline/treaty"

// Absence describes a second search: one that omits some watchers, because they may be hiding an event. It is immutable.
type Absence struct {
	Nations []treaty.Nation
	// Resilience is e. Omitting nations does not lower it, because they may all be honest.
	Resilience int
	// Around contains the sensors whose evidence is searched.
	Around treaty.Circle
	// Events holds everything that the search has found.
	Events []Event
}

// Lead is one nation's sign that something forbidden may have happened at a place and time, or near them.
type Lead struct {
	Ref    treaty.Ref
	Nation treaty.Nation
	Time   treaty.Time
	At     treaty.Position
	// Tracked is set for a sign of fire that is no sound, such as a round's track.
	Tracked bool
}
