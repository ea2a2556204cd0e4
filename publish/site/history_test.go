package site_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// pathsOfPeriod returns the routes that count or list the acts of a day.
func pathsOfPeriod(day treaty.Time) []string {
	d := day.Date()
	return []string{
		"/day/" + d, "/report/" + d + "?format=json", "/report/" + d + "?format=csv", "/embed/chart?day=" + d,
		"/embed/map?day=" + d, "/preview.png?day=" + d, "/v1/match?place=48,38&time=" + d, "/verdicts?from=" + d,
		"/v1/events?from=" + d, "/v1/events.csv?from=" + d, "/v1/events.geojson?from=" + d, "/v1/events.atom?from=" + d,
		"/v1/verdicts?from=" + d, "/v1/verdicts.csv?from=" + d, "/v1/verdicts.atom?from=" + d,
	}
}

func wantStatus(t *testing.T, w *apitest.World, code int, paths ...string) {
	t.Helper()
	for _, path := range paths {
		got := w.Request("GET", path)
		if got.Code != code || code != http.StatusOK && !strings.Contains(got.Body.String(), "still fetching") {
			t.Errorf("%s: status %d, want %d: %.300s", path, got.Code, code, got.Body)
		}
	}
}

// A replaced node fetches forty days, newest first, and restarts on the way. Would catch a total or list for a period
// that it lacks, a recent page or a new breach that waits for old history, and answers that differ at the end.
func TestPagesOfReplacedNode(t *testing.T) {
	fullset.InCI(t)
	for _, publish := range []treaty.Publish{treaty.PublishEverything, treaty.PublishFindings} {
		source := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
			a.Policy.Rules, a.Policy.Publish = 2, publish
		}))
		first := treaty.DayOf(source.Now)
		source.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
		old := "/v1/verdicts/" + source.Publish().ID.String()
		for range 40 {
			source.Advance(oneDay)
			source.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
			for range 5 {
				source.Seal()
			}
		}
		for range 4 {
			source.Advance(time.Hour)
		}
		source.Publish()
		source.Archive(ledgertest.KeepAll)
		today := treaty.DayOf(source.Now)
		recent := append(pathsOfPeriod(today), "/", "/v1/today", "/embed/chart", "/v1/verdicts?limit=1", "/events")
		whole := append(pathsOfPeriod(first.Add(oneDay)), old, old+"/proof", "/v1/verdicts", "/v1/events", "/v1/barrages",
			"/month/"+first.Std().Format("2006-01"), "/v1/consultations", "/v1/misbehaviour", "/v1/complete",
			"/v1/coverage/"+first.Date(), "/v1/verdicts.geojson")

		w := apitest.NewWith(t, source.Fixture)
		w.Replace(source.World)
		wantStatus(t, w, 503, "/", "/v1/verdicts")
		w.CatchUp()
		wantStatus(t, w, 503, append(whole, "/", "/v1/today", "/embed/chart", "/month")...)
		reads(t, w, "/", "still fetching the record before", "!No breach", "!breaches")

		for w.Server.Views.KnownSince() > today.Add(-16*oneDay) {
			w.FetchTile(source.World)
			w.CatchUp()
		}
		w.Restart()
		wantStatus(t, w, 200, recent...)
		wantStatus(t, w, 503, whole...)
		reads(t, w, "/", "1 breach", "still fetching the record before")

		for w.Ledger.Missing().Len() > 0 {
			w.FetchTile(source.World)
		}
		w.Restart()
		wantStatus(t, w, 200, "/")
		wantStatus(t, w, 503, old)
		w.CatchUp()
		for _, path := range append(whole, recent...) {
			if got, want := w.Request("GET", path), source.Request("GET", path); got.Body.String() != want.Body.String() {
				t.Errorf("%v, %s: got %d %.300s, want %d %.300s", publish, path, got.Code, got.Body, want.Code, want.Body)
			}
		}

		w = apitest.NewWith(t, source.Fixture)
		w.Replace(source.World)
		w.Judge(treaty.Breach, "A", ledgertest.Place(48.05, 38.12), treaty.Hash{})
		id := w.Publish().ID.String()
		wantStatus(t, w, 200, "/v1/verdicts/"+id, "/v1/verdicts/"+id+"/proof", "/verdict/"+id)
	}
}

// Would catch "No breach found" on a node that has not copied the earlier accord's ledger.
func TestPagesWithoutEarlierLedger(t *testing.T) {
	old := apitest.New(t)
	old.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	old.Finish()
	w := apitest.NewWith(t, treatytest.NextOf(old.Fixture, old.Now.Add(time.Hour), old.Net.Nations(), nil))
	copied, unavailable := false, false
	w.Config.Uncopied = func() view.Uncopied { return view.Uncopied{Previous: !copied, Unavailable: unavailable} }
	w.Config.Before = func(read func(*view.Reader) error) error {
		if !copied {
			return nil
		}
		return read(old.Server.Views)
	}
	w.Restart()
	w.Advance(old.Now.Add(2 * time.Hour).Sub(w.Now))
	w.Finish()
	paths := append(pathsOfPeriod(treaty.DayOf(w.Now)), "/", "/month", "/v1/today", "/v1/verdicts", "/events")
	wantStatus(t, w, 503, paths...)
	unavailable = true
	wantStatus(t, w, 503, "/", "/v1/events")
	wantStatus(t, w, 200, "/v1/verdicts")
	copied, unavailable = true, false
	wantStatus(t, w, 200, paths...)
	reads(t, w, "/", "1 breach", "!still fetching")
}
