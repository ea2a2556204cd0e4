package view_test

import (
	"encoding/csv"
	"strings"
	"testing"
	"time"

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// judgeAt has the nations judge an act just after a time, and returns the incident. An empty party is INCONCLUSIVE.
func judgeAt(
	w *apitest.World, at treaty.Time, class treaty.EventClass, party treaty.Party, lat float64,
) treaty.Hash {
	w.Advance(at.Sub(w.Now))
	w.Window, w.Class = treaty.WindowOf(w.Now, w.Net.Accord.Policy.Window()), class
	finding := treaty.Breach
	if party == "" {
		finding = treaty.Inconclusive
	}
	return w.Judge(finding, party, ledgertest.Place(lat, 37.9), treaty.Hash{}).ID
}

// A barrage spans midnight. Would catch an event that two days count, a file or page that disagrees with the list, and
// a cache that misses later harm or an inquiry.
func TestEvents(t *testing.T) {
	t.Parallel()
	for _, publicLog := range []bool{false, true} {
		w := apitest.NewWith(t, ledgertest.Inquiring(publicLog))
		midnight := treaty.DayOf(w.Now).Add(24 * time.Hour)
		first, second := (midnight - 1).Date(), midnight.Date()
		list := func(query string) view.EventList {
			return apitest.Get[view.EventList](t, w, "/v1/events?"+query, 200)
		}
		breaches := func(day string) int { return list("from=" + day + "&until=" + day).Totals.Breaches() }
		judgeAt(w, midnight.Add(-2*time.Minute), treaty.ClassArtillery, "A", 48.05)
		opening := w.Publish()
		list("")
		round := judgeAt(w, midnight.Add(2*time.Minute), treaty.ClassArtillery, "A", 48.05)
		judgeAt(w, midnight.Add(time.Hour), treaty.ClassMortar, "B", 47.9)
		mortar := w.Publish()
		if breaches(first) != 1 || breaches(second) != 1 {
			t.Fatalf("the days have %d and %d breaches", breaches(first), breaches(second))
		}
		for _, k := range w.Net.Nations()[:2] {
			harm := treaty.Harm{Numbers: treaty.HarmNumbers{Hurt: new(uint32(3))}, Source: "own-medics"}
			w.Submit(k, harm.Remark(round))
		}
		w.Publish()
		e := apitest.Get[view.Event](t, w, "/v1/events/"+round.String(), 200)
		if e.ID != opening.ID || len(e.Members) != 2 || e.Harm == nil || e.Harm.Confirmed.Hurt != 3 {
			t.Errorf("%+v", e)
		}
		older := apitest.Get[view.EventList](t, w, list("limit=1").Next, 200)
		if len(older.Events) != 1 || older.Events[0].ID != e.ID || older.Next != "" {
			t.Errorf("the second page: %+v", older)
		}
		body := func(path string) string { return w.Request("GET", path).Body.String() }
		for query, want := range map[string]int{
			"": 2, "origin=B": 1, "origin=outside": 0, "basis=measured": 2, "basis=presumed": 0, "status=undecided": 0,
			"near=48.05,37.9,1": 1, "party=A&month=" + first[:7]: 1, "month=2020-01": 0,
		} {
			rows := ledgertest.Must(csv.NewReader(strings.NewReader(body("/v1/events.csv?" + query))).ReadAll())
			points := apitest.Get[struct{ Features []any }](t, w, "/v1/events.geojson?"+query, 200).Features
			entries := strings.Count(body("/v1/events.atom?"+query), "Decided when 3 of 4 nations had agreed.")
			got := [4]int{len(list(query).Events), len(rows) - 1, len(points), entries}
			if got != [4]int{want, want, want, want} {
				t.Errorf("%s: JSON, CSV, GeoJSON and Atom have %v events, want %d", query, got, want)
			}
		}
		for _, query := range []string{
			"origin=C", "basis=proven", "month=12", "month=2020-01&from=2020-01-02", "status=x",
		} {
			apitest.Get[any](t, w, "/v1/events?"+query, 400)
		}
		apitest.Get[any](t, w, "/v1/events/"+treaty.Hash{1}.String(), 404)

		d := w.OpenInquiry(&treaty.InquiryRequest{Verdict: w.Net.VerdictEntry(mortar.Verdict), Question: "When was it?"})
		d.Time = midnight.Add(-72 * time.Hour)
		w.Decide(d, treaty.NoBreach, "")
		w.Publish()
		e = apitest.Get[view.Event](t, w, "/v1/events/"+mortar.ID.String(), 200)
		if e.Status != events.NoBreach || breaches(second) != 0 || len(list("").Events) != 2 {
			t.Errorf("an inquiry has cleared the act and moved it to another day: %+v", list(""))
		}
		for query, want := range map[string]int{"basis=inquiry": 1, "origin=A": 2} {
			if got := apitest.Get[view.VerdictList](t, w, "/v1/verdicts?"+query, 200).Verdicts; len(got) != want {
				t.Errorf("%s selects %d verdicts, want %d", query, len(got), want)
			}
		}
	}
}

// Would catch an event that vanishes at a change of accord, or outlives its withdrawal under the next one.
func TestEventsAcrossAccords(t *testing.T) {
	t.Parallel()
	old := apitest.New(t)
	judgeAt(old, old.Now, treaty.ClassArtillery, "A", 48.05)
	v := old.Publish()
	next := apitest.NewWith(t, treatytest.NextOf(old.Fixture, old.Now.Add(time.Minute), old.Net.Nations(),
		func(a *treaty.Accord) { a.Policy.Rules = 2 }))
	old.Config.Later = func() []*index.Index { return []*index.Index{next.Server.Index} }
	old.Restart()
	next.Server.Views.Previous = func(read func(*view.Reader) error) error { return read(old.Server.Views) }
	expect := func(want events.Status) {
		for _, r := range []*view.Reader{old.Server.Views, next.Server.Views} {
			all, e := ledgertest.Must(r.Events(t.Context(), new(view.Filter))), ledgertest.Must(r.EventOf(v.ID))
			if len(all) != 1 || e.ID != v.ID || e.Status != want {
				t.Errorf("want one event with the status %s: %+v", want, all)
			}
		}
	}
	expect(events.Breach)
	next.Advance(time.Hour)
	next.Withdraw(old.Net.VerdictEntry(v.Verdict))
	next.Finish()
	expect(events.Withdrawn)
}
