package page_test

import (
	"fmt"
	"html"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/words"
	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/node/observe/report"
	"truceline/node/observe/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// textOf returns the text of the first screen in a document, without the map and the line on verification.
func textOf(t *testing.T, document string) string {
	t.Helper()
	var text string
	for _, part := range []string{`front-lead">(.*?)<div id="front-proof`, `front-brief">(.*?)<div id="front-land`, `front-legend">(.*?)<p id="front-credit`} {
		m := regexp.MustCompile(`(?s)` + part).FindStringSubmatch(document)
		if m == nil {
			t.Fatalf("there is no %s in\n%s", part, document)
		}
		text += " " + regexp.MustCompile(`<[^>]+>`).ReplaceAllString(m[1], " ")
	}
	return strings.Join(strings.Fields(html.UnescapeString(text)), " ")
}

func pageText(w *observetest.World, path string) string {
	return textOf(w.T.(*testing.T), w.Request("GET", path).Body.String())
}

// orikhiv puts the line south of Orikhiv, with a strip on each side and names in Ukrainian.
func orikhiv(a *treaty.Accord) {
	treatytest.ConsultingNewest(a)
	a.Name, a.Policy.Rules, a.Lines[0].Vertices = "Steppe line exercise", 2, nil
	for _, p := range [][2]float64{
		{47.52, 35.3}, {47.51, 35.55}, {47.52, 35.68}, {47.48, 35.8}, {47.49, 35.9}, {47.53, 36.05}, {47.58, 36.25}, {47.62, 36.45},
	} {
		a.Lines[0].Vertices = append(a.Lines[0].Vertices, ledgertest.Place(p[0], p[1]))
	}
	a.Clauses[2].Classes = []treaty.EventClass{treaty.ClassUAV, treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassSmallArms}
	a.Triggers = []treaty.Trigger{{ID: "heavy", Clauses: []treaty.ClauseID{"1"}, Quarters: 41, WithinNs: int64(24 * time.Hour)}}
	strips(a)
	a.Zones[1].Band.ToMm, a.Zones[2].Band.ToMm = 10e6, 10e6
	a.Translations = []treaty.Translation{
		{Language: "uk", Of: "parties", ID: "A", Text: "Північна сторона"},
		{Language: "uk", Of: "parties", ID: "B", Text: "Південна сторона"},
	}
}

// busyDay returns a world with 14 days of breaches. On the last there are 120, a withdrawn one, harm and answers.
func busyDay(t *testing.T, nations int) *observetest.World {
	w := observetest.NewWith(t, treatytest.NewWith(nations, orikhiv))
	villages := []struct {
		party    treaty.Party
		lat, lon float64
	}{
		{"B", 47.445, 35.84},
		{"A", 47.53, 35.9},
		{"B", 47.445, 35.84},
		{"B", 47.43, 35.985},
		{"A", 47.55, 35.69},
		{"B", 47.48, 35.66},
		{"B", 47.445, 35.84},
		{"A", 47.53, 35.9},
		{"B", 47.43, 35.985},
		{"A", 47.575, 36.0},
	}
	breach := func(i int) treaty.Hash {
		v := villages[i%len(villages)]
		w.Class = []treaty.EventClass{
			treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassArtillery, treaty.ClassSmallArms, treaty.ClassUAV, treaty.ClassUAV, treaty.ClassUAV,
		}[i%7]
		w.Advance(5 * time.Minute)
		return w.Judge(treaty.Breach, v.party, ledgertest.Place(v.lat+float64(i%3)/500, v.lon), treaty.Hash{}).ID
	}
	for _, n := range []int{3, 2, 4, 1, 5, 3, 2, 6, 4, 8, 7, 9, 14} {
		for i := range n {
			breach(i)
		}
		w.Advance(treaty.DayOf(w.Now).Add(25 * time.Hour).Sub(w.Now))
		w.Finish()
	}
	covered := treaty.Coverage{Day: treaty.DayOf(w.Now).Add(-48 * time.Hour), Class: treaty.ClassArtillery}
	covered.Hours = slices.Repeat([]uint8{24}, w.Net.Accord.CoveragePieces(covered.Day))
	covered.Hours[6] = 5
	for _, k := range w.Net.Nations() {
		w.Submit(k, covered.Remark())
	}
	var incidents []treaty.Hash
	for i := range 121 {
		incidents = append(incidents, breach(i))
	}
	w.Finish()
	wrong := observetest.Get[view.Incident](t, w, "/v1/incidents/"+incidents[117].String(), 200).Verdicts[0]
	consultation := observetest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0]
	for i, k := range w.Net.Nations()[:w.Net.Q] {
		w.Submit(k, &treaty.Remark{About: wrong.ID, Text: "It was a quarry.", Withdraws: wrong.Verdict})
		w.Submit(k, &treaty.Remark{About: incidents[116], Text: "HARM killed=2 hurt=5 source=own-patrol"})
		w.Answer(k, treaty.Answer{
			Consultation: consultation.ID, Number: 1, Stance: map[bool]treaty.Stance{true: treaty.StanceReject, false: treaty.StanceAffirm}[i%6 == 1],
		})
	}
	w.Finish()
	return w
}

