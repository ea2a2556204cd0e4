package livefire

import (
	"math"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// A Placement maps a test site's local coordinates to positions on the Earth.
type Placement struct {
	// Anchor is the position on the Earth to which the local point `Origin` is mapped.
	Anchor treaty.Position `json:"anchor"`
	// Origin is a reference point in local coordinates, such as the surveyed shooter.
	Origin Point `json:"origin"`
	// RotateDeg rotates the site clockwise about Origin.
	RotateDeg float64 `json:"rotate_deg,omitempty"`
}

// Position maps a point in the test site's local coordinates to the Earth. The point is taken as east, north and up in
// the tangent plane at p.Anchor, and converted through Earth-centred coordinates, which preserves distances.
func (p Placement) Position(q Point) treaty.Position {
	s, c := math.Sincos(p.RotateDeg * math.Pi / 180)
	dx, dy, up := q.X-p.Origin.X, q.Y-p.Origin.Y, q.Z-p.Origin.Z
	east := float64(dx*c) + float64(dy*s)
	north := float64(dy*c) - float64(dx*s)
	return offset(p.Anchor, east, north, up)
}

// offset returns the position that lies the given number of metres east, north and up from the position a.
func offset(a treaty.Position, east, north, up float64) treaty.Position {
	lat, lon := a.Degrees()
	sf, cf := math.Sincos(lat * math.Pi / 180)
	sl, cl := math.Sincos(lon * math.Pi / 180)
	h := float64(a.HAEmm) / 1000
	n := wgs84.Axis / math.Sqrt(1-wgs84.Ecc2*sf*sf)
	x := (n+h)*cf*cl - sl*east - sf*cl*north + cf*cl*up
	y := (n+h)*cf*sl + cl*east - sf*sl*north + cf*sl*up
	z := (n*(1-wgs84.Ecc2)+h)*sf + cf*north + sf*up
	// Convert back to geodetic coordinates. Near the surface, six fixed-point iterations are exact to far below 1 mm.
	r := math.Hypot(x, y)
	phi := math.Atan2(z, r*(1-wgs84.Ecc2))
	for range 6 {
		s := math.Sin(phi)
		phi = math.Atan2(z+wgs84.Ecc2*wgs84.Axis/math.Sqrt(1-wgs84.Ecc2*s*s)*s, r)
	}
	s, c := math.Sincos(phi)
	height := r*c + z*s - wgs84.Axis*math.Sqrt(1-wgs84.Ecc2*s*s)
	return treaty.Position{
		LatE7: int64(math.Round(phi * 180 / math.Pi * 1e7)),
		LonE7: int64(math.Round(math.Atan2(y, x) * 180 / math.Pi * 1e7)),
		HAEmm: int64(math.Round(height * 1000)),
	}
}

// Beside returns a point offM metres to the left of the middle of segment i of the given line, at haeMm millimetres
// above the ellipsoid. A negative offM is to the right. On an accord's contact line, the left side belongs to the
// accord's first party.
func Beside(line []treaty.Position, i int, offM float64, haeMm int64) treaty.Position {
	a, b := line[i], line[i+1]
	mid := treaty.Position{LatE7: (a.LatE7 + b.LatE7) / 2, LonE7: (a.LonE7 + b.LonE7) / 2, HAEmm: haeMm}
	lat, _ := mid.Degrees()
	east := float64(b.LonE7-a.LonE7) * math.Cos(lat*math.Pi/180)
	north := float64(b.LatE7 - a.LatE7)
	l := math.Hypot(east, north)
	return offset(mid, -north/l*offM, east/l*offM, 0)
}
