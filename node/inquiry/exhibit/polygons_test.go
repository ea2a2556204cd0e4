package exhibit

import (
	"fmt"
	"math"
	"strings"
	"testing"
)

// circleText returns n points of a circle at 48° north, where a degree is 111.19 km high and 74.625 km wide.
func circleText(radiusKm float64, n int, format, separator string) string {
	var points []string
	for i := range n {
		sin, cos := math.Sincos(2 * math.Pi * float64(i) / float64(n))
		points = append(points, fmt.Sprintf(format, 37+radiusKm*cos/74.625, 48+radiusKm*sin/111.19))
	}
	return strings.Join(points, separator)
}

// Would catch an area that simplification distorts, and an encircled town that counts as occupied.
func TestPolygonAreas(t *testing.T) {
	json := func(km float64, n int) string { return "[" + circleText(km, n, "[%f,%f]", ",") + "]" }
	kml := func(km float64) string {
		return "<LinearRing><coordinates>" + circleText(km, 100, "%f,%f,0", " ") + "</coordinates></LinearRing>"
	}
	for name, c := range map[string]struct {
		file  string
		areas []float64 // in π km²
	}{
		"long": {`{"type":"Polygon","coordinates":[` + json(5, 20_000) + `]}`, []float64{25}},
		"hole": {`{"type":"Polygon","coordinates":[` + json(5, 900) + "," + json(3, 900) + `]}`, []float64{16}},
		"parts": {
			`{"type":"MultiPolygon","coordinates":[[` + json(1, 99) + "],[" + json(2, 99) + `]]}`, []float64{1, 4},
		},
		"WKT": {"name,WKT\nheld,\"POLYGON((" + circleText(2, 99, "%f %f", ",") + "))\"", []float64{4}},
		"KML, label and hole": {"<kml><Placemark><MultiGeometry><Point><coordinates>37,48</coordinates></Point>" +
			"<Polygon><outerBoundaryIs>" + kml(2) + "</outerBoundaryIs><innerBoundaryIs>" + kml(1) +
			"</innerBoundaryIs></Polygon></MultiGeometry></Placemark></kml>", []float64{3}},
	} {
		d := Read(strings.NewReader(c.file), int64(len(c.file)))
		if err := d.Check(); err != nil || len(d.Polygons) != len(c.areas) {
			t.Fatalf("%s: %v, %q", name, err, d.Lines())
		}
		for i, p := range d.Polygons {
			if math.Abs(float64(p.AreaM2)/(c.areas[i]*math.Pi*1e6)-1) > 0.005 {
				t.Errorf("%s: got %s, want %g π km²", name, p, c.areas[i])
			}
		}
	}
	expect(t, `{"type":"Polygon","coordinates":[[[37,48],[37.2,48.2],[37.2,48],[37,48.1],[37,48]]]}`,
		"crosses itself", "!Polygon 1")
}

// square returns the ring of a square whose south-western corner lies the given kilometres east of 48° N 37° E.
func square(eastKm, sideKm float64) string {
	return fmt.Sprintf("[[%[1]f,48],[%[2]f,48],[%[2]f,%[3]f],[%[1]f,%[3]f],[%[1]f,48]]",
		37+eastKm/74.625, 37+(eastKm+sideKm)/74.625, 48+sideKm/111.19)
}

// Would catch an outline whose parts cancel each other, so that a verdict states a fraction of the ground on the map.
func TestWrongAreaIsRefused(t *testing.T) {
	var lemniscate []string
	for i := range 1000 {
		sin, cos := math.Sincos(2 * math.Pi * float64(i) / 1000)
		lemniscate = append(lemniscate, fmt.Sprintf("[%f,%f]", 37+0.1*cos, 48+0.05*sin*(cos+0.2)))
	}
	for _, rings := range []string{
		square(0, 5) + "," + square(9, 2),
		"[[37,48],[37.1,48.1],[37.3,48.3],[37.3,47.9],[37.1,48.1],[37,48.2],[37,48]]",
		"[" + strings.Join(lemniscate, ",") + "]",
	} {
		expect(t, `{"type":"Polygon","coordinates":[`+rings+`]}`, "its area would be wrong", "!Polygon 1")
	}
}

func TestMapsOfControl(t *testing.T) {
	var parts []string
	for i := range 500 {
		parts = append(parts, "["+square(float64(i)/2, 0.01+0.2*float64(i%2))+"]")
	}
	expect(t, `{"type":"MultiPolygon","coordinates":[`+strings.Join(parts, ",")+",["+square(300, 3)+"]]}",
		"Polygon 100: feature 1, 9", "only the largest 100", "!Marked objects")
	expect(t, `{"type":"GeometryCollection","geometries":[{"type":"LineString","coordinates":[[37,48],[38,48]]},`+
		`{"type":"Polygon","coordinates":[`+square(0, 3)+`]}]}`, "Polygon 1: feature 1, 9")
	expect(t, `{"type":"Feature","properties":{"name":"East","status":"claimed","actor":"B"},`+
		`"geometry":{"type":"Polygon","coordinates":[`+square(0, 3)+`]}}`, "Polygon 1: East (actor: B; status: claimed), 9")
	expect(t, "<kml><Folder><name>Counter-attacks</name><Placemark><name>East</name><Polygon><outerBoundaryIs><LinearRing>"+
		"<coordinates>"+circleText(2, 9, "%f,%f", " ")+"</coordinates></LinearRing></outerBoundaryIs></Polygon></Placemark>"+
		"</Folder></kml>", "Polygon 1: East (Counter-attacks), ")
	expect(t, `{"spatialReference":{"wkid":4326},"features":[{"geometry":{"rings":[`+square(0, 3)+`]}}]}`, "Esri's JSON", "ogr2ogr")
}
