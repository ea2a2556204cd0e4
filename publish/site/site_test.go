package site_test

import (
	"html"
	"image/png"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/internal/messages"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func TestSecondMonth(t *testing.T) {
	fullset.InCI(t)
	w := secondMonth(t, 4)
	t.Run("Totals", func(t *testing.T) { totalsAddUp(t, w) })
	t.Run("Lists", func(t *testing.T) { lists(t, w) })
	t.Run("Newsroom", func(t *testing.T) { newsroom(t, w) })
	t.Run("Links", func(t *testing.T) { crawl(t, w) })
}

// Would catch a barrage or a drone that counts twice, a withdrawn breach that counts, landings and crossings among the
// undecided, and zeros for the days before the founding.
func totalsAddUp(t *testing.T, w *apitest.World) {
	f := apitest.Get[report.PeriodSummary](t, w, "/v1/today", 200)
	var circles, kinds [2]int
	for _, v := range f.Villages {
		circles[v.Party] += v.Count
	}
	for _, k := range f.Kinds {
		kinds[0], kinds[1] = kinds[0]+k.Counts[0], kinds[1]+k.Counts[1]
	}
	if want := [2]int{44, 76}; circles != want || kinds != want || f.Days[13] != want || f.Undecided != 0 {
		t.Errorf("circles %v, kinds %v, bar %v, undecided %d", circles, kinds, f.Days[13], f.Undecided)
	}
	for _, path := range []string{"/", "/day/2026-12-18", "/report/2026-12-18"} {
		reads(t, w, path, "120 breaches today", "2 people are confirmed dead.", "Near Mala Tokmachka: 2 dead",
			"The previous day saw 14 breaches",
			"A Northern side 44 breaches", "B Southern side 76 breaches", "9 breaches is presumed",
			"Crossings from ground held by Southern side 3",
			"Withdrawn, and not counted", "artillery could have gone unheard on 10 km", "Mala Tokmachka (1)", "!Undecided")
	}
	reads(t, w, "/?lang=uk", "120 порушень сьогодні", "Південна сторона 76", "Роботине, ", "Переклад зробила мовна модель")
	reads(t, w, "/report/2026-12-18?format=markdown", "Presumed | Southern side (B) | 9 |", "No event was left")
	reads(t, w, "/month", "174 breaches found", "18 December 44 76 (9) 44 77 –", "16 December 4 5 4 5 88 %",
		"west 37 107 (9) 37 108 100 % east 30 0 30 0 75 % Whole line 67 107 (9) 67 108 88 %")
	reads(t, w, "/month/2026-11", "1 breach found", "11 November 0 0", "! 9 November", "!October")
	reads(t, w, "/day/2026-11-10", "!per day", "!previous day", "!the day before", "!November: 0", "!7 days")
	for _, path := range []string{"/day/2026-11-09", "/month/2026-10", "/month/2027-01", "/month/x", "/embed/x"} {
		if code := w.Request("GET", path).Code; code != http.StatusNotFound {
			t.Errorf("%s: %d", path, code)
		}
	}
}

// Would catch pages of a list that skip or repeat an item, and a list under a filter that means nothing.
func lists(t *testing.T, w *apitest.World) {
	older := regexp.MustCompile(`rel="next" href="([^"]+)"`)
	for first, want := range map[string]int{
		"events?status=breach&from=2026-12-18&party=": 121, // one of them is withdrawn
		"events?basis=presumed":                       9, "events?status=crossing&origin=B": 3,
		"verdicts?party=B&from=2026-12-18": 77, "verdicts?party=C": 0,
		"events?place=Мала+Токмачка": 1, "events?place=Nowhere": 0,
	} {
		rows := 0
		for next := []string{"", first}; next != nil; {
			document := reads(t, w, "/"+strings.TrimPrefix(html.UnescapeString(next[1]), "./"))
			rows, next = rows+strings.Count(document, `class="row"`), older.FindStringSubmatch(document)
		}
		if rows != want {
			t.Errorf("%s has %d rows, want %d", first, rows, want)
		}
	}
	reads(t, w, "/verdicts?party=C", "Choose one of the listed values.")
	reads(t, w, "/events?place=Nowhere", "No settlement has this name")
	reads(t, w, "/events?place=Novoselivka", "Several settlements", "Polohivskyi")
	reads(t, w, "/events?basis=presumed", "Presumed breach by Southern side", "crossed the line", "!probably")
}

