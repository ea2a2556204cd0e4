package site_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// invadable returns the line south of Orikhiv at 04:00, under an accord that forbids attacks on the ground.
func invadable(t *testing.T, publicLog bool) *apitest.World {
	w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		orikhiv(a)
		ledgertest.ForbidAttacks(a)
		if publicLog {
			a.Policy.Publish = treaty.PublishFindings
		}
	}))
	w.Advance(treaty.DayOf(w.Now).Add(28 * time.Hour).Sub(w.Now))
	return w
}

var (
	crossing = ledgertest.Place(47.485, 35.85)
	column   = treaty.Incursion{CameFrom: "B", Vehicles: 20, Armoured: 16, DepthM: 1500, Major: true}
	// village is 4.5 km by 2.8 km, and its outline runs clockwise.
	village = []treaty.Position{
		ledgertest.Place(47.49, 35.82), ledgertest.Place(47.515, 35.82), ledgertest.Place(47.515, 35.88),
		ledgertest.Place(47.49, 35.88), ledgertest.Place(47.49, 35.82),
	}
)

const (
	columnStory = "About 20 vehicles, 16 of them armoured, crossed from the Southern side’s ground and went at least " +
		"1.5 km beyond the line."
	occupied = "12.6 km² occupied by Southern side"
)

// occupy has an inquiry into an area find that the Southern side holds the village.
func occupy(w *apitest.World) view.Verdict {
	w.Seal()
	request := w.AreaRequest()
	request.Area.Centre = ledgertest.Place(47.5, 35.85)
	w.Occupy(w.OpenInquiry(request), "B", village)
	return w.Publish()
}

func symbols(t *testing.T, document string, arrows, rings int) {
	t.Helper()
	const widths = 2
	a, r := strings.Count(document, `<path class="incursion"`), strings.Count(document, `<path class="occupied"`)
	if a != widths*arrows || r != widths*rings {
		t.Errorf("the map has %d arrows and %d outlines, want %d and %d", a/widths, r/widths, arrows, rings)
	}
}

// Would catch an incursion that is hidden behind deadly fire, counted once for each count, or blamed on a party, and a
// defender who stays accused or is cleared without a reason.
func TestIncursionLeadsTheDay(t *testing.T) {
	t.Parallel()
	for _, publicLog := range []bool{false, true} {
		w := invadable(t, publicLog)
		day, barrage := w.Now.Date(), fire(w, 0)
		for _, nation := range w.Net.Nations() {
			w.Submit(nation, &treaty.Remark{About: barrage, Text: "HARM killed=2 source=own-patrol"})
		}
		gun := ledgertest.Place(47.58, 35.85)
		defence, _ := w.TallyVerdict(w.Judge(treaty.Breach, "A", gun, treaty.Hash{}).ID)
		incident := w.Cross(crossing, treaty.Incursion{CameFrom: "B", Vehicles: 4, DepthM: 250}, column)
		counted, _ := w.TallyVerdict(incident)
		w.Judge(treaty.Inconclusive, "", crossing, incident)
		w.Publish()

		home := reads(t, w, "/", columnStory, "nobody is accused", "Unattributed incursion 1",
			"black if no party is named", "2 people are confirmed dead", "No accusation: contested ground",
			"!4 vehicles", "!cause not established")
		if !strings.Contains(home, "<h1>Major incursion · about 20 vehicles</h1>") {
			t.Error("the incursion is not the headline")
		}
		symbols(t, home, 1, 0)
		for _, path := range []string{
			"/month", "/events?status=incursion&origin=B", "/event/" + counted.String(), "/verdict/" + counted.String(),
			"/report/" + day + "?format=markdown", "/report/" + day + "?format=csv",
			"/v1/events.atom", "/v1/events.csv",
		} {
			reads(t, w, path, columnStory, "!Possible", "!incursion by")
		}
		for _, l := range messages.Languages() {
			reads(t, w, "/?lang="+l.Code, "!attack.", "!role.", "!contested.why", "!contested.title", "!corrected.", "!{")
		}
		reads(t, w, "/v1/events.csv", ",incursion,20,16,0,1500,true,,")
		reads(t, w, "/v1/barrages", "!"+counted.String())
		reads(t, w, "/verdict/"+defence.String(), "The accusation does not stand", "!more evidence")
		reads(t, w, "/event/"+defence.String(), "The accusation does not stand", "!by Northern side")
		reads(t, w, "/v1/match?party=B&place=47.58,35.85&kind=artillery&time="+day, "seen but undecided")
		inquiry := apitest.Get[view.InquiryList](t, w, "/v1/inquiries", 200).Inquiries[0]
		reads(t, w, "/inquiry/"+inquiry.ID.String(), "Opened automatically")
		front := apitest.Get[report.PeriodSummary](t, w, "/v1/today", 200)
		if n := front.Totals; n.Incursions != 1 || n.Undecided != 1 || n.Parties[0].Breaches() != 0 {
			t.Errorf("totals: %+v", n)
		}

		w.Advance(oneDay)
		w.Publish()
		symbols(t, reads(t, w, "/", columnStory), 1, 0)
		w.Withdraw(w.Net.VerdictEntry(ledgertest.Must(w.Server.Views.Verdict(counted)).Verdict))
		w.Publish()
		symbols(t, reads(t, w, "/day/"+day, "Withdrawn: Incursion", "!20 vehicles"), 0, 0)
	}
}

