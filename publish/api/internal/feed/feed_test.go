package feed_test

import (
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"net/http"
	"strings"
	"testing"

	"truceline/publish/api/internal/feed"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
)

// Would catch numbers that a German spreadsheet reads a thousand times too large, rows without the exercise mark, a
// list that ends after one page, and columns that shift.
func TestVerdictsCSV(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	for range severalChunks {
		w.Judge(treaty.NoBreach, "", ledgertest.Place(-48.1, -38.0000199), treaty.Hash{})
	}
	w.Finish()
	for lang, want := range map[string][]string{
		"en": {",", "-48.10000", "-38.00001", "EXERCISE: No breach", "98.7"},
		"de": {";", "-48,10000", "-38,00001", "ÜBUNG: Kein Verstoß", "98,7"},
	} {
		rec := w.Request("GET", "/v1/verdicts.csv?lang="+lang)
		body, marked := strings.CutPrefix(rec.Body.String(), "\ufeff")
		in := csv.NewReader(strings.NewReader(body))
		in.Comma = rune(want[0][0])
		rows, err := in.ReadAll()
		if err != nil || !marked || len(rows) != severalChunks+6 {
			t.Fatalf("%s: %d rows, %v", lang, len(rows), err)
		}
		if r := rows[1]; r[5] != want[1] || r[6] != want[2] || r[1] != want[3] || r[8] != want[4] || len(r[17]) != 64 {
			t.Errorf("%s: %q", lang, r)
		}
		for _, r := range rows {
			for _, cell := range r {
				if strings.ContainsAny(cell[:min(len(cell), 1)], "=+@") {
					t.Errorf("a spreadsheet computes %q", cell)
				}
			}
		}
	}
	for path, code := range map[string]int{
		"csv?party=A&limit=1": 200, "csv?partei=A": 400, "csv?lang=xx": 400,
		"geojson?outcome=x": 400, "atom?limit=501": 400,
	} {
		if rec := w.Request("GET", "/v1/verdicts."+path); rec.Code != code {
			t.Errorf("%s: %d, want %d", path, rec.Code, code)
		}
	}
}

// Would catch latitude and longitude that changed places, and a file that is not GeoJSON when it is empty or has two
// verdicts.
func TestVerdictsGeoJSON(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	for query, n := range map[string]int{"": 5, "?party=A": 1, "?clause=1.1": 0} {
		got := apitest.Get[struct {
			Type     string
			Features []struct {
				Type, ID string
				Geometry struct {
					Type        string
					Coordinates []json.Number
				}
				Properties map[string]any
			}
		}](t, w, "/v1/verdicts.geojson"+query, 200)
		if got.Type != "FeatureCollection" || got.Features == nil || len(got.Features) != n {
			t.Fatalf("%q: %d features", query, len(got.Features))
		}
		if n != 1 {
			continue
		}
		if f := got.Features[0]; f.Geometry.Coordinates[0] != "37.902" || f.Geometry.Coordinates[1] != "48.015" || f.Properties["party"] != "A" || f.Properties["verdict"] != f.ID || f.Properties["exercise"] != true {
			t.Errorf("%+v", f)
		}
	}
}

// Would catch a feed whose pages omit verdicts, two feeds or entries with one id, and a superseded verdict that is not
// marked as updated.
func TestVerdictsAtom(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	read := func(path string) (f feed.AtomFeed) {
		rec := w.Request("GET", path, func(r *http.Request) { r.Host = "node.example" })
		if err := xml.Unmarshal(rec.Body.Bytes(), &f); rec.Code != 200 || err != nil {
			t.Fatalf("%s: %d %v %s", path, rec.Code, err, rec.Body)
		}
		return f
	}
	all := read("/v1/verdicts.atom")
	seen := map[string]bool{all.ID: true, read("/v1/verdicts.atom?party=A").ID: true}
	next := "/v1/verdicts.atom?limit=2"
	for pages := 0; next != ""; pages++ {
		page := read(next)
		next = ""
		for _, l := range page.Links {
			if l.Rel == "next" {
				next = strings.TrimPrefix(l.Href, "http://node.example")
			}
		}
		for _, e := range page.Entries {
			seen[e.ID] = true
		}
		if pages > 3 {
			t.Fatal("pages do not end")
		}
	}
	if len(seen) != 7 {
		t.Errorf("%d different ids, want 2 feeds and 5 verdicts", len(seen))
	}
	first, last := all.Entries[4], all.Entries[1]
	if first.Updated != last.Published || first.Updated == first.Published ||
		!strings.Contains(first.Title, "superseded") || !strings.HasPrefix(first.Title, "EXERCISE: ") {
		t.Errorf("the superseded one: %+v", first)
	}
	if want := "http://node.example/verdict/"; !strings.HasPrefix(first.Links[0].Href, want) {
		t.Errorf("it leads to %s", first.Links[0].Href)
	}
}

// severalChunks is more verdicts than the server encodes at a time.
const severalChunks = 100
