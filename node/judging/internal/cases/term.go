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

// Change is the moment at which one accord replaces another. Term.Begin is the zero Change for a first accord, and
// Term.End is zero while no successor is decided.
type Change struct {
	Time   treaty.Time
	Accord treaty.Hash // the predecessor or successor
}

func (c Change) isNear(at treaty.Time) bool {
	return c.Time != 0 && at >= c.Time.Add(-NearChange) && at < c.Time.Add(NearChange)
}

// judges reports whether the accord judges an act at the given time. It does so while it is in force, and for the
// duration NearChange before and after.
func (t Term) judges(at treaty.Time) bool {
	return at >= t.Begin.Time.Add(-NearChange) && (t.End.Time == 0 || at < t.End.Time.Add(NearChange))
}

// nearChange reports whether the predecessor or successor accord also judges an act at the given time.
func (t Term) nearChange(at treaty.Time) bool { return t.Begin.isNear(at) || t.End.isNear(at) }

// restrict checks the assessed time of an act against the period in which the accord is in force. The event e has
// already passed this check, using the time that the search estimated. But the assessment estimates the time again, and
// with few detections the result can differ by many seconds. If the new time is outside the period, the act is marked
// as needing no verdict. A BREACH whose new time is near a change of accord becomes INCONCLUSIVE.
func (t Term) restrict(a Assessment, e *event) Assessment {
	switch {
	case !t.judges(a.Time):
		return dismissed(a, e)
	// A BREACH near a change of accord needs the other accord's confirmation. No confirmation was sought here, because
	// the search's estimate of the time (e.Time) is not near the change.
	case a.Finding == treaty.Breach && t.nearChange(a.Time) && !t.nearChange(e.Time):
		a.Assessment = search.Unconfirmed(a.Assessment)
	}
	return a
}