// Would catch a day that is not counted whole, a withdrawn breach that counts, numbers that do not add up, a script
// that says otherwise than the node in any language, and a first screen that is slow, too wide or not accessible.
func TestFirstScreen(t *testing.T) {
	nations := 7
	if os.Getenv("TRUCELINE_SHOTS") != "" {
		nations = 35
	}
	w := busyDay(t, nations)
	f, circles := observetest.Get[report.Front](t, w, "/v1/today", 200), 0
	for _, v := range f.Villages {
		circles += v.Count
	}
	if circles != 120 || f.Days[report.FrontDays-1] != [2]int{47, 73} {
		t.Errorf("the circles add up to %d, the last bar to %v", circles, f.Days[report.FrontDays-1])
	}
	for path, want := range map[string][]string{
		"/?lang=en": {
			"120 breaches today, the most in 14 days", "2 people are confirmed dead.", "around Robotyne, ", "The day before: 14.",
			"A Northern side 47 B Southern side 73", "Withdrawn, and not counted", fmt.Sprintf("%d of %d nations; 1 unsure", nations-1, nations),
			"Answers are due by", "artillery could have gone unheard on 10 km",
		},
		"/?lang=uk":                     {"120 порушень сьогодні", "Південна сторона 73", "Роботине, "},
		"/report/" + f.Day + "?lang=en": {"A Northern side 47 B Southern side 73"},
	} {
		for _, s := range want {
			if got := pageText(w, path); !strings.Contains(got, s) {
				t.Errorf("%s lacks %q: %s", path, s, got)
			}
		}
	}
	size := 0
	for _, path := range []string{"/", "/web/vendor/leaflet.css", "/web/page.css"} {
		size += w.Request("GET", path, func(r *http.Request) { r.Header.Set("Accept-Encoding", "gzip") }).Body.Len()
	}
	if t.Logf("the first screen takes %d bytes", size); size > 40_000 {
		t.Error("that is too much for two seconds at 30 kB/s")
	}

	p := openPage(t, w, "/")
	p.resize(1400, 1300)
	p.shows(">Live<", `class="leaflet-tile leaflet-tile-loaded`, `class="count side-1"`)
	p.checkAccessibility()
	if others := p.run(`performance.getEntries().map((e) => e.name).filter((n) => /^http/.test(n) && !n.startsWith(location.origin)).join()`); others != "" {
		t.Errorf("the page asks third parties: %s", others)
	}
	p.resize(390, 844)
	p.shows(">Live<")
	for _, l := range words.Languages() {
		got := p.run(`history.replaceState(null, "", "?lang=` + l.Code + `"); readWords().then(refreshNetwork).then(drawToday).then(() =>
			[document.querySelector(".total"), byId("front-brief")].map((e) => scrollY + e.getBoundingClientRect().bottom < innerHeight)
				.concat(document.documentElement.scrollWidth <= 390).join())`)
		if got != "true,true,true" {
			t.Errorf("%s: parties and deadline on a phone's first screen, and no wider than it: %s", l.Name, got)
		}
		if made, sent := textOf(t, p.run("document.documentElement.outerHTML")), pageText(w, "/?lang="+l.Code); made != sent {
			t.Errorf("%s: the script says\n%s\nthe node\n%s", l.Name, made, sent)
		}
	}
}

