// Package wgs84 computes on the Earth's ellipsoid in floating point, for sensor formats, scenarios and reports. Results
// that nations must agree on come from treaty and attribution/ground instead.
package wgs84

import "math"

// The ellipsoid: its semi-major axis in metres, and its eccentricity squared.
const (
	Axis = 6378137.0
	Ecc2 = 6.69437999014e-3
)

const deg = math.Pi / 180

// Place is where something is; a treaty.Position is one.
type Place interface {
	Degrees() (lat, lon float64)
	Height() float64 // metres above the ellipsoid
}

// Centred is a place in metres from the centre of the Earth.
func Centred(p Place) (x, y, z float64) {
	lat, lon := p.Degrees()
	sl, cl := math.Sincos(lat * deg)
	so, co := math.Sincos(lon * deg)
	h := p.Height()
	n := Axis / math.Sqrt(1-Ecc2*sl*sl)
	return (n + h) * cl * co, (n + h) * cl * so, (n*(1-Ecc2) + h) * sl
}

// Offset is where b lies from a, metres east, north and up at a.
func Offset(a, b Place) (east, north, up float64) {
	px, py, pz := Centred(a)
	qx, qy, qz := Centred(b)
	dx, dy, dz := qx-px, qy-py, qz-pz
	lat, lon := a.Degrees()
	sl, cl := math.Sincos(lat * deg)
	so, co := math.Sincos(lon * deg)
	return -so*dx + co*dy, -sl*co*dx - sl*so*dy + cl*dz, cl*co*dx + cl*so*dy + sl*dz
}

// Apart is how far b lies from a along the ground, metres.
func Apart(a, b Place) float64 {
	east, north, _ := Offset(a, b)
	return math.Hypot(east, north)
}

// Radii are those of the meridian and of the parallel at a latitude in degrees, metres.
func Radii(lat float64) (meridian, parallel float64) {
	s, c := math.Sincos(lat * deg)
	w := 1 - Ecc2*s*s
	return Axis * (1 - Ecc2) / (w * math.Sqrt(w)), Axis / math.Sqrt(w) * c
}
