package ground

import (
	"testing"

	"truceline/treaty"
)

// Would catch a circle that passes for inside a zone although a notch of the zone cuts into it, and one that passes for
// clear of a zone that it surrounds.
func TestZonesOfACircle(t *testing.T) {
	// A square of 2 km, with a thin notch from its northern edge to its centre.
	notched := area{ring: []point{
		{-1e6, -1e6}, {1e6, -1e6}, {1e6, 1e6}, {1e3, 1e6}, {0, 0}, {-1e3, 1e6}, {-1e6, 1e6}, {-1e6, -1e6},
	}}
	notched.low, notched.high = box(notched.ring)
	band := area{zone: 1, band: &treaty.Band{FromMm: 4e6, ToMm: 5e6}}
	g := &Map{areas: []area{notched, band}, segments: []segment{{a: point{-9e6, 4e6}, b: point{9e6, 4e6}}}}
	for _, c := range []struct {
		centre               Vec
		radiusM              float64
		containing, touching uint64
	}{
		{Vec{0, -500}, 490, 3, 3},
		{Vec{300, 600}, 350, 0, 1},
		{Vec{1200, -500}, 190, 2, 2},
		{Vec{1200, -500}, 210, 2, 3},
		{Vec{0, 0}, 5000, 0, 3},
	} {
		if in, on := g.Zones(c.centre, c.radiusM); in[0] != c.containing || on[0] != c.touching {
			t.Errorf("%+v: in %b, touching %b", c, in[0], on[0])
		}
	}
}
