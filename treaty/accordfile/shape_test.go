package accordfile_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// lineFrom parses an accord whose line is in a file with the given text, and returns the line's vertices.
func lineFrom(t testing.TB, text string) ([]treaty.Position, error) {
	a, err := accordfile.Parse([]byte(readExample(t)), func(string) ([]byte, error) { return []byte(text), nil })
	if err != nil {
		return nil, err
	}
	return a.Lines[0].Vertices, nil
}

const (
	plainLine = `{"type":"LineString","coordinates":[[10.5,50],[10.75,50.25]]}`
	multiLine = `{"type":"MultiLineString","coordinates":[[[10.5,50],[10.75,50.25]]]}`
	kml       = `<?xml version="1.0" encoding="UTF-8"?><kml xmlns="http://www.opengis.net/kml/2.2"><Document><Placemark>%s</Placemark></Document></kml>`
	kmlLine   = "<LineString><tessellate>1</tessellate><coordinates>\n10.5,50,0\n10.75,50.25,112.5 </coordinates></LineString>"
)

func withCRS(name string) string {
	return `{"type":"FeatureCollection","crs":{"type":"name","properties":{"name":"` + name + `"}},"features":[{"type":"Feature","properties":null,"geometry":` + plainLine + `}]}`
}

// Would catch the refusal of a line as a GIS program, a web server or Google Earth saves it.
func TestLineAsProgramsSaveIt(t *testing.T) {
	want := []treaty.Position{{LatE7: 500000000, LonE7: 105000000}, {LatE7: 502500000, LonE7: 107500000}}
	for name, text := range map[string]string{
		"bare":            plainLine,
		"CRS84":           withCRS("urn:ogc:def:crs:OGC:1.3:CRS84"),
		"CRS84 by URL":    withCRS("http://www.opengis.net/def/crs/OGC/1.3/CRS84"),
		"EPSG":            withCRS("EPSG:4326"),
		"EPSG by URN":     withCRS("urn:ogc:def:crs:EPSG::4326"),
		"EPSG by code":    `{"crs":{"type":"EPSG","properties":{"code":4326}},` + plainLine[1:],
		"one part":        multiLine,
		"byte-order mark": "\uFEFF" + plainLine,
		"escaped slash":   `{"name":"c:\/line \ud83d\ude00",` + plainLine[1:],
		"exponents":       `{"type":"LineString","coordinates":[[1.05E+1,5e1],[0.1075e2,5025.0e-2]]}`,
		"tabs and CRLF":   "{\r\n\t\"type\": \"LineString\",\r\n\t\"coordinates\": [\r\n\t\t[10.5, 50],\r\n\t\t[10.75, 50.25]\r\n\t]\r\n}\r\n",
		"repeats":         `{"type":"LineString","coordinates":[[10.5,50],[10.50000001,50],[10.75,50.25],[10.75,50.25]]}`,
		"KML with spaces": fmt.Sprintf(kml, "<LineString><coordinates>10.5, 50, 0 10.75 ,50.25</coordinates></LineString>"),
		"YAML":            "type: LineString\ncoordinates: [[10.5, 50], [10.75, 50.25]]\n",
		"KML":             fmt.Sprintf(kml, kmlLine),
		"KML, with a mark": "\uFEFF\n" +
			fmt.Sprintf(kml, "<name>Linie</name><MultiGeometry>"+kmlLine+"</MultiGeometry>"),
		"KML in Latin 1": strings.Replace(fmt.Sprintf(kml, "<name>Stra\xdfe</name>"+kmlLine), "UTF-8", "ISO-8859-1",
			1),
	} {
		if got, err := lineFrom(t, text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

// Would catch a line that is turned around, or loses a sector, because its pieces are in another order.
func TestLineInPieces(t *testing.T) {
	got, err := lineFrom(t, `{"type":"MultiLineString","coordinates":[[[2,9],[3,9]],[[5,9],[4,9]],[[2,9],[1,9]],[[3,9],[4,9]]]}`)
	for i, p := range got {
		if p.LonE7 != int64(i+1)*1e7 {
			t.Errorf("vertex %d is %+v", i, p)
		}
	}
	if len(got) != 5 {
		t.Errorf("%v, %v", got, err)
	}
}

// Would catch a zone of 2,500 m that is read as 2.5 m.
func TestLengthWithThousands(t *testing.T) {
	for text, want := range map[string]int64{"2.500m": 0, "40.000 m": 0, "2.5m": 2500, "0.250m": 250, "2.500km": 2_500_000} {
		if got, err := accordfile.ParseLength(text); got != want || (err == nil) != (want != 0) {
			t.Errorf("%s: %d mm, %v", text, got, err)
		}
	}
}

// Would catch the acceptance of a file with another coordinate system or several lines, and an error without a reason.
func TestLinesThatAreRefused(t *testing.T) {
	for _, c := range [][2]string{
		{withCRS("urn:ogc:def:crs:EPSG::3857"), `in "urn:ogc:def:crs:EPSG::3857": export the file in WGS 84`},
		{withCRS("EPSG:32637"), "EPSG:32637"},
		{withCRS("urn:ogc:def:crs:XY::4326"), "XY::4326"},
		{`{"crs":null,` + plainLine[1:], "does not name the coordinates' system"},
		{`{"type":"MultiLineString","coordinates":[[[10.5,50],[10.75,50.25]],[[11,50],[12,50]]]}`, "longitude 11 does not meet an end"},
		{`{"type":"Point","coordinates":[10.5,50]}`, `"Point", want LineString`},
		{"{\n\"type\":\"LineString\",\n\"coordinates\":[[10.5,50],\n[10.75,95]]}", "line 4"},
		{strings.Repeat(`{"a":`, 100) + "1" + strings.Repeat("}", 100), "nested"},
		{"PK\x03\x04....", "unpack it"},
		{`<gpx version="1.1"><trk/></gpx>`, `file of "gpx"`},
		{fmt.Sprintf(kml, kmlLine+kmlLine), "the duplicate piece"},
		{fmt.Sprintf(kml, "<Point><coordinates>10.5,50</coordinates></Point>"), "has a Point, want a LineString"},
		{`{"type":"Polygon","coordinates":[[[10,50],[11,50],[11,51],[10,50]]]}`, "truceline accord line"},
		{fmt.Sprintf(kml, "<LineString>"), "not KML that can be read"},
	} {
		if got, err := lineFrom(t, c[0]); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%s\n  gives %v, %v\n  want %q", c[0], got, err, c[1])
		}
	}
}

// Would catch a zone whose ring differs between KML and GeoJSON.
func TestZoneFromKML(t *testing.T) {
	const ring = "geometry: {type: Polygon, coordinates: [[[37.2, 48.5], [37.3, 48.5], [37.3, 48.6], [37.2, 48.5]]]}"
	text := strings.Replace(readExample(t), ring, "file: zone.kml", 1)
	read := func(shape string) (*treaty.Accord, error) {
		return accordfile.Parse([]byte(text), func(name string) ([]byte, error) {
			if name != "zone.kml" {
				return exampleFile(name)
			}
			return []byte(fmt.Sprintf(kml,
				"<Polygon><outerBoundaryIs><LinearRing><coordinates>37.2,48.5 37.3,48.5 37.3,48.6 37.2,48.5</coordinates></LinearRing></outerBoundaryIs>"+shape+"</Polygon>")), nil
		})
	}
	want, err := accordfile.Parse([]byte(readExample(t)), exampleFile)
	if err != nil {
		t.Fatal(err)
	}
	if a, err := read(""); err != nil || a.Digest() != want.Digest() {
		t.Errorf("another accord: %v", err)
	}
	if _, err := read("<innerBoundaryIs><LinearRing/></innerBoundaryIs>"); err == nil || !strings.Contains(err.Error(), "without holes") {
		t.Errorf("a hole: %v", err)
	}
}

// Would catch a panic on a shape file.
func FuzzShapeFile(f *testing.F) {
	for _, s := range []string{plainLine, multiLine, withCRS("EPSG:4326"), fmt.Sprintf(kml, kmlLine)} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		line, err := lineFrom(t, text)
		if err == nil && len(line) < 2 {
			t.Errorf("a line of %d places", len(line))
		}
	})
}