// Would catch a citation without its checkpoint, a figure that cannot be framed, a page that can, and a slow page.
func newsroom(t *testing.T, w *apitest.World) {
	root := apitest.Get[view.Checkpoint](t, w, "/v1/checkpoint", 200).Root.String()
	reads(t, w, "/", "http://example.com/day/2026-12-18 Accord", root, "Data licence: CC BY 4.0",
		`<iframe src="http://example.com/embed/map?day=2026-12-18&lang=en"`)
	for path, framed := range map[string]bool{"/": false, "/embed/chart": true, "/embed/map?day=2026-12-18": true} {
		reads(t, w, path, "120 breaches", "EXERCISE", "CC BY 4.0")
		policy := w.Request("GET", path).Header().Get("Content-Security-Policy")
		if strings.Contains(policy, "frame-anc") == framed {
			t.Errorf("%s: %s", path, policy)
		}
	}
	address := regexp.MustCompile(`og:image" content="([^"]+)`).FindStringSubmatch(reads(t, w, "/month"))[1]
	if picture, err := png.DecodeConfig(w.Request("GET", html.UnescapeString(address)).Body); picture.Width != 1200 {
		t.Errorf("%s: %+v, %v", address, picture, err)
	}
	size := 0
	for _, path := range []string{"/", "/web/vendor/leaflet.css", "/web/page.css"} {
		size += w.Request("GET", path, func(r *http.Request) { r.Header.Set("Accept-Encoding", "gzip") }).Body.Len()
	}
	if size > 40_000 {
		t.Errorf("the first screen takes %d bytes: too many for two seconds at 30 kB/s", size)
	}
}

// crawl follows a few links of each form, below a prefix. Would catch a dead link, one that leaves the prefix, and a
// message that is missing or lacks an argument.
func crawl(t *testing.T, w *apitest.World) {
	var (
		links, base = regexp.MustCompile(` (?:href|src|action)="([^"]+)"`), regexp.MustCompile(`<base href="([^"]+)"`)
		values      = regexp.MustCompile(`[0-9a-f]{64}|\d[\d-]+|\?.*`)
		raw         = regexp.MustCompile(`\{\w+\}|>[a-z]+\.[\w.]+<|ZgotmplZ`)
	)
	site, visits := http.StripPrefix("/below", w.Server.Handler()), map[string]int{}
	queue := []*url.URL{{Scheme: "http", Host: "example.com", Path: "/below/"}}
	for i := 0; i < len(queue); i++ {
		answer := httptest.NewRecorder()
		site.ServeHTTP(answer, httptest.NewRequest("GET", queue[i].RequestURI(), nil))
		if answer.Code != http.StatusOK {
			t.Errorf("%s: %d %.200s", queue[i], answer.Code, answer.Body)
		}
		document := answer.Body.String()
		root := base.FindStringSubmatch(document)
		if root == nil {
			continue
		}
		if found := raw.FindString(document); found != "" {
			t.Errorf("%s shows %s", queue[i], found)
		}
		for _, m := range links.FindAllStringSubmatch(document, -1)[1:] {
			u := ledgertest.Must(ledgertest.Must(queue[i].Parse(root[1])).Parse(html.UnescapeString(m[1])))
			form := values.ReplaceAllString(u.RequestURI(), "")
			isNew := !slices.ContainsFunc(queue, func(known *url.URL) bool { return *known == *u })
			if isNew && u.Host == "example.com" && (visits[form] < 2 || i == 0 && strings.Contains(form, "/event")) {
				visits[form]++
				queue = append(queue, u)
			}
		}
	}
}

// An earlier accord's ledger grows for a month after the change, and a new member copies it bit by bit. Would catch a
// cache or an ETag that watches only the ledger of the accord in force.
func TestPagesFollowTheEarlierLedger(t *testing.T) {
	old := apitest.New(t)
	old.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	old.Finish()
	w := apitest.NewWith(t, treatytest.NextOf(old.Fixture, old.Now.Add(time.Hour), old.Net.Nations(), nil))
	w.Config.Before = func(read func(*view.Reader) error) error { return read(old.Server.Views) }
	w.Restart()
	w.Advance(old.Now.Add(2 * time.Hour).Sub(w.Now))
	w.Finish()
	reads(t, w, "/", "1 breach")
	reads(t, w, "/month", "1 breach")
	tag := w.Request(http.MethodGet, "/v1/events").Header().Get("ETag")

	old.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	old.Finish()
	reads(t, w, "/", "2 breaches")
	reads(t, w, "/month", "2 breaches")
	cached := func(r *http.Request) { r.Header.Set("If-None-Match", tag) }
	if code := w.Request(http.MethodGet, "/v1/events", cached).Code; code != http.StatusOK {
		t.Errorf("the list of events with the old ETag %s: status %d", tag, code)
	}
}

