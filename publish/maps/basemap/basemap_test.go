package basemap_test

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"truceline/publish/maps/basemap"
)

func collection(features ...string) []byte {
	return []byte(`{"type":"FeatureCollection","name":"x","crs":{"type":"name","properties":{"name":"urn:ogc:def:crs:OGC:1.3:CRS84"}},"features":[` +
		strings.Join(features, ",") + `]}`)
}

func one(properties, kind, coordinates string) string {
	return fmt.Sprintf(`{"type":"Feature","properties":{%s},"geometry":{"type":%q,"coordinates":%s}}`, properties, kind, coordinates)
}

func at(lat, lon float64) basemap.Place {
	return basemap.Place{LatE7: int64(lat * 1e7), LonE7: int64(lon * 1e7)}
}

// Would catch features of an ordinary GIS file that are lost: properties in another letter case, populations as text,
// multi-part geometries, and coordinates with heights.
func TestRead(t *testing.T) {
	m, err := basemap.Read(collection(
		one(`"NAME":"Lower  Ford","POP_MAX":"1 200"`, "Point", `[37.5,48.25,120]`),
		one(`"name":"Mill","population":null`, "MultiPoint", `[[37.75,48.5]]`),
		one(`"name":"Upper Ford","population":98000.0`, "Point", `[37.25,48.5]`),
		one(`"name":null,"natural":"tree"`, "Point", `[37.25,48.5]`),
		`{"type":"Feature","properties":null,"geometry":null}`,
		one(`"waterway":"river","name":"Ford Water","boundary":""`, "MultiLineString", `[[[37,48],[37.5,48.5]],[[38,48],[38.5,48.5]]]`),
		one(`"featurecla":"International boundary (verify)"`, "LineString", `[[37,48],[37.5,48.5]]`),
		one(`"highway":"trunk"`, "LineString", `[[37,48],[37.5,48.5]]`),
		one(`"natural":"water"`, "Polygon", `[[[37,48],[37.5,48.5],[37,48.5],[37,48]]]`),
	))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, town := range m.Towns {
		names = append(names, fmt.Sprint(town.Name, " ", town.People, " ", town.LatE7))
	}
	if got, want := strings.Join(names, "; "), "Upper Ford 98000 485000000; Lower Ford 1200 482500000; Mill 0 485000000"; got != want {
		t.Errorf("towns are %s, want %s", got, want)
	}
	var shapes []string
	for _, s := range m.Shapes {
		shapes = append(shapes, fmt.Sprintf("%s %q %t %d", s.Kind, s.Name, s.Area, len(s.Places)))
	}
	if got, want := strings.Join(shapes, "; "), `water "Ford Water" false 2; water "Ford Water" false 2; border "" false 2; other "" false 2; water "" true 4`; got != want {
		t.Errorf("shapes are %s, want %s", got, want)
	}
	if len(m.Ignored) != 1 || !strings.HasSuffix(m.Ignored[0], ": 2") {
		t.Errorf("ignored: %q", m.Ignored)
	}
	m.Ignored = nil
	back, err := basemap.Decode(m.Encode())
	if err != nil || !reflect.DeepEqual(m, back) {
		t.Errorf("encoded and decoded it is another map: %+v, %v", back, err)
	}
}

// Would catch an accepted file that shows nothing or has wrong coordinates, and an error without a remedy.
func TestReadRefuses(t *testing.T) {
	long := strings.Repeat("[37,48],", basemap.MaxPlaces)
	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"no JSON": {[]byte("name;lat;lon\n"), "save the map as GeoJSON"},
		"a paper map": {
			[]byte(`{"type":"FeatureCollection","crs":{"type":"name","properties":{"name":"urn:ogc:def:crs:EPSG::4284"}},"features":[]}`),
			`in "urn:ogc:def:crs:EPSG::4284"`,
		},
		"metres":          {collection(one(`"name":"Mill"`, "Point", `[4175000,6150000]`)), "save the map in WGS 84"},
		"no names":        {collection(one(`"id":7`, "Point", `[37,48]`)), "points with a name"},
		"another JSON":    {[]byte(`{"type":"Topology","objects":{}}`), `its type is "Topology"`},
		"text in numbers": {collection(one(`"name":"Mill"`, "Point", `["37","48"]`)), "feature 1: its coordinates are not numbers"},
		"no coordinates":  {[]byte(`{"type":"Feature","properties":{"name":"Mill"},"geometry":{"type":"Point"}}`), "not a list of places"},
		"null in a point": {collection(one(`"name":"Mill"`, "Point", `[37,null]`)), "feature 1: a coordinate is null"},
		"null in a line":  {collection(one(``, "LineString", `[[37,48],[null,48]]`)), "a coordinate is null"},
		"half a place":    {collection(one(``, "LineString", `[[37,48],[38]]`)), "feature 1: [38] is not a place"},
		"a flat line":     {collection(one(``, "LineString", `[37,48,38,48]`)), "not a list of places"},
		"too many places": {collection(one(``, "LineString", "["+long+"[37,48]]")), "simplify its shapes"},
		"too large":       {bytes.Repeat([]byte(" "), basemap.MaxFile+1), "at most 16"},
	} {
		if _, err := basemap.Read(c.file); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: the error is %v, want one that says %q", name, err, c.want)
		}
	}
}

// Would catch a segment that is dropped because it crosses the box without a vertex inside, and a line that is not
// clipped where it leaves the box.
func TestWithin(t *testing.T) {
	line := []basemap.Place{at(48, 30), at(48, 36), at(48, 40), at(60, 40), at(60, 37), at(49, 37), at(49, 30)}
	m := &basemap.Map{
		Credit: "somebody", Towns: []basemap.Town{{Place: at(48, 37), Name: "in"}, {Place: at(48, 39), Name: "out"}},
		Shapes: []basemap.Shape{{Kind: basemap.Water, Places: line}},
	}
	got := m.Within(at(47, 36.5), at(50, 38))
	want := &basemap.Map{
		Credit: "somebody", Towns: m.Towns[:1],
		Shapes: []basemap.Shape{{Kind: basemap.Water, Places: line[1:3]}, {Kind: basemap.Water, Places: line[4:7]}},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("it is cut to %+v, want %+v", got, want)
	}
}

// Would catch a built-in map that is empty, or was generated from the wrong data.
func TestNaturalEarth(t *testing.T) {
	m := basemap.NaturalEarth().Within(at(47, 36), at(49, 40))
	text := string(m.Encode())
	for _, s := range []string{`"Natural Earth"`, `["Donetsk",`, `["water","Donets",`, `["border",`} {
		if !strings.Contains(text, s) {
			t.Errorf("the map around Donetsk has no %s", s)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add(collection(one(`"name":"Mill","population":"12"`, "Point", `[37,48]`), one(`"kind":"river"`, "Polygon", `[[[37,48],[38,48],[37,48]]]`)))
	f.Add([]byte(`{"type":"GeometryCollection","geometries":[{"type":"MultiPolygon","coordinates":[[[[1,2],[3,4]]]]}]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := basemap.Read(b)
		if err != nil {
			return
		}
		if _, err := basemap.Decode(m.Within(at(-90, -180), at(90, 180)).Encode()); err != nil {
			t.Error(err)
		}
	})
}
