package briefing

import (
	"slices"
	"time"

	"truceline/publish/events"
	"truceline/treaty"
)

// Period holds all verdicts since From, whichever party they concern.
type Period struct {
	From      treaty.Time
	Verdicts  []events.Judged
	Inquiries []*treaty.Inquiry // those that are open
	Replies   []treaty.Reply
}

// periodEnd returns the end of the period: the checkpoint's time or, if it is earlier, the end of the day on which the
// consultation ended. ended is true in the second case.
func (c *Case) periodEnd() (end treaty.Time, ended bool) {
	signed := c.Last.LedgerTime
	if t, err := time.Parse(time.RFC3339, c.Signed); err == nil {
		signed = max(signed, treaty.TimeOf(t))
	}
	end = treaty.DayOf(c.Last.LedgerTime).Add(24*time.Hour - 1)
	switch c.Last.State {
	case treaty.ConsultationLapsed, treaty.ConsultationVoid, treaty.ConsultationClosed:
		return min(end, signed), end < signed
	}
	return signed, false
}

// Events returns the events (groups of related verdicts) that have an act in the consultation's period, newest first.
// The page format determines how verdicts are grouped. Each verdict is dated by Verdict.TriggerTime. That is normally
// the time of the act, but it is the time of the verdict if an inquiry was the first to find the breach. c.Period must
// not be nil.
func (c *Case) Events(format Format) []events.Event {
	end, ended := c.periodEnd()
	inPeriod := func(m events.Member) bool {
		t := m.Verdict.TriggerTime()
		return t >= c.Period.From && (!ended || t <= end)
	}
	outside := func(e events.Event) bool { return !slices.ContainsFunc(e.Members, inPeriod) }
	join := events.JoinAsReleased
	switch format {
	case Current:
		join = events.Join
	case Format6:
		join = events.JoinForFormat6
	case Format5:
		join = events.JoinForFormat5
	}
	return slices.DeleteFunc(join(c.Period.Verdicts), outside)
}
