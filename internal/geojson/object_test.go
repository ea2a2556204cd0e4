package geojson

import (
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// shapes lists the coordinates of each shape in a file, and any error.
func shapes(root *Object[any]) string {
	var out []string
	err := root.Walk(func(o, _ *Object[any]) error {
		if !o.HasCoordinates() {
			return nil
		}
		parts, err := o.Parts()
		for _, rings := range parts {
			for _, ring := range rings {
				for _, p := range ring {
					_, _, _ = p.Degrees()
					out = append(out, strings.Join(p.Numbers, ","))
				}
				out = append(out, ";")
			}
			out = append(out, "|")
		}
		return err
	})
	return fmt.Sprintln(strings.Join(out, " "), err)
}

var files = [][2]string{
	{`{"type":"Point","coordinates":[37.12345675000000001,4.8e1,null]}`, "37.12345675000000001,4.8e1,null ; | <nil>"},
	{`{"type":"MultiPoint","coordinates":[[1,2],[3,4]]}`, "1,2 ; | 3,4 ; | <nil>"},
	{`{"type":"MultiLineString","coordinates":[[[1,2],[3,4]],[[5,6]]]}`, "1,2 3,4 ; | 5,6 ; | <nil>"},
	{`{"features":[{"geometry":{"type":"Polygon","coordinates":[[[1,2],[3,4]],[[5,6]]]}}]}`, "1,2 3,4 ; 5,6 ; | <nil>"},
	{`{"type":"GeometryCollection","geometries":[{"type":"MultiPolygon","coordinates":[[[[1,2]]]]}]}`, "1,2 ; | <nil>"},
	{`{"type":"FeatureCollection","features":[],"geometry":{"type":"Point","coordinates":[1,2]}}`, " <nil>"},
	{`{"features":[{},{"geometry":{"type":"LineString","coordinates":[1,2]}}]}`, " feature 2: the coordinates of its"},
	{`{"type":"Feature","geometry":{"crs":{"properties":{"name":"EPSG:4284"}}}}`, ` its coordinates are in "EPSG:4284"`},
}

// Would catch digits that are rounded, a hole that becomes a part, a foreign member that is taken for a shape, and a
// difference between JSON and YAML.
func TestShapes(t *testing.T) {
	for _, c := range files {
		fromJSON, err := Read[any]([]byte(c[0]))
		fromYAML := new(Object[any])
		if errYAML := yaml.Unmarshal([]byte(c[0]), fromYAML); err != nil || errYAML != nil {
			t.Fatal(err, errYAML)
		}
		if got := shapes(fromJSON); !strings.HasPrefix(got, c[1]) || got != shapes(fromYAML) {
			t.Errorf("%s: %s, as YAML %s, want %s", c[0], got, shapes(fromYAML), c[1])
		}
	}
}

// Would catch a panic on a malformed file.
func FuzzRead(f *testing.F) {
	for _, c := range files {
		f.Add([]byte(c[0]))
	}
	f.Fuzz(func(_ *testing.T, b []byte) {
		if root, err := Read[any](b); err == nil {
			shapes(root)
		}
		if root := new(Object[any]); yaml.Unmarshal(b, root) == nil {
			shapes(root)
		}
	})
}
