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

// Would catch a headline that blames the party with more breaches and ignores the other's barrage, a morning that is
// compared with a whole day, a trend against days without a record, and a chart with one bar.
func TestWeekIsComparedFairly(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	at := func(day, hour int) { w.Watch(time.Date(2000, 1, day, hour, 0, 0, 0, time.UTC).Sub(w.Now.Std())) }
	at(1, 2)
	fire(w, 0)
	w.Finish()
	reads(t, w, "/week", "Only the Southern side was found in breach", "too recently", "!per day", "!▲")
	at(8, 2)
	fire(w, 1)
	at(8, 20)
	fire(w, 1)
	at(10, 2)
	w.Publish()
	reads(t, w, "/", "is monitored by 4 nations", "The last recorded breach was on 8 January", "unverified")
	at(15, 2)
	for range 3 {
		shell(w)
	}
	fire(w, 1)
	fire(w, 3)
	w.Publish()
	const days = "from=2000-01-09&until=2000-01-15"
	for _, path := range []string{"/week", "/period?" + days, "/period?from=2000-01-09&until=2001-01-01"} {
		reads(t, w, path, "Northern side committed more breaches, but the Southern side fired more",
			"rose to 3, from 1 in",
			"2 breaches ▲ from 1", "3 rounds ▲ from 0", "most often near Mala Tokmachka (3)",
			"per day", "/period?"+days)
	}
	reads(t, w, "/", "Northern side was held responsible for 2 breaches in the last 7 days, up from 1")
	reads(t, w, "/embed/map?"+days, "9–15 January 2000")
	reads(t, w, "/period?from=2000-01-09&until=2000-01-14", "No breach found", "fell to 0, from 2")
	reads(t, w, "/period?from=2000-01-09&until=2000-01-08", "The first day must not be later")
	reads(t, w, "/period?from=Monday", "This is not a date")
	reads(t, w, "/period?from=1971-01-01", "31 December – 15 January 2000")
	text := w.Request("GET", "/report/2000-01-15?format=markdown").Body.String()
	if opening, _, _ := strings.Cut(text, "This report"); !strings.Contains(opening, "found 3 breaches") {
		t.Errorf("the report opens with %q", opening)
	}
}

// Would catch dead who are missing from the map because nobody is accused, and a deep strike that shrinks the line.
func TestMapShowsTheDead(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	deep := attest(w, 0, treaty.Assessment{Class: treaty.ClassImpact, Position: ledgertest.Place(48.53, 35.87)})
	for id, toll := range map[treaty.Hash]string{shell(w): "killed=2", deep: "killed=9"} {
		for _, nation := range w.Net.Nations() {
			w.Submit(nation, &treaty.Remark{About: id, Text: "HARM " + toll + " source=own-patrol"})
		}
	}
	w.Publish()
	reads(t, w, "/embed/map", "Mala Tokmachka: 2 dead", "↑ Pavlohrad: 9 dead, 1", "Confirmed deaths")
}

// Would catch a tie in breaches that hides who fired more.
func TestTieIsQualified(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	fire(w, 1)
	drone(w, true)
	w.Publish()
	reads(t, w, "/week", "equally often only if presumed breaches count")
	fire(w, 3)
	shelling(w)
	w.Publish()
	reads(t, w, "/week", "equally often, but the Southern side fired more")
}
