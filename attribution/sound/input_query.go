package sound

// goal is the purpose for which a scene (the evidence of one set of nations) is searched.
type goal uint8

const (
	// findEvents searches all arrivals for unknown events, and records the evidence that it cannot judge.
	findEvents goal = iota
	// locateEvent locates one known event again, or looks for events related to it, among preselected arrivals.
	locateEvent
	// leaveOutRun tests whether a finding still holds when some nations are left out. Few arrivals may remain, so the
	// fit keeps late arrivals, the search tries fewer alternative locations, and the limits on score and misfit are
	// more lenient.
	leaveOutRun
)

// query configures the search of a scene: its goal, its thresholds, and the evidence that may count.
type query struct {
	goal goal
	// acceptNats is the score at which a fitted candidate is accepted as an event. A candidate that reaches only
	// weakNats is kept, because other shots from the same place may later raise its score.
	acceptNats, weakNats float64
	// arrivalsOnly restricts the fit of the position to acoustic arrivals (see Run.SoundOnly).
	arrivalsOnly bool
	// ownRoundOnly excludes from the score the arrivals of other shots from the same place. The score then measures
	// whether a shot was fired at this particular time (see Shot.Proof).
	ownRoundOnly bool
	// originTimes restricts the grid search to an interval of origin times. If it is nil, any time is allowed.
	originTimes *interval
}

// interval is a period of time, in seconds since a scene's base time.
type interval struct{ from, to float64 }

// searchQuery returns the query of a search for unknown events.
func (p *Params) searchQuery() query {
	return query{goal: findEvents, acceptNats: p.AcceptScore, weakNats: p.LookScore}
}

// reviewQuery returns the query for locating a known event again. Its threshold is lower than that of searchQuery,
// because it tests one event instead of every place and time.
func (p *Params) reviewQuery() query {
	return query{goal: locateEvent, acceptNats: p.LookScore, weakNats: p.LookScore}
}

// reviewing reports whether the scene serves to locate a known event again (a review), and not to search for unknown
// events. A review has a single, low threshold, and discards all fits that score below it. It also counts an event's
// own arrivals in the false-alarm rates.
//
// The test compares the thresholds and ignores query.goal. This lets [Shot.Proof] raise the threshold of a review's
// scene, and so get the score that a search would give.
func (s *scene) reviewing() bool { return s.query.weakNats >= s.query.acceptNats }