// Would catch a stray patrol that makes the headline, or stays on the map for a week, and tanks that do not.
func TestSmallIncursionsAreListed(t *testing.T) {
	t.Parallel()
	w := invadable(t, false)
	for i := range 5 {
		w.Cross(ledgertest.Place(47.515, 35.3+0.05*float64(i)), treaty.Incursion{CameFrom: "A", People: 3})
	}
	w.Publish()
	home := reads(t, w, "/", "About 3 people entered the buffer zone", "Further incursions and occupations: 2")
	if symbols(t, home, 5, 0); !strings.Contains(home, "<h1>No breach found") {
		t.Error("a patrol is the headline")
	}
	w.Advance(oneDay)
	w.Publish()
	symbols(t, reads(t, w, "/"), 0, 0)
	w.Cross(crossing, treaty.Incursion{CameFrom: "B", Vehicles: 8, Armoured: 8})
	w.Publish()
	if !strings.Contains(reads(t, w, "/"), "<h1>Incursion · about 8 vehicles") {
		t.Error("the tanks are not the headline")
	}
}

// Would catch occupied ground that leaves the map with its day or its accord, or that stays after its end.
func TestOccupationLasts(t *testing.T) {
	t.Parallel()
	w := invadable(t, false)
	fire(w, 1)
	w.Advance(time.Hour)
	v := occupy(w)
	first := "/day/" + v.Verdict.Time.Date()
	symbols(t, reads(t, w, first, occupied, "1 occupation Occupations", "1 round Mortars", "Occupied ground"), 0, 1)
	reads(t, w, "/embed/chart?day="+v.Verdict.Time.Date(), "1 round, 1 other act 1 ") // the bar omits the occupation
	reads(t, w, "/v1/verdicts.geojson", `"Polygon","coordinates":[[[35.82,47.49],[35.88,47.49]`, `"act":"occupation"`)
	reads(t, w, "/inquiry/"+v.Verdict.Inquiry.String(), "12.6 km² occupied")
	reads(t, w, "/v1/match?party=B&place=47.5,35.85&kind=artillery&time="+v.Verdict.Time.Date(), "not found")
	c := apitest.Get[view.ConsultationList](t, w, "/v1/consultations?party=B", 200).Consultations[0]
	reads(t, w, "/consultation/"+c.ID.String(), occupied, "period was by the Northern side")

	w.Advance(12 * oneDay) // with the hearing and the next accord, more than the days of the chart
	w.Publish()
	next := apitest.NewWith(t, treatytest.NextOf(w.Fixture, w.Now.Add(time.Minute), w.Net.Nations(), nil))
	w.Config.Later = func() []*index.Index { return []*index.Index{next.Server.Index} }
	next.Config.Before = func(read func(*view.Reader) error) error { return read(w.Server.Views) }
	w.Restart()
	next.Restart()
	next.Advance(w.Now.Add(2 * oneDay).Sub(next.Now))
	next.Publish()
	symbols(t, reads(t, next, "/", occupied), 0, 1)

	d := next.OpenInquiry(&treaty.InquiryRequest{Verdict: w.Net.VerdictEntry(v.Verdict), Question: "Have they left?"})
	d.EndedAt = next.Now
	next.Occupy(d, "B", village)
	next.Publish()
	symbols(t, reads(t, next, "/", "!km²"), 0, 0)
	symbols(t, reads(t, next, "/day/"+d.EndedAt.Date(), occupied+" (ended)"), 0, 1)
	symbols(t, reads(t, w, first, "It ended on"), 0, 1)
}

