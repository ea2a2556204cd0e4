package edge

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// Would catch a line that follows the wrong path around the polygon, gives the land to the wrong side, or hides an
// enclave.
func TestBetween(t *testing.T) {
	for _, file := range []string{
		`{"type":"Feature","geometry":{"type":"MultiPolygon","coordinates":[
			[[[20,1.1],[20.1,1.1],[20.1,1.2],[20,1.1]]],
			[[[20,0],[22,0],[22,1],[21,1],[21,1],[20,1],[20,0]]]]}}`,
		`<kml><Polygon><outerBoundaryIs><LinearRing><coordinates>20,0,5 20, 1 21,1 22,1 22,0 20,0</coordinates></LinearRing>
			</outerBoundaryIs></Polygon><Polygon><outerBoundaryIs><LinearRing><coordinates>20,1.1 20.1,1.1 20.1,1.2
			</coordinates></LinearRing></outerBoundaryIs></Polygon></kml>`,
	} {
		rings, err := heldRings(file)
		if err != nil {
			t.Fatal(err)
		}
		west, east := Point{19.99, 1}, Point{22, 1.01}
		l, err := Between(rings, west, east, nil)
		if err != nil || !slices.Equal(l.Points, []Point{{20, 1}, {21, 1}, {22, 1}}) || l.HeldLeft ||
			len(l.LeftOut) != 1 || math.Abs(l.LeftOut[0].Km2-61.8) > 0.2 {
			t.Errorf("the short way: %+v, %v", l, err)
		}
		if l, err = Between(rings, west, east, &Point{21, -0.1}); err != nil || len(l.Points) != 4 || !l.HeldLeft {
			t.Errorf("the long way: %+v, %v", l, err)
		}
		if _, err = Between(rings, Point{1, 20}, Point{1, 22}, nil); err == nil {
			t.Error("ends with latitude and longitude exchanged are taken")
		}
	}
}

func heldRings(file string, patterns ...string) ([]Ring, error) {
	m, err := Read([]byte(file))
	if err != nil {
		return nil, err
	}
	held, _, err := m.Select(patterns)
	if err != nil {
		return nil, err
	}
	return Merge(held)
}

func collection(features ...string) string {
	return `{"features":[` + strings.Join(features, ",") + `]}`
}

func rectangle(properties string, west, south, east, north float64) string {
	ring, _ := json.Marshal([]Point{{west, south}, {east, south}, {east, north}, {west, north}})
	return fmt.Sprintf(`{"properties":{%s},"geometry":{"type":"Polygon","coordinates":[%s]}}`, properties, ring)
}

// Would catch a line along the other party's polygon, which swaps the sides, and one that stops at a polygon's end.
func TestKindsAndPieces(t *testing.T) {
	t.Parallel()
	two := func(south, north string) string {
		return collection(rectangle(south, 20, 0, 21, 0.99), rectangle(north, 20, 1, 21, 2))
	}
	key := func(k string) string { return `"name":"Назва /// Name\u00a0/// geoJSON.` + k + `\n"` }
	folder := func(name, ring string) string {
		return "<Folder><name>" + name + "</name><Placemark><MultiGeometry><Polygon><outerBoundaryIs><LinearRing>" +
			"<coordinates>" + ring + "</coordinates></LinearRing></outerBoundaryIs></Polygon></MultiGeometry>" +
			"</Placemark></Folder>"
	}
	kml := `<?xml version="1.0" encoding="windows-1251"?><kml>` + folder("Юг", "20,0 21,0 21,.99 20,.99") +
		folder("Север", "20,1 21,1 21,2 20,2") + "</kml>"
	for i, c := range []struct{ file, held, refusal string }{
		{two(`"name":"Held"`, `"name":"Not held"`), "", "--held"},
		{two(`"name":"Held"`, `"name":"Not held"`), "held", ""},
		{two(`"name":"Held"`, `"name":"Not held"`), "held lost", "matches no polygon"},
		{two(`"owner":1`, `"owner":2`), "", "--held"},
		{two(`"fill":"#a00"`, `"fill":{}`), "fill=#a*", ""},
		{kml, "", "--held"},
		{kml, "Юг", ""},
		{`{"id":1,"map":` + collection(rectangle(key("status.dismissed"), 20, 1, 21, 2),
			rectangle(key("status.occupied"), 20, 0, 20.6, 0.99),
			rectangle(key("territories.ordlo"), 20.5, 0.5, 21, 0.99)) + `}`, "", ""},
		{collection(rectangle(`"id":1`, 20, 0, 20.7, 1), rectangle(`"id":2`, 20.7002, 0.1, 21, 1)), "", ""},
		{collection(rectangle("", 20, 0, 20.7, 1), rectangle("", 20.71, 0, 21, 1)), "", "separate areas"},
	} {
		var l *Line
		rings, err := heldRings(c.file, strings.Fields(c.held)...)
		if err == nil {
			l, err = Between(rings, Point{20, 1}, Point{21, 1}, nil)
		}
		right := err == nil && !l.HeldLeft && math.Abs(l.Km-111.2) < 0.1 && len(l.LeftOut) == 0
		if c.refusal == "" && !right || !strings.Contains(fmt.Sprint(err), c.refusal) {
			t.Errorf("map %d: %+v, %v", i, l, err)
		}
	}
}

