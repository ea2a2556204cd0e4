package treaty

import (
	"math/bits"
	"slices"
)

// How far along the contact line a place lies, in integers alone: every node must count a breach in the same stretch.
// The surface is flat around each vertex of the line, with the lengths that a degree has on the WGS 84 ellipsoid at its
// latitude.

// maxAlongMm bounds a distance along a line: half around the earth.
const maxAlongMm = int64(20_000_000_000)

// fixed is the one of fixed-point numbers.
const fixed = int64(1) << 30

// cosine is the cosine of an angle in units of 1e-7 degrees, between -90 and 90 degrees, times fixed. It is off by less
// than 1e-8.
func cosine(degreesE7 int64) int64 {
	x := degreesE7 * 1874033015 / 1_000_000_000 // radians: pi/180e7 * 2^30
	square := x * x >> 30
	sum, term := fixed, fixed
	for k := int64(2); k <= 16; k += 2 { // Taylor
		term = -(term * square >> 30) / (k * (k - 1))
		sum += term
	}
	return sum
}

// perDegree is how many centimetres a degree of latitude and one of longitude have at a latitude.
func perDegree(latE7 int64) (north, east int64) {
	c := cosine(latE7)
	square := c * c >> 30
	twice := 2*square - fixed                // cos 2x
	thrice := (4*square - 3*fixed) * c >> 30 // cos 3x
	north = 11_113_295 - (55_982*twice)>>30 + (118*(2*(twice*twice>>30)-fixed))>>30
	east = (11_141_284*c)>>30 - (9_350*thrice)>>30
	return north, east
}

// Plane is the earth around a place, taken for flat: good to a part in a thousand over some 30 km.
type Plane struct {
	origin            Position
	perNorth, perEast int64 // centimetres in a degree
}

// PlaneAt is the plane around a place.
func PlaneAt(p Position) Plane {
	north, east := perDegree(p.LatE7)
	return Plane{p, north, east}
}

// Offset is how far north and east of the plane's origin a place lies, in centimetres.
func (l *Plane) Offset(p Position) (north, east int64) {
	lon := p.LonE7 - l.origin.LonE7
	switch { // the short way around
	case lon > 180e7:
		lon -= 360e7
	case lon < -180e7:
		lon += 360e7
	}
	return (p.LatE7 - l.origin.LatE7) * l.perNorth / 1e7, lon * l.perEast / 1e7
}

// squareRoot is the largest integer whose square is not above v.
func squareRoot(v int64) int64 {
	if v <= 0 {
		return 0
	}
	r := int64(1) << ((bits.Len64(uint64(v)) + 1) / 2)
	for {
		next := (r + v/r) / 2
		if next >= r {
			return r
		}
		r = next
	}
}

// along is where on a line, from its beginning, a place lies that is next to it, in centimetres; how far away it is,
// squared; and how long the line is. At the same distance the first place of the line counts.
func (l *Line) along(p Position) (at, away, length int64) {
	away = -1
	for i := range l.Vertices[1:] {
		s := newSegment(l.Vertices[i], l.Vertices[i+1], length)
		at, away = s.nearer(p, at, away)
		length += s.length
	}
	return at, away, length
}

// segment is the part of a line between two vertices, in centimetres on the plane of the first.
type segment struct {
	plane               Plane
	north, east, length int64
	before              int64 // length of the line before it
}

func newSegment(from, to Position, before int64) segment {
	s := segment{plane: PlaneAt(from), before: before}
	s.north, s.east = s.plane.Offset(to)
	s.length = squareRoot(s.north*s.north + s.east*s.east)
	return s
}

// nearer returns where along the line the segment is next to a place, and the squared distance, if that is less than
// away or away is -1. Otherwise it returns at and away.
func (s *segment) nearer(p Position, at, away int64) (int64, int64) {
	pn, pe := s.plane.Offset(p)
	dot := pn*s.north + pe*s.east
	here, far := int64(0), pn*pn+pe*pe
	switch {
	case dot >= s.north*s.north+s.east*s.east:
		here, far = s.length, (pn-s.north)*(pn-s.north)+(pe-s.east)*(pe-s.east)
	case dot > 0:
		here = dot / s.length
		far -= here * here
	}
	if away < 0 || far < away {
		return s.before + here, max(0, far)
	}
	return at, away
}

// StretchOf is the place in Stretches of the stretch of the line in force at a time that is next to a place, -1 if
// there is none. Lines that are in force together are gone along one after the other, in the order of the accord.
func (a *Accord) StretchOf(p Position, t Time) int {
	if mm, ok := a.Along(p, t); ok {
		return slices.IndexFunc(a.Stretches, func(s Stretch) bool { return mm >= s.FromMm && mm < s.ToMm })
	}
	return -1
}

// Along is how far along the lines in force at a time, as StretchOf goes along them, a place lies, in millimetres;
// false: there is no line.
func (a *Accord) Along(p Position, t Time) (mm int64, ok bool) {
	at, away := a.nextTo(p, t)
	return at * 10, away >= 0
}

// FromLine is how far a place lies from the nearest line in force at a time, in millimetres; false: there is no line.
func (a *Accord) FromLine(p Position, t Time) (mm int64, ok bool) {
	_, away := a.nextTo(p, t)
	return squareRoot(away) * 10, away >= 0
}

// nextTo is how far along the lines in force at a time a place lies, in centimetres, and how far away it is, squared;
// -1: there is no line.
func (a *Accord) nextTo(p Position, t Time) (at, away int64) {
	away = -1
	length := int64(0)
	for i := range a.Lines {
		l := &a.Lines[i]
		if !inSpan(l.From, l.Until, t) {
			continue
		}
		here, far, long := l.along(p)
		if away < 0 || far < away {
			at, away = length+here, far
		}
		length += long
	}
	return at, away
}

// LineLength is how long the lines are that are in force at a time, in millimetres.
func (a *Accord) LineLength(t Time) (mm int64) {
	for i := range a.Lines {
		if l := &a.Lines[i]; inSpan(l.From, l.Until, t) {
			_, _, long := l.along(l.Vertices[0])
			mm += long * 10
		}
	}
	return mm
}
