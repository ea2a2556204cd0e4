package kml

import (
	"fmt"
	"strings"
	"testing"
)

// features lists each feature with its folders, time and shapes.
func features(text string) (string, error) {
	var out []string
	err := Read([]byte(text), func(f *Feature) error {
		out = append(out, f.Kind, f.Name, f.When)
		for _, folder := range f.Folders {
			out = append(out, "in "+folder.Name)
		}
		for _, g := range Shapes(f.Geometries) {
			for _, ring := range Rings(append(append(g.Coordinates, g.Outer...), g.Holes()...)...) {
				for _, p := range ring {
					out = append(out, strings.Join(p.Numbers, ","))
				}
				out = append(out, ";")
			}
		}
		return nil
	})
	return strings.Join(strings.Fields(strings.Join(out, " ")), " "), err
}

const sample = `<kml><Document><name>Map</name><TimeStamp><when>2027</when></TimeStamp>
<Folder><name>East</name><Placemark><name>A&nbsp;1</name><MultiGeometry>
<MultiGeometry><LineString><coordinates>1.10,&nbsp;2 ,35 3,4</coordinates></LineString></MultiGeometry>
<Polygon><innerBoundaryIs><LinearRing><coordinates>7,8</coordinates></LinearRing></innerBoundaryIs>
<outerBoundaryIs><LinearRing><coordinates>5,6</coordinates></LinearRing></outerBoundaryIs></Polygon>
</MultiGeometry></Placemark></Folder>
<GroundOverlay><TimeStamp><when>2026</when></TimeStamp></GroundOverlay><Point><coordinates>9,9</coordinates></Point>
</Document></kml>`

// Would catch shapes out of order, which can turn a line around, a folder that outlasts its end, and a height that is
// taken for one above the ellipsoid.
func TestRead(t *testing.T) {
	const want = "Placemark A 1 2027 in East in Map 1.10,2,0 3,4 ; 5,6 ; 7,8 ; " +
		"GroundOverlay 2026 in Map Point 2027 in Map 9,9 ;"
	if got, err := features(sample); err != nil || got != want {
		t.Errorf("%s, %v", got, err)
	}
	deep := strings.Repeat("<Folder>", maxDepth+1)
	for text, want := range map[string]string{sample[:150]: "not KML", deep: "nested"} {
		if _, err := features(text); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%.40s: %v, want %q", text, err, want)
		}
	}
}

// Would catch a panic on a malformed file.
func FuzzRead(f *testing.F) {
	f.Add(sample)
	f.Fuzz(func(_ *testing.T, text string) { _, _ = features(text) })
}
