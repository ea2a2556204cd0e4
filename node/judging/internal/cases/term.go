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

// judges reports whether the accord judges an act at a time.
func (t Term) judges(at treaty.Time) bool {
	return at >= t.Begin.Time.Add(-NearChange) && (t.End.Time == 0 || at < t.End.Time.Add(NearChange))
}

// nearChange reports whether an adjacent accord also judges an act at a time.
func (t Term) nearChange(at treaty.Time) bool { return t.Begin.isNear(at) || t.End.isNear(at) }

// restrict applies the term to the time that an assessment states. The event was admitted, and its grounds were chosen,
// by the time that the search gave it; but an assessment locates it again, and a fit of few arrivals can move by many
// seconds.
func (t Term) restrict(a Assessment, e *event) Assessment {
	switch {
	case !t.judges(a.Time):
		return dismissed(a, e)
	case a.Finding == treaty.Breach && t.nearChange(a.Time) && !t.nearChange(e.Time): // the other accord was not asked
		a.Assessment = search.Unconfirmed(a.Assessment)
	}
	return a
}
