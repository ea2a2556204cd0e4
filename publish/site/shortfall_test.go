package site_test

import (
	"testing"
	"time"

	coverage "truceline/attribution/cover"
	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/internal/apitest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a page that shows a lower bound as an exact count, a cached page that outlives its reason, and a mark
// that is lost when the node forgets the dense fire that the nations have reported.
func TestCountsSayAtLeast(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	var unjudged events.Unjudged
	w.Config.Judging = func() events.Unjudged { return unjudged }
	w.Restart()
	w.Advance(treaty.DayOf(w.Now).Add(26 * time.Hour).Sub(w.Now))
	began, day := w.Now, treaty.DayOf(w.Now)
	judge := func(u events.Unjudged) {
		unjudged = u
		w.Publish()
	}

	judge(events.Unjudged{Since: began.Add(-time.Hour), Lagging: true})
	reads(t, w, "/", "not all evidence has been judged yet", "!at least 0")
	for range 3 {
		shell(w)
	}
	w.Finish()
	event := "/event/" + apitest.Get[view.EventList](t, w, "/v1/events", 200).Events[0].ID.String()
	says := func(why string) {
		t.Helper()
		for _, path := range []string{"/day/" + day.Date(), "/month/" + day.Date()[:7]} {
			reads(t, w, path, "· at least 3 rounds", "counted at least 3 rounds", "breach at least 3", "0 ≥3", why)
		}
		reads(t, w, event, "· at least 3 rounds", "counted at least 3 rounds", why)
		reads(t, w, "/report/"+day.Date()+"?format=markdown", "| 1 | at least 3 rounds |", why)
		reads(t, w, "/embed/chart?day="+day.Date(), "1 breach · at least 3 rounds", "≥3")
		for _, path := range []string{"/events", "/v1/events.atom", "/v1/events.csv"} {
			reads(t, w, path, "t least 3 rounds")
		}
	}
	says("not all evidence has been judged yet")

	judge(events.Unjudged{Since: w.Now.Add(10 * time.Minute)})
	for _, path := range []string{"/", "/month", event} {
		reads(t, w, path, "· 3 rounds", "!least 3", "!≥", "!too low")
	}
	reads(t, w, "/v1/events?from="+day.Date(), "!at_least")

	const piece = 4 // south of Orikhiv
	judge(events.Unjudged{Dense: events.DenseOn(w.Net.Accord, began, 15*time.Minute, []int{piece})})
	says("fire was too dense to judge")
	list := apitest.Get[view.EventList](t, w, "/v1/events?from="+day.Date(), 200)
	e, other := list.Events[0], list.Totals.Parties[0]
	if e.Size.AtLeast != "too_dense" || other.AtLeast != "too_dense" {
		t.Errorf("the event has %+v, and the other party %+v", e.Size, other)
	}
	for _, l := range messages.Languages() {
		in, _ := messages.In(l.Code)
		reads(t, w, event+"?lang="+l.Code, in.Text("size.atleast", messages.Args{"what": 3}), "!size.")
	}

	report := treaty.Coverage{Day: day, TooDense: true, Hours: make([]uint8, w.Net.Accord.CoveragePieces(day))}
	report.Hours[piece] = 1
	w.Advance(report.Due().Add(time.Minute).Sub(w.Now))
	for i, nation := range w.Net.Nations() {
		w.Submit(nation, report.Remark())
		if judge(events.Unjudged{}); i == 0 {
			reads(t, w, event, "!least 3")
		}
	}
	says("fire was too dense to judge")
	reads(t, w, "/day/"+day.Add(oneDay).Date(), "1 breach (at least 3 rounds).", "!too low")
}

// Would catch totals that hide a blind sector, or show it on another day, and a report that still claims full coverage.
func TestTotalsStateLostCoverage(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	var unjudged events.Unjudged
	w.Config.Judging = func() events.Unjudged { return unjudged }
	w.Restart()
	w.Advance(26 * time.Hour)
	w.Publish()
	reads(t, w, "/", "!lost coverage")

	day := treaty.DayOf(w.Now)
	unjudged.Blind = []coverage.BlindDay{{Day: day, Km: 15}}
	w.Publish()
	for _, path := range []string{"/", "/month", "/report/" + day.Date(), "/report/" + day.Date() + "?format=csv"} {
		reads(t, w, path, "15 km of the line lost coverage", "!No gaps")
	}
	if list := apitest.Get[view.EventList](t, w, "/v1/events?from="+day.Date(), 200); list.Totals.BlindKm != 15 {
		t.Errorf("the totals are %+v", list.Totals)
	}
	reads(t, w, "/day/"+day.Add(-oneDay).Date(), "!lost coverage")
}
