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
