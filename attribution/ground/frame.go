package ground

import (
	"math"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Vec is a point or vector in metres.
type Vec [3]float64

// Sub returns a - b.
func (a Vec) Sub(b Vec) Vec { return Vec{a[0] - b[0], a[1] - b[1], a[2] - b[2]} }

// Dot returns the scalar product of a and b.
func (a Vec) Dot(b Vec) float64 {
	return num.Mul(a[0], b[0]) + num.Mul(a[1], b[1]) + num.Mul(a[2], b[2])
}

const (
	wgsA  = 6_378_137.0
	wgsE2 = 6.69437999014131699614e-03
	rad   = math.Pi / 180
)

// Diameter is the earth's mean diameter, in metres.
const Diameter = 12_742_000

// ECEF converts a WGS 84 position to earth-centred, earth-fixed coordinates.
func ECEF(p treaty.Position) Vec {
	lat, lon := p.Degrees()
	sf, cf := num.Sincos(num.Mul(lat, rad))
	sl, cl := num.Sincos(num.Mul(lon, rad))
	return ecefOf(sf, cf, sl, cl, float64(p.HAEmm)/1000)
}

// ecefOf is like ECEF, given the sine and cosine of the latitude and of the longitude, and the height in metres.
func ecefOf(sf, cf, sl, cl, h float64) Vec {
	n := wgsA / math.Sqrt(1-num.Mul(wgsE2, num.Sq(sf)))
	return Vec{float64((n + h) * cf * cl), float64((n + h) * cf * sl), float64((num.Mul(n, 1-wgsE2) + h) * sf)}
}

// Frame is a local east-north-up coordinate system, whose origin is called the anchor. Distances in a Frame are exact,
// because points keep their vertical component and are not projected onto a plane.
type Frame struct {
	// Lat and Lon are the anchor's coordinates in radians, and Height its height in metres.
	Lat, Lon, Height float64

	origin  Vec
	e, n, u Vec
}

// NewFrame returns the frame anchored at p.
func NewFrame(p treaty.Position) Frame {
	lat, lon := p.Degrees()
	f := Frame{origin: ECEF(p), Lat: num.Mul(lat, rad), Lon: num.Mul(lon, rad), Height: float64(p.HAEmm) / 1000}
	sf, cf := num.Sincos(f.Lat)
	sl, cl := num.Sincos(f.Lon)
	f.e = Vec{-sl, cl, 0}
	f.n = Vec{num.Mul(-sf, cl), num.Mul(-sf, sl), cf}
	f.u = Vec{num.Mul(cf, cl), num.Mul(cf, sl), sf}
	return f
}

// FromECEF converts an earth-centred point to this frame.
func (f *Frame) FromECEF(q Vec) Vec {
	d := q.Sub(f.origin)
	return Vec{d.Dot(f.e), d.Dot(f.n), d.Dot(f.u)}
}

// Earth converts a point of the frame's horizontal plane to earth-centred coordinates.
func (f *Frame) Earth(x, y float64) Vec {
	p := f.origin
	for i := range p {
		p[i] += num.Mul(x, f.e[i]) + num.Mul(y, f.n[i])
	}
	return p
}

// Surface projects a point onto the ellipsoid, and returns the result in earth-centred coordinates. The point lies x
// metres east and y metres north of the frame's origin, at the given height above the origin's level. The result is
// accurate to a few metres within 100 km.
func (f *Frame) Surface(x, y, height float64) Vec {
	shrink := 1 - float64(2*(f.Height+height)/Diameter)
	x, y = num.Mul(x, shrink), num.Mul(y, shrink)
	p, down := f.Earth(x, y), f.Height+float64((num.Sq(x)+num.Sq(y))/Diameter)
	for i := range p {
		p[i] -= num.Mul(down, f.u[i])
	}
	return p
}

// rotate converts an earth-centred direction to this frame.
func (f *Frame) rotate(v Vec) Vec { return Vec{v.Dot(f.e), v.Dot(f.n), v.Dot(f.u)} }

// Axes returns the east and north directions at p, expressed in this frame. They differ from the frame's own axes
// because meridians converge.
func (f *Frame) Axes(p treaty.Position) (east, north Vec) {
	g := NewFrame(p)
	return f.rotate(g.e), f.rotate(g.n)
}

// Local converts a geodetic position to this frame.
func (f *Frame) Local(p treaty.Position) Vec { return f.FromECEF(ECEF(p)) }

// Position converts a local point to a geodetic position, by six Newton steps that start at the frame's origin. For a
// point 10 km away, each step reduces the error at least a thousandfold. More distant points converge more slowly, but
// the result is accurate to 1 mm within a few hundred kilometres.
func (f *Frame) Position(v Vec) treaty.Position {
	target := f.origin
	for i := range 3 {
		target[i] += num.Mul(v[0], f.e[i]) + num.Mul(v[1], f.n[i]) + num.Mul(v[2], f.u[i])
	}
	lat, lon, h := f.Lat, f.Lon, f.Height
	for range 6 {
		sf, cf := num.Sincos(lat)
		sl, cl := num.Sincos(lon)
		d := target.Sub(ecefOf(sf, cf, sl, cl, h))
		w := 1 - num.Mul(wgsE2, num.Sq(sf))
		n := wgsA / math.Sqrt(w)
		m := num.Mul(n, 1-wgsE2) / w
		e := num.Mul(-sl, d[0]) + num.Mul(cl, d[1])
		no := float64(-sf*cl*d[0]) - float64(sf*sl*d[1]) + num.Mul(cf, d[2])
		up := float64(cf*cl*d[0]) + float64(cf*sl*d[1]) + num.Mul(sf, d[2])
		lat += no / (m + h)
		lon += e / float64((n+h)*cf)
		h += up
	}
	return treaty.Position{
		LatE7: num.Round(float64(lat / rad * 1e7)), LonE7: num.Round(float64(lon / rad * 1e7)),
		HAEmm: num.Round(float64(h * 1000)),
	}
}

// Offset returns the position of b in metres east, north and up of a, on WGS 84.
func Offset(a, b treaty.Position) (east, north, up float64) {
	f := NewFrame(a)
	v := f.Local(b)
	return v[0], v[1], v[2]
}

// Shifted returns the position at the given metres east, north and up of a. Offset is its inverse.
func Shifted(a treaty.Position, east, north, up float64) treaty.Position {
	f := NewFrame(a)
	return f.Position(Vec{east, north, up})
}
