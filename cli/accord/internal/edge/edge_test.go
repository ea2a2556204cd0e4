package edge

import (
	"math"
	"slices"
	"testing"
)

// Would catch a line that goes the wrong way round, gives the land to the wrong side, or hides a pocket.
func TestBetween(t *testing.T) {
	for _, file := range []string{
		`{"type":"Feature","geometry":{"type":"MultiPolygon","coordinates":[
			[[[20,1.1],[20.1,1.1],[20.1,1.2],[20,1.1]]],
			[[[20,0],[22,0],[22,1],[21,1],[21,1],[20,1],[20,0]]]]}}`,
		`<kml><Polygon><outerBoundaryIs><LinearRing><coordinates>20,0,5 20, 1 21,1 22,1 22,0 20,0</coordinates></LinearRing>
			</outerBoundaryIs></Polygon><Polygon><outerBoundaryIs><LinearRing><coordinates>20,1.1 20.1,1.1 20.1,1.2
			</coordinates></LinearRing></outerBoundaryIs></Polygon></kml>`,
	} {
		rings, err := Read([]byte(file))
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

func TestLoopIsCutOut(t *testing.T) {
	line, loops := withoutLoops([]Point{{0, 0}, {3, 0}, {2, 1}, {2, -1}, {5, -1}})
	if !slices.Equal(line, []Point{{0, 0}, {2, -1}, {5, -1}}) || len(loops) != 1 {
		t.Errorf("%v without %v", line, loops)
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(`{"type":"Polygon","coordinates":[[[0,0],[1,0],[1,1]]]}`))
	f.Fuzz(func(_ *testing.T, b []byte) {
		if rings, err := Read(b); err == nil {
			_, _ = Between(rings, Point{0, 0}, Point{1, 1}, nil)
		}
	})
}
