package status

import (
	"fmt"
	"slices"
	"time"

	"truceline/node/alert"
	"truceline/treaty"
)

// Conditions returns the faults, tasks and news in a status, the most severe first. It is pure. now is used only if
// the status has no time of its own.
func Conditions(s *Status, now time.Time) []alert.Condition {
	if !s.Now.IsZero() {
		now = s.Now
	}
	c := &conditions{s: s, now: now, started: now.Add(-s.Network.Node.Uptime)}
	if c.retired() {
		return c.all
	}
	c.incursions()
	c.finality()
	c.blindSectors()
	c.nations()
	c.machine()
	c.keysAndEvidence()
	c.postQuantum()
	c.backups()
	c.sensors()
	c.movedSensors()
	c.unlistedSensors()
	c.overloads()
	c.lapse()
	c.tasks()
	c.dueInquiries()
	c.accords()
	c.unsourced()
	c.inquiries()
	c.certificates()
	c.news()
	return c.all
}

// Quiet reports whether the conditions include no fault and no task.
func Quiet(all []alert.Condition) bool { return !slices.ContainsFunc(all, needsAction) }

func needsAction(c alert.Condition) bool { return c.Class != alert.News }

// conditions accumulates the result of Conditions.
type conditions struct {
	s            *Status
	now, started time.Time
	all          []alert.Condition
}

func (c *conditions) add(k alert.Condition) { c.all = append(c.all, k) }

// fault adds a condition of the class Fault. It leaves the condition's subject (About) empty, so at most one fault of
// each kind is active.
func (c *conditions) fault(k alert.Kind, since time.Time, remedy, format string, args ...any) {
	what := fmt.Sprintf(format, args...)
	c.add(alert.Condition{Kind: k, Class: alert.Fault, What: what, Do: remedy, Since: since})
}

// wallTime converts a time on the sensor clock to the wall clock. It maps 0 to the zero time.
func (c *conditions) wallTime(t treaty.Time) time.Time {
	if t == 0 {
		return time.Time{}
	}
	if c.s.Clock.Now == 0 || c.s.Clock.Speed <= 0 {
		return t.Std().UTC()
	}
	return c.now.Add(time.Duration(float64(t.Sub(c.s.Clock.Now)) / c.s.Clock.Speed)).Round(time.Millisecond)
}