// Would catch a shelled sensor that counts as a round, or that disappears in the barrage that hit it.
func TestInterferenceIsNoRound(t *testing.T) {
	t.Parallel()
	w := invadable(t, false)
	for range 3 {
		w.Judge(treaty.Breach, "B", ledgertest.Place(47.445, 35.84), treaty.Hash{})
	}
	round := w.Publish().Verdict
	d := w.OpenInquiry(&treaty.InquiryRequest{Verdict: w.Net.VerdictEntry(round), Question: "Who shelled the radar?"})
	w.FindBreach(d, "B", "interference")
	w.Publish()
	list := apitest.Get[view.EventList](t, w, "/v1/events?from="+round.Time.Date(), 200)
	named := func(e view.Event) bool {
		return strings.HasSuffix(e.Title, "Interference with sensors by Southern side")
	}
	if size := list.Totals.Parties[1].Size; !slices.ContainsFunc(list.Events, named) ||
		size != (events.Size{Rounds: 2, Other: 1}) {
		t.Errorf("%d events of size %+v", len(list.Events), size)
	}
}

// Would catch an interactive map that loses the attacks of the node's map, or an arrow that points the wrong way.
func attacksOnTheMap(t *testing.T, c console) {
	w := invadable(t, false)
	w.Cross(crossing, column)
	occupy(w)
	c.open(serve(t, w) + "/?lang=en")
	c.wait(`document.querySelector(".over .occupied.side-1")`)
	c.expect(`document.querySelector(".over .incursion").getCTM().b < -0.9`, true) // northwards
}

func successorInLaterMonth(t *testing.T, old *apitest.World) *apitest.World {
	old.Advance(40 * oneDay)
	old.Publish()
	next := apitest.NewWith(t, treatytest.NextOf(old.Fixture, old.Now.Add(time.Minute), old.Net.Nations(), nil))
	next.Config.Before = func(read func(*view.Reader) error) error { return read(old.Server.Views) }
	next.Restart()
	next.Advance(old.Now.Add(oneDay).Sub(next.Now))
	next.Seal()
	return next
}

// An inquiry can find a breach on a day before its accord began. Would catch pages of that day and its month that come
// from the earlier accord, whose ledger lacks the breach.
func TestLaterAccordFindsBreachOnEarlierDay(t *testing.T) {
	t.Parallel()
	old := invadable(t, false)
	fire(old, 1)
	day := old.Now
	next := successorInLaterMonth(t, old)
	request := next.AreaRequest()
	request.Area.Centre, request.From, request.Until = village[0], day, day
	next.Occupy(next.OpenInquiry(request), "B", village)
	next.Publish()

	for _, path := range []string{"/day/" + day.Date(), "/month/" + day.Date()[:7], "/report/" + day.Date()} {
		reads(t, next, path, "1 occupation Occupations", "1 round Mortars")
	}
	if to := next.Request(http.MethodGet, "/day/"+day.Add(oneDay).Date()).Header().Get("Location"); to == "" {
		t.Error("the next day is not left to the earlier accord")
	}
}

