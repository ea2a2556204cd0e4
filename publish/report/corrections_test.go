package report

import (
	"slices"
	"testing"
	"time"

	"truceline/publish/events"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a chart that shows an earlier day's breach without saying that it has lost its sources.
func TestChartWarnsOfLostSources(t *testing.T) {
	const day = 24 * time.Hour
	now := treatytest.Founded.Add(30*day + time.Hour)
	var unsourced events.Member
	unsourced.Unsourced = true
	var f PeriodSummary
	days := NewDays(treatytest.New(4).Net.Accord, treaty.DayOf(now), nil)
	days.Notable = []events.Event{
		{Party: "A", Time: now},
		{Party: "B", Time: now.Add(-day), Members: []events.Member{unsourced}},
		{Party: "A", Time: now.Add(-10 * day), Members: []events.Member{unsourced}},
	}
	err := f.CountDays(days, 7, now, new(events.Unjudged))
	if err != nil || !slices.Equal(f.Unsourced, []treaty.Party{"B"}) {
		t.Errorf("the chart warns of %q, want B", f.Unsourced)
	}
}