// Would catch a place that has different names in different outputs.
func TestPlaceHasOneName(t *testing.T) {
	w := observetest.NewWith(t, treatytest.NewWith(4, orikhiv))
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.48751, 35.95902), treaty.Hash{})
	w.Finish()
	v := observetest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[0]
	for language, want := range map[string]string{"en": "3 km south-west of Novopokrovka", "uk": "Новопокровка, 3 км на південний захід"} {
		for _, path := range []string{
			"/", "/v1/verdicts.csv", "/v1/verdicts.geojson", "/v1/verdicts.atom", "/verdict/" + v.ID.String(), "/report/" + v.Verdict.Time.Date(),
		} {
			if !strings.Contains(w.Request("GET", path+"?lang="+language).Body.String(), want) {
				t.Errorf("%s lacks %q", path, want)
			}
		}
	}
}

// Would catch a form that confirms an allegation against the wrong party, or hides that nothing was found.
func TestPageAnswersAnAllegation(t *testing.T) {
	w := observetest.NewWith(t, treatytest.NewWith(4, orikhiv))
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.445, 35.84), treaty.Hash{})
	w.Finish()
	p := openPage(t, w, "/")
	p.shows(">Live<")
	for _, c := range [][4]string{
		{"Robotyne", "01:05", "B", "Confirmed."},
		{"Работино", "", "A", "Not found."}, // the holder's own gun refutes nothing
		{"47.505,35.84", "01:05", "B", "fired within range"},
		{"Novoselivka, Polohy raion", "09:00", "B", "Compared with: Novoselivka (Polohivskyi"},
		{"47.445,35.84", "09:00", "B", "Not found."},
		{"Nowhere at all", "01:05", "B", "no settlement is named"},
	} {
		p.run(fmt.Sprintf(`{ const f = byId("match").elements; f.day.value = "1999-12-31"; f.place.value = %q; f.time.value = %q; f.party.value = %q;
			byId("match").requestSubmit(); }`, c[0], c[1], c[2]))
		p.shows(c[3])
	}
}

// Would catch a page that shows nothing where no script runs, an exercise that is not called one there, a network's
// name that becomes markup, and a link without a preview.
func TestPageWithoutScripts(t *testing.T) {
	w := observetest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) { a.Name = `Line <b>"1"` }))
	w.Night()
	for _, l := range words.Languages() {
		in, _ := words.In(l.Code)
		page := w.Request("GET", "/", func(r *http.Request) { r.Header.Set("Accept-Language", l.Code) }).Body.String()
		breach := observetest.Get[view.VerdictList](t, w, "/v1/verdicts?outcome=BREACH&party=A", 200).Verdicts[0]
		for _, want := range []string{
			`<html lang="` + l.Code + `">`, `class="exercise"><strong data-t="exercise">` + in.Text("exercise"), `<h1 id="name">Line &lt;b&gt;&#34;1&#34;</h1>`,
			`<li><a href="/verdict/` + breach.ID.String() + `?lang=` + l.Code + `">`, `<a href="/report/1999-12-31?lang=` + l.Code + `">`,
			`<meta property="og:title" content="` + in.Text("exercise") + `: Line &lt;b&gt;&#34;1&#34; - `, `<meta property="og:description" content="`,
		} {
			if !strings.Contains(page, want) {
				t.Errorf("%s: no %s in\n%s", l.Name, want, page)
			}
		}
	}
	breach := observetest.Get[view.VerdictList](t, w, "/v1/verdicts?outcome=BREACH&party=A", 200).Verdicts[0]
	for path, want := range map[string]string{
		"/verdict/" + breach.ID.String(): `found, each for itself, that Northern side broke clause 1.2 of the accord.">`, "/report/1999-12-31": `Northern side: 1, Southern side: 1">`,
	} {
		if b := w.Request("GET", path+"?lang=en").Body.String(); !strings.Contains(b, `<meta property="og:description" content="`) || !strings.Contains(b, want) {
			t.Errorf("%s has no preview that ends with %s:\n%.900s", path, want, b)
		}
	}
}