// Would catch a month that forgets the earlier accord, and an earlier accord's page whose links lead to the wrong log.
func TestChangeOfAccord(t *testing.T) {
	old := apitest.New(t)
	old.Advance(2 * oneDay)
	old.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	id := old.Publish().ID.String()
	w := apitest.NewWith(t, treatytest.NextOf(old.Fixture, old.Now.Add(oneDay), old.Net.Nations(), nil))
	w.Config.Before = func(read func(*view.Reader) error) error { return read(old.Server.Views) }
	old.Config.Later = func() []*index.Index { return []*index.Index{w.Server.Index} }
	w.Restart()
	old.Restart()
	w.Advance(3*oneDay + time.Hour)
	w.Night()
	reads(t, w, "/month", "3 breaches found", "2 January 1 0", "The record begins on 2 January")
	below := "accords/" + old.Net.Digest.String() + "/"
	mux := http.NewServeMux()
	mux.Handle("/", w.Server.Handler())
	mux.Handle("/"+below, http.StripPrefix("/accords/"+old.Net.Digest.String(), old.Server.Handler()))
	mux.HandleFunc("/verdict/", func(rw http.ResponseWriter, r *http.Request) { // as accordmux falls back
		rw.Header().Set("Content-Location", "/"+below+r.URL.Path[1:])
		old.Server.Handler().ServeHTTP(rw, r)
	})
	for path, want := range map[string]string{
		"/event/" + id: below + "event/" + id, "/verdict/" + id: `<base href="./../` + below, "/id/" + id: "verdict/" + id,
		"/day/2000-01-02": below, "/" + below + "day/2000-01-02": "1 breach today",
		"/" + below: "A later accord replaces this one",
	} {
		answer := httptest.NewRecorder()
		mux.ServeHTTP(answer, httptest.NewRequest("GET", path, nil))
		if !strings.Contains(answer.Body.String()+answer.Header().Get("Location"), want) {
			t.Errorf("%s: %d, without %s", path, answer.Code, want)
		}
	}
}

// Both accords judge an act near the change. Would catch a redirect to an id that the earlier accord does not know.
func TestEventThatTwoAccordsJudged(t *testing.T) {
	old := apitest.New(t)
	old.Advance(2 * oneDay)
	w := apitest.NewWith(t, treatytest.NextOf(old.Fixture, old.Now.Add(time.Hour), old.Net.Nations(), nil))
	w.Config.Before = func(read func(*view.Reader) error) error { return read(old.Server.Views) }
	w.Restart()
	var ids []string
	for _, accord := range []*apitest.World{old, w} {
		accord.Advance(w.Net.Accord.Founded.Sub(accord.Now) - 10*time.Second)
		accord.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
		ids = append(ids, accord.Publish().ID.String())
	}
	if to := w.Request(http.MethodGet, "/event/"+ids[1]).Header().Get("Location"); !strings.Contains(to, "event/"+ids[0]) {
		t.Errorf("the later verdict's event is at %q, and the earlier verdict is %s", to, ids[0])
	}
	// The gun goes on firing, of which the earlier accord's site knows nothing.
	w.Advance(time.Minute)
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	later := w.Publish().ID.String()
	page := w.Request(http.MethodGet, "/event/"+later).Body.String()
	if !strings.Contains(page, "verdict/"+ids[0]) || !strings.Contains(page, "verdict/"+later) {
		t.Errorf("the event's page lacks the rounds of one accord: %.300s", page)
	}
}

// Would catch a count that claims to cover a breach whose checkpoint is certified, but lacks its cosignatures.
func TestCountEndsWithTheCosignatures(t *testing.T) {
	w := apitest.New(t)
	w.Advance(2*oneDay + time.Hour)
	w.Finish()
	want := w.Server.Index.Log().FinalLedgerTime()
	for range 2 {
		w.Advance(10 * time.Minute)
		w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
		w.Certify()
		if got := apitest.Get[report.PeriodSummary](t, w, "/v1/today", http.StatusOK).Until; got != want {
			t.Errorf("the count is until %s, want %s", got, want)
		}
	}
}

