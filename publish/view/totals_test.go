package view_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

const oneDay = 24 * time.Hour

// countingLog counts the entries that are read.
type countingLog struct {
	index.Log
	read int
}

func (l *countingLog) Entry(i uint64) ([]byte, error) {
	l.read++
	return l.Log.Entry(i)
}

// storedWar returns a War whose past days are stored, with a server that has read nothing yet.
func storedWar(t *testing.T, days, perDay int) *apitest.War {
	w := apitest.NewWar(t, 3)
	w.Fight(24*days, perDay)
	w.StoreDays()
	w.Restart()
	return w
}

// Would catch sums, sketches and places that lose or repeat an event. The slow twin joins all verdicts at once, and
// filters and counts those events.
func TestStoredDaysAddUp(t *testing.T) {
	t.Parallel()
	w, random := storedWar(t, 6, 150), rand.New(rand.NewPCG(1, 2))
	a, start, english := w.Net.Accord, treaty.DayOf(w.Now.Add(-6*oneDay)), messages.For("en")
	var judged []events.Judged
	for _, v := range ledgertest.Must(w.Server.Index.Recent(0, index.End, 0, 10_000)) {
		judged = append(judged, events.Judged{ID: v.ID, Verdict: v.Verdict})
	}
	all := events.Join(judged)
	for range 40 {
		if random.IntN(4) == 0 {
			w.Restart()
		}
		r, from := w.Server.Views, all[random.IntN(len(all))].Time+treaty.Time(random.IntN(2))
		f := []view.Filter{
			{},
			{Party: "A"},
			{Status: events.Withdrawn},
			{Party: "B", Former: true},
			{Party: "A", Corrected: true},
			{Party: "B", Status: events.Withdrawn},
			{Clause: "1", Origin: "B"},
			{Near: &view.Near{Lat: 48, Lon: 26 + 12*random.Float64(), Km: 20}},
		}[random.IntN(8)]
		f.From, f.Until = from, from.Add(time.Duration(1+random.IntN(90))*time.Hour)
		unbounded := f
		unbounded.From = 0
		matching := slices.DeleteFunc(slices.Clone(all), func(e events.Event) bool { return !unbounded.MatchesEvent(&e) })
		u := ledgertest.Must(r.Unjudged(start, f.Until))
		if got, want := ledgertest.Must(r.Survey(t.Context(), &f)), u.Survey(a, matching, f.From, f.Until); got != want {
			t.Fatalf("%+v: totals\n%+v, want\n%+v", f, got, want)
		}
		matching = slices.DeleteFunc(matching, func(e events.Event) bool { return e.Time < f.From })
		sameID := func(x, y events.Event) bool { return x.ID == y.ID }
		if got := ledgertest.Must(r.Events(t.Context(), &f)); !slices.EqualFunc(got, matching, sameID) {
			t.Fatalf("%+v: %d events, want %d", f, len(got), len(matching))
		}

		from, until := treaty.DayOf(f.From), treaty.DayOf(f.Until).Add(oneDay)
		u = ledgertest.Must(r.Unjudged(from, until))
		list := slices.DeleteFunc(slices.Clone(all), func(e events.Event) bool { return e.Time >= until })
		whole := report.NewDays(a, from, nil)
		whole.Add(from, report.Summarize(a, nil, slices.DeleteFunc(slices.Clone(list), func(e events.Event) bool {
			return e.Time < from
		})))
		eve := from.Add(-oneDay)
		whole.Add(eve, report.Summarize(a, nil, slices.DeleteFunc(slices.Clone(list), func(e events.Event) bool {
			return treaty.DayOf(e.Time) != eve
		})))
		whole.Notable = list
		got := report.NewFront(english, nil, ledgertest.Must(r.Days(t.Context(), from, from, until)), until, &u)
		if want := report.NewFront(english, nil, whole, until, &u); !reflect.DeepEqual(got, want) {
			t.Fatalf("%s to %s:\n%+v, want\n%+v", from, until, got, want)
		}
	}
}

// Would catch a past day that is computed again after a start or after an entry about another day, a limit on a
// period's length, and work that goes on without its request.
func TestPastDaysAreNotReadAgain(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	w := storedWar(t, 6, 60)
	w.Watch(100 * oneDay)
	w.Fight(1, 100)
	verdicts := ledgertest.Must(w.Server.Index.Recent(0, index.End, 0, 10_000))
	first, log := verdicts[0].Verdict.Time.Date(), &countingLog{Log: w.Config.Ledger}
	paths := []string{"/period?from=" + first, "/v1/events?party=A&from=" + first, "/events?near=48,30,50"}
	for _, path := range paths {
		w.Request("GET", path)
	}
	w.Fight(1, 100)
	w.Config.Ledger = log
	w.Restart()
	for i, want := range []string{"day/" + first, `"totals"`, "event/"} {
		if body := w.Request("GET", paths[i]).Body.String(); !strings.Contains(body, want) {
			t.Errorf("%s lacks %s", paths[i], want)
		}
	}
	if log.read > len(verdicts)/4 {
		t.Errorf("%d entries are read again, for %d verdicts", log.read, len(verdicts))
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := w.Server.Views.Days(ctx, 0, 0, w.Now); !errors.Is(err, context.Canceled) {
		t.Errorf("without its request, a period gives %v", err)
	}
}