// Would catch a union that gains or loses land where polygons cross themselves, overlap or nearly share edges.
func TestMergeKeepsTheLand(t *testing.T) {
	t.Parallel()
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		jitter := []float64{0, 3e-7, 1e-4, 1}[seed%4]
		coordinate := func() float64 { return 40 + float64(r.IntN(4)) + jitter*r.Float64() }
		var m Map
		for range 4 {
			ring := make([]Point, 5)
			for i := range ring {
				ring[i] = Point{coordinate(), coordinate()}
			}
			if err := m.add([][]Point{ring}, nil); err != nil {
				t.Fatal(err)
			}
		}
		rings, err := Merge(m.Polygons)
		var union Polygon
		for _, ring := range rings {
			union.Rings = append(union.Rings, ring.Points)
		}
		wrong := 0
		for range 300 {
			p := Point{40 + 4*r.Float64(), 40 + 4*r.Float64()}
			if Contains([]Polygon{union}, p) != Contains(m.Polygons, p) {
				wrong++
			}
		}
		if err != nil || wrong > 1 { // one test point may fall in a gap that Merge has closed
			t.Errorf("seed %d: %d points differ, %v", seed, wrong, err)
		}
	}
}

func TestLoopIsCutOut(t *testing.T) {
	line, loops := withoutLoops([]Point{{0, 0}, {3, 0}, {2, 1}, {2, -1}, {5, -1}})
	if !slices.Equal(line, []Point{{0, 0}, {2, -1}, {5, -1}}) || len(loops) != 1 {
		t.Errorf("%v without %v", line, loops)
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(`{"type":"Polygon","coordinates":[[[0,0],[1,0],[1,1]]]}`))
	f.Fuzz(func(_ *testing.T, b []byte) {
		if rings, err := heldRings(string(b), "*"); err == nil {
			_, _ = Between(rings, Point{0, 0}, Point{1, 1}, nil)
		}
	})
}

// Would catch a missing coordinate that is read as 0, and a map inside a JSON wrapper that is read as empty.
func TestReadGeoJSON(t *testing.T) {
	polygon := func(corner string) string {
		return `{"type":"Polygon","coordinates":[[[10,50],` + corner + `,[11,49],[10,50]]]}`
	}
	good := polygon("[11,50]")
	for text, want := range map[string]string{
		polygon("[11,null]"): "is null", polygon("null"): "is null", polygon("[11]"): "not a place",
		polygon("[11,50,null]"): "", `{"value":` + good + `}`: "", `{"ok":1,"data":[{"map":` + good + `}]}`: "",
		`{"old":` + good + `,"new":` + good + `}`: `"new" and "old"`, `{"rings":[]}`: "not GeoJSON",
	} {
		m, err := Read([]byte(text))
		if want == "" && (err != nil || m.Polygons[0].Rings[0][1] != Point{11, 50}) ||
			want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}
