package report

import (
	"slices"
	"time"

	"truceline/internal/events"
	"truceline/treaty"
)

// Trend has the totals of some days, and of as many days before them.
type Trend struct {
	Days        int
	Now, Before events.Totals
}

// CountTrend sets f.Trend for the days that CountDays has counted up to `end`. If the last day is not over, the earlier
// period ends at the same time of day, since every morning would otherwise show a fall.
func (f *Front) CountTrend(a *treaty.Accord, end treaty.Time, list []events.Event, u *events.Unjudged) {
	const day = 24 * time.Hour
	days := len(f.Days) / 2
	length := time.Duration(days) * day
	start := treaty.DayOf(end - 1).Add(day - length)
	measure := func(from, until treaty.Time) events.Totals {
		outside := func(e events.Event) bool { return e.Time < from || e.Time >= until }
		t := events.Measure(a, slices.DeleteFunc(slices.Clone(list), outside))
		t.Mark(u.During(from, until))
		return t
	}
	if f.Since <= start.Add(-length) {
		f.Trend = &Trend{days, measure(start, end), measure(start.Add(-length), end.Add(-length))}
	}
}
