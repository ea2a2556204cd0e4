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

// Place is a geodetic position, such as a treaty.Position.
type Place interface {
	Degrees() (lat, lon float64)
	Height() float64 // metres above the ellipsoid
}

// Centred returns the earth-centred, earth-fixed coordinates of a place, in metres.
func Centred(p Place) (x, y, z float64) {
	lat, lon := p.Degrees()
	sl, cl := math.Sincos(lat * deg)
	so, co := math.Sincos(lon * deg)
	h := p.Height()
	n := Axis / math.Sqrt(1-Ecc2*sl*sl)
	return (n + h) * cl * co, (n + h) * cl * so, (n*(1-Ecc2) + h) * sl
}

// Offset returns the position of b in the local east-north-up frame at a, in metres.
func Offset(a, b Place) (east, north, up float64) {
	px, py, pz := Centred(a)
	qx, qy, qz := Centred(b)
	dx, dy, dz := qx-px, qy-py, qz-pz
	lat, lon := a.Degrees()
	sl, cl := math.Sincos(lat * deg)
	so, co := math.Sincos(lon * deg)
	return -so*dx + co*dy, -sl*co*dx - sl*so*dy + cl*dz, cl*co*dx + cl*so*dy + sl*dz
}

// Apart returns the horizontal distance from a to b, in metres.
func Apart(a, b Place) float64 {
	east, north, _ := Offset(a, b)
	return math.Hypot(east, north)
}

// Radii returns the meridian's radius of curvature and the parallel's radius at a latitude in degrees, both in metres.
func Radii(lat float64) (meridian, parallel float64) {
	s, c := math.Sincos(lat * deg)
	w := 1 - Ecc2*s*s
	return Axis * (1 - Ecc2) / (w * math.Sqrt(w)), Axis / math.Sqrt(w) * c
}
