package site_test

import (
	"strings"
	"testing"
	"time"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// until returns the time that remains until an hour and minute of a day in January 2000.
func until(w *apitest.World, day, hour, minute int) time.Duration {
	return time.Date(2000, 1, day, hour, minute, 0, 0, time.UTC).Sub(w.Now.Std())
}

// The nodes are down from noon on the 3rd to the morning of the 5th, and report no coverage for the 6th. Would catch
// silence that reads as peace in a headline, a summary, a chart or a trend, also where the public log hides the seals.
func TestSilenceIsNotPeace(t *testing.T) {
	t.Parallel()
	for _, publish := range []treaty.Publish{treaty.PublishEverything, treaty.PublishFindings} {
		w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) { orikhiv(a); a.Policy.Publish = publish }))
		w.Watch(until(w, 1, 9, 0))
		fire(w, 0)
		w.Watch(until(w, 3, 11, 30))
		w.Advance(until(w, 5, 0, 10))
		fire(w, 0)
		w.Watch(until(w, 8, 1, 0))
		w.Cover(treaty.DayOf(w.Now).Add(-2*oneDay), 0, 0)
		w.Publish()

		for _, path := range []string{"/day/2000-01-04", "/report/2000-01-04?format=markdown", "/embed/map?day=2000-01-04"} {
			reads(t, w, path, "The line was not monitored", "!No breach was found on", "!Neither party", "!0 breaches",
				"!No gaps", "!(A) | 0 |")
		}
		reads(t, w, "/report/2000-01-04?format=csv", "The line was not monitored")
		reads(t, w, "/day/2000-01-03", "No breach found in the 12 of 24 hours", "not monitored for 12 hours", "!Neither party")
		reads(t, w, "/day/2000-01-05", "On the day before: The line was not monitored")
		reads(t, w, "/day/2000-01-06", "No sensor coverage", "!No breach found ·")
		reads(t, w, "/day/2000-01-02", "No breach found ·", "Neither party", "!not monitored for")
		reads(t, w, "/v1/events?from=2000-01-03&until=2000-01-06", `"unwatched_hours": 36`, `"uncovered_hours": 24`)
		week := reads(t, w, "/period?from=2000-01-04&until=2000-01-06", "No trend", "!▼", "!fell", "!the same as",
			"4 January The line was not monitored")
		if !strings.Contains(week, `class="unwatched"`) {
			t.Error("the chart does not mark the day")
		}
		reads(t, w, "/period?from=2000-01-02&until=2000-01-02", "fell to 0")
	}
}

// Would catch "No breach found" on a day into which a barrage lasted.
func TestBarrageLastsPastMidnight(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	w.Watch(until(w, 1, 23, 56))
	for range 5 {
		attest(w, 70*time.Second, treaty.Assessment{
			Party: "B", Clause: "1.2", Class: treaty.ClassArtillery, Position: ledgertest.Place(47.445, 35.84),
		})
	}
	w.Publish()
	for _, path := range []string{"/", "/day/2000-01-02", "/report/2000-01-02?format=markdown", "/period?from=2000-01-02"} {
		reads(t, w, path, "by the Southern side that began the day before went on until 00:02", "!No breach", "!no breach")
	}
	fire(w, 1)
	w.Publish()
	reads(t, w, "/", "1 breach today", "went on until 00:02")
}