// An inquiry into an area can decide an act that the earlier accord left undecided. The number of acts stays the same.
// Would catch pages that still come from the earlier accord, and show no breach.
func TestLaterAccordDecidesActOnEarlierDay(t *testing.T) {
	t.Parallel()
	old := invadable(t, false)
	attest(old, time.Minute, treaty.Assessment{Class: treaty.ClassMortar, Position: village[0]})
	act := old.Publish().Verdict
	next := successorInLaterMonth(t, old)
	request := next.AreaRequest()
	request.Area.Centre, request.From, request.Until = act.Position, act.Time, act.Time
	d := next.OpenInquiry(request)
	d.Class = act.Class
	next.FindBreach(d, "B", "1")
	next.Publish()

	date := act.Time.Date()
	for _, path := range []string{"/day/" + date, "/month/" + date[:7], "/report/" + date} {
		reads(t, next, path, "1 round Mortars")
	}
}

// Would catch a front page that leads with the consultation about the party that fired back, or hides who began.
func TestFrontPageSaysWhoBegan(t *testing.T) {
	t.Parallel()
	w := invadable(t, false)
	for _, party := range []treaty.Party{"B", "A"} {
		w.Seal()
		request := w.AreaRequest()
		request.Area.Centre, request.From, request.Until = village[0], w.Now, w.Now
		w.Occupy(w.OpenInquiry(request), party, village)
	}
	w.Advance(treaty.DayOf(w.Now).Add(25 * time.Hour).Sub(w.Now))
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.1, 35.85), treaty.Hash{})
	w.Advance(10 * time.Minute)
	w.Judge(treaty.Breach, "A", ledgertest.Place(47.9, 35.85), treaty.Hash{})
	w.Publish()
	reads(t, w, "/", "The earliest breach found in this period was by the Southern side")
	if b := apitest.Get[report.PeriodSummary](t, w, "/v1/today", 200).Ballots; len(b) != 2 || b[0].Party != "B" {
		t.Errorf("the consultation about B is not the first of two: %+v", b)
	}
}

// Would catch a breach that reads as set aside anywhere after its incursion was withdrawn, days later.
func TestRestoredBreachStands(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		orikhiv(a)
		ledgertest.ForbidAttacks(a)
		a.Policy.Rules = 6
	}))
	w.Advance(treaty.DayOf(w.Now).Add(28 * time.Hour).Sub(w.Now))
	day := "/day/" + w.Now.Date()
	breach, _ := w.TallyVerdict(w.Judge(treaty.Breach, "A", ledgertest.Place(47.58, 35.85), treaty.Hash{}).ID)
	counted, _ := w.TallyVerdict(w.Cross(crossing, column))
	w.Advance(3 * oneDay)
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.1, 35.85), treaty.Hash{})
	w.Publish()
	reads(t, w, day, "has been set aside", "!by Northern side")

	w.Withdraw(w.Net.VerdictEntry(ledgertest.Must(w.Server.Views.Verdict(counted)).Verdict))
	restored := w.Publish()
	for _, path := range []string{day, "/month", "/event/" + breach.String(), "/v1/events.atom?limit=1"} {
		reads(t, w, path, "Northern side", "!set aside", "!No accusation", "!does not stand")
	}
	reads(t, w, "/v1/events.atom?limit=1", "by Northern side")
	reads(t, w, "/verdict/"+breach.String(), restored.ID.Short(), "!does not stand", "!<s>")
	if v := ledgertest.Must(w.Server.Views.Verdict(breach)); !v.StandingChange().Stands() || v.Contested {
		t.Errorf("the breach is %s, contested: %t", v.StandingChange(), v.Contested)
	}
	if open := apitest.Get[view.InquiryList](t, w, "/v1/inquiries?state=OPEN", 200).Inquiries; len(open) > 0 {
		t.Error("the inquiry outlasts its incursion")
	}
}
