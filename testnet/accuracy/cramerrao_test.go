package accuracy

import (
	"math"
	"testing"
)

// The reference value is from tdoa.perf.compute_crlb of the Python package ewgeo (O'Donoughue), for six sensors, a
// source at (0, 10 km), 30 ms and 340 m/s.
func TestBoundIsThePublishedOne(t *testing.T) {
	ee, en, nn := ewgeoBound()
	for _, v := range []struct{ got, want float64 }{{ee, ewgeo[0]}, {en, ewgeo[1]}, {nn, ewgeo[2]}} {
		if math.Abs(v.got-v.want) > 1e-6*math.Abs(v.want) {
			t.Errorf("%.8f, published %.8f", v.got, v.want)
		}
	}
}

// Clopper-Pearson intervals as tabulated (Newcombe 1998, table I): 81 of 263, 0 of 20, 1 of 29.
func TestClopperPearson(t *testing.T) {
	for _, c := range []struct {
		k, n      int
		low, high float64
	}{{81, 263, 0.2527, 0.3676}, {0, 20, 0, 0.1684}, {1, 29, 0.0009, 0.1776}, {29, 29, 0.8806, 1}} {
		low, high := clopperPearson(c.k, c.n)
		if math.Abs(low-c.low) > 1e-4 || math.Abs(high-c.high) > 1e-4 {
			t.Errorf("%d of %d: %.4f to %.4f, tabulated %.4f to %.4f", c.k, c.n, low, high, c.low, c.high)
		}
	}
}
