package cases

import (
	"time"

	"truceline/node/judging/search"
	"truceline/treaty"
)

// NearChange is the time on either side of a change of accord in which both accords judge an act. The two networks
// may date one act on different sides of the change.
const NearChange = 10 * time.Second

// Term is the period in which an accord is in force.
type Term struct{ Begin, End Change }

// Change is a change of accord. It is zero at the beginning of a first accord, and while no successor is decided.
type Change struct {
	Time   treaty.Time
	Accord treaty.Hash // the predecessor or successor
}

func (c Change) isNear(at treaty.Time) bool {
	return c.Time != 0 && at >= c.Time.Add(-NearChange) && at < c.Time.Add(NearChange)
}

// judges reports whether the accord judges an act at the given time: within its term, extended by NearChange at both
// ends.
func (t Term) judges(at treaty.Time) bool {
	return at >= t.Begin.Time.Add(-NearChange) && (t.End.Time == 0 || at < t.End.Time.Add(NearChange))
}

// nearChange reports whether an adjacent accord also judges an act at a time.
func (t Term) nearChange(at treaty.Time) bool { return t.Begin.isNear(at) || t.End.isNear(at) }

// restrict checks the time in the assessment a against the term. The event e was admitted by the time that the search
// estimated, but the assessment fits the origin again, and with few arrivals that can move by many seconds. An act
// outside the term is dismissed, and a BREACH that has moved near a change of accord becomes INCONCLUSIVE.
func (t Term) restrict(a Assessment, e *event) Assessment {
	switch {
	case !t.judges(a.Time):
		return dismissed(a, e)
	// The grounds were chosen for e.Time, so the adjacent accord has not confirmed this BREACH.
	case a.Finding == treaty.Breach && t.nearChange(a.Time) && !t.nearChange(e.Time):
		a.Assessment = search.Unconfirmed(a.Assessment)
	}
	return a
}