// A node that is late for a change of accord still serves the old site. Would catch a count that claims to cover the
// successor's time.
func TestCountEndsWithTheAccord(t *testing.T) {
	w := apitest.New(t)
	w.Advance(2*oneDay + time.Hour)
	ends := w.Now.Add(time.Hour)
	for _, k := range w.Net.Nations() {
		w.Submit(k, &treaty.Support{Accord: treaty.Hash{1}, From: ends})
	}
	for _, step := range []time.Duration{time.Minute, 2 * time.Hour} {
		w.Advance(step)
		w.Finish()
		want := min(w.Server.Index.Log().FinalLedgerTime(), ends)
		if got := apitest.Get[report.PeriodSummary](t, w, "/v1/today", http.StatusOK).Until; got != want {
			t.Errorf("the count is until %s, want %s", got, want)
		}
	}
}

// Would catch a page that fails or gives no warning while there is no ledger time.
func TestBeforeFinal(t *testing.T) {
	w := apitest.New(t)
	w.Now, w.Problem = 0, "no quorum is connected"
	for _, path := range []string{"/", "/month", "/events", "/verdicts", "/verify"} {
		reads(t, w, path, "the latest events may be missing. No quorum is connected.", "!0 breaches")
	}
	reads(t, w, "/governments", "Ledger time none yet", "Nation DNK (missing)")
}

// Would catch a place that has different names in different outputs.
func TestPlaceHasOneName(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.48751, 35.95902), treaty.Hash{})
	v := w.Publish()
	for _, path := range []string{
		"/", "/v1/verdicts.csv", "/v1/verdicts.geojson", "/v1/verdicts.atom", "/verdict/" + v.ID.String(),
		"/event/" + v.ID.String(), "/report/" + v.Verdict.Time.Date(),
	} {
		reads(t, w, path+"?lang=en", "3 km south-west of Novopokrovka")
		reads(t, w, path+"?lang=uk", "Новопокровка", "3 км на південний захід")
	}
}

// Would catch a form that confirms an allegation against the wrong party, or hides that nothing was found.
func TestAllegation(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.445, 35.84), treaty.Hash{})
	w.Finish()
	for _, c := range [][4]string{
		{"Robotyne", "01:05", "B", "No hit was found there. The Southern side fired from near there."},
		{"Работино", "", "A", "Not found."}, // the holder's own gun refutes nothing
		{"47.505,35.84", "01:00", "B", "Not found."},
		{"Novoselivka, Polohy raion", "09:00", "B", "Compared with: Novoselivka (Polohivskyi"},
		{"47.445,35.84", "09:00", "B", "outside the record"},
		{"Nowhere at all", "01:05", "B", "No settlement has this name"},
	} {
		form := url.Values{"day": {"1999-12-31"}, "place": {c[0]}, "time": {c[1]}, "party": {c[2]}, "kind": {""}}
		reads(t, w, "/allegation?"+form.Encode(), c[3])
	}
	w.Watch(until(w, 1, 22, 30))
	shelling(w)
	w.Watch(3 * time.Hour)
	w.Publish()
	const hit = "/allegation?place=Mala+Tokmachka&kind=artillery&day=2000-01-0"
	reads(t, w, hit+"1&party=B", "Probable:", "Artillery by Southern side · 3 rounds", "probably landed", "!Confirmed")
	reads(t, w, hit+"1&party=A", "points to the other party, the Southern side", "3 rounds")
	reads(t, w, hit+"2&party=B", "Not found", "If yours was a local time", "3 rounds")
}

// Would catch a page that ignores the browser's language, and a link preview that hides an exercise.
func TestLanguages(t *testing.T) {
	w := apitest.New(t)
	w.Night()
	for _, l := range messages.Languages() {
		in, _ := messages.In(l.Code)
		document := w.Request("GET", "/", func(r *http.Request) { r.Header.Set("Accept-Language", l.Code) }).Body.String()
		for _, want := range []string{
			`<html lang="` + l.Code, `"og:title" content="` + in.Text("exercise"), `"og:description" content="Northern side`,
		} {
			if !strings.Contains(document, want) {
				t.Errorf("%s: no %s", l.Name, want)
			}
		}
	}
}
