package sound

// goal is the purpose for which a scene was made.
type goal uint8

const (
	// findEvents searches all arrivals for unknown events, and records the evidence that it cannot judge.
	findEvents goal = iota
	// locateEvent locates one known event again, or looks for events related to it, among the gated arrivals.
	locateEvent
	// leaveOutRun tests whether a finding stands without some nations. Few arrivals may remain, so the fit keeps late
	// arrivals, the search skips rivals, and the limits on score and misfit are more lenient.
	leaveOutRun
)

// query is the question that a scene answers: its goal, its thresholds, and the evidence that may count.
type query struct {
	goal goal
	// acceptNats is the score at which a trial becomes an event. weakNats is the score at which a trial is kept in
	// case other shots from the same place support it.
	acceptNats, weakNats float64
	// arrivalsOnly excludes sight lines from the fit of the position (Review.ByEar).
	arrivalsOnly bool
	// ownRoundOnly excludes the arrivals of other rounds from the score, which then measures whether a shot was fired
	// at this time (Shot.Proof).
	ownRoundOnly bool
	// originTimes restricts the grid sweep to an interval of origin times. If it is nil, any time is allowed.
	originTimes *interval
}

// interval is a period of time, in seconds since a scene's base time.
type interval struct{ from, to float64 }

// searchQuery returns the query of a search for unknown events.
func (p *Params) searchQuery() query {
	return query{goal: findEvents, acceptNats: p.AcceptScore, weakNats: p.LookScore}
}

// reviewQuery returns the query of a review. Its threshold is lower than a search's, because it tests one known event.
func (p *Params) reviewQuery() query {
	return query{goal: locateEvent, acceptNats: p.LookScore, weakNats: p.LookScore}
}

// reviewing reports whether the scene uses a review's threshold. Such a scene keeps no weak trials, and counts an
// event's own arrivals in the false-alarm rates. The test does not use goal, because Shot.Proof scores a review's scene
// with a search's threshold.
func (s *scene) reviewing() bool { return s.query.weakNats >= s.query.acceptNats }
