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
	// Budget and Hopeful are set only for the events of a probe, which never get a verdict. Budget bounds the probe's
	// assessments. If Hopeful is set, they omit the costly tests that can only refute a breach.
	Budget  *Budget
	Hopeful bool
}

// Budget bounds a search by its steps: the rays that its fits trace, and the votes of its sweeps. Unlike a bound on time,
// it stops every node at the same point.
type Budget struct {
	Steps int64 // that remain
}

// IsSpent reports whether the search must stop.
func (b *Budget) IsSpent() bool { return b.Steps < 0 }

// Lead is one nation's sign that something forbidden may have happened at a place and time, or near them.
type Lead struct {
	Ref    treaty.Ref
	Nation treaty.Nation
	Time   treaty.Time
	At     treaty.Position
	// Tracked is set for a sign of fire that is no sound, such as a round's track.
	Tracked bool
}
