package treaty

import (
	"cmp"
	"math/bits"
	"slices"
)

// This file computes distances along and from the contact line. It uses only integers, because every node must assign a
// breach to the same stretch. It treats the Earth as flat around each vertex, and takes the lengths of a degree from
// the WGS 84 ellipsoid at the vertex's latitude.

// maxAlongMm bounds a distance along a line: half the Earth's circumference.
const maxAlongMm = int64(20_000_000_000)

// fixedOne is 1.0 in fixed point with 30 fractional bits.
const fixedOne = int64(1) << 30

// cosine returns the cosine of an angle between -90 and 90 degrees, scaled by fixedOne. The error is below 1e-8.
func cosine(degreesE7 int64) int64 {
	x := degreesE7 * 1874033015 / 1_000_000_000 // radians: pi/180e7 * 2^30
	square := x * x >> 30
	sum, term := fixedOne, fixedOne
	for k := int64(2); k <= 16; k += 2 { // Taylor series
		term = -(term * square >> 30) / (k * (k - 1))
		sum += term
	}
	return sum
}

// cmPerDegree returns the lengths in centimetres of a degree of latitude and of longitude at a latitude.
func cmPerDegree(latE7 int64) (north, east int64) {
	c := cosine(latE7)
	square := c * c >> 30
	twice := 2*square - fixedOne                // cos 2x
	thrice := (4*square - 3*fixedOne) * c >> 30 // cos 3x
	north = 11_113_295 - (55_982*twice)>>30 + (118*(2*(twice*twice>>30)-fixedOne))>>30
	east = (11_141_284*c)>>30 - (9_350*thrice)>>30
	return north, east
}

// Plane is a flat approximation of the Earth around an origin. It is accurate to 0.1 % over about 30 km.
type Plane struct {
	origin             Position
	cmPerLat, cmPerLon int64 // centimetres per degree of latitude and of longitude
}

// PlaneAt returns the plane whose origin is p.
func PlaneAt(p Position) Plane {
	north, east := cmPerDegree(p.LatE7)
	return Plane{p, north, east}
}

// Offset returns how far north and east of the plane's origin p lies, in centimetres.
func (l *Plane) Offset(p Position) (north, east int64) {
	lon := p.LonE7 - l.origin.LonE7
	switch { // take the shorter way around the Earth
	case lon > 180e7:
		lon -= 360e7
	case lon < -180e7:
		lon += 360e7
	}
	return (p.LatE7 - l.origin.LatE7) * l.cmPerLat / 1e7, lon * l.cmPerLon / 1e7
}

// squareRoot returns the square root of v, rounded down, or 0 if v is negative.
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

// project finds the point of the line nearest to p. It returns that point's distance from the line's start, its squared
// distance from p in cm², and the line's length. If several points are equally near, it uses the first along the line.
func (l *Line) project(p Position) (alongCm, distSq, lengthCm int64) {
	distSq = -1
	for i := range l.Vertices[1:] {
		s := newSegment(l.Vertices[i], l.Vertices[i+1], lengthCm)
		alongCm, distSq = s.nearer(p, alongCm, distSq)
		lengthCm += s.length
	}
	return alongCm, distSq, lengthCm
}

// segment is the part of a line between two vertices. Its lengths are in centimetres, measured on the Plane whose
// origin is the first vertex.
type segment struct {
	plane               Plane
	north, east, length int64
	startCm             int64 // distance along the line to the segment's start
}

func newSegment(from, to Position, startCm int64) segment {
	s := segment{plane: PlaneAt(from), startCm: startCm}
	s.north, s.east = s.plane.Offset(to)
	s.length = squareRoot(s.north*s.north + s.east*s.east)
	return s
}

// nearer updates the best result so far (alongCm, distSq) in a search for the line's nearest point to p. If this
// segment has a nearer point, or distSq is -1 (no result yet), it returns that point's distance along the line and its
// squared distance from p. Otherwise it returns alongCm and distSq unchanged.
func (s *segment) nearer(p Position, alongCm, distSq int64) (int64, int64) {
	pn, pe := s.plane.Offset(p)
	dot := pn*s.north + pe*s.east
	ownAlongCm, ownDistSq := int64(0), pn*pn+pe*pe
	switch {
	case dot >= s.north*s.north+s.east*s.east:
		ownAlongCm, ownDistSq = s.length, (pn-s.north)*(pn-s.north)+(pe-s.east)*(pe-s.east)
	case dot > 0:
		ownAlongCm = dot / s.length
		ownDistSq -= ownAlongCm * ownAlongCm
	}
	if distSq < 0 || ownDistSq < distSq {
		return s.startCm + ownAlongCm, max(0, ownDistSq)
	}
	return alongCm, distSq
}

// StretchOf returns the index in a.Stretches of the stretch nearest to p at time t, or -1 if the nearest point of the
// line is in no stretch. Lines that are in force together are measured end to end, in the accord's order.
func (a *Accord) StretchOf(p Position, t Time) int {
	if mm, ok := a.Along(p, t); ok {
		return slices.IndexFunc(a.Stretches, func(s Stretch) bool { return mm >= s.FromMm && mm < s.ToMm })
	}
	return -1
}

// Along finds the point nearest to p on the lines in force at t, and returns how many millimetres along those lines the
// point lies. ok is false if no line is in force.
func (a *Accord) Along(p Position, t Time) (mm int64, ok bool) {
	alongCm, distSq := a.project(p, t)
	return alongCm * 10, distSq >= 0
}

// FromLine returns the distance in millimetres from p to the nearest line in force at t. ok is false if there is none.
func (a *Accord) FromLine(p Position, t Time) (mm int64, ok bool) {
	_, distSq := a.project(p, t)
	return squareRoot(distSq) * 10, distSq >= 0
}

// project is like Line.project for all lines in force at t, joined end to end. distSq is -1 if no line is in force.
func (a *Accord) project(p Position, t Time) (alongCm, distSq int64) {
	distSq = -1
	length := int64(0)
	for i := range a.Lines {
		l := &a.Lines[i]
		if !inSpan(l.From, l.Until, t) {
			continue
		}
		lineAlongCm, lineDistSq, lineLengthCm := l.project(p)
		if distSq < 0 || lineDistSq < distSq {
			alongCm, distSq = length+lineAlongCm, lineDistSq
		}
		length += lineLengthCm
	}
	return alongCm, distSq
}

// LineLength returns the total length in millimetres of the lines in force at t.
func (a *Accord) LineLength(t Time) (mm int64) {
	for i := range a.Lines {
		if l := &a.Lines[i]; inSpan(l.From, l.Until, t) {
			_, _, lengthCm := l.project(l.Vertices[0])
			mm += lengthCm * 10
		}
	}
	return mm
}

// Side returns 1 if p lies to the left of the line's nearest point, -1 if to the right, and 0 if on the line.
func (l *Line) Side(p Position) int {
	nearest, offset := int64(-1), int64(0)
	for i := 1; i < len(l.Vertices); i++ {
		s := newSegment(l.Vertices[i-1], l.Vertices[i], 0)
		if s.length == 0 {
			continue
		}
		_, distSq := s.nearer(p, 0, -1)
		north, east := s.plane.Offset(p)
		dist, off := squareRoot(distSq), (s.east*north-s.north*east)/s.length
		// Two segments are equally near if their vertex is the nearest point, though each measures on its own plane.
		// The one that p lies further beside gives the right side.
		tied := nearest >= 0 && max(dist-nearest, nearest-dist) <= nearest/200
		if tied && max(off, -off) > max(offset, -offset) || !tied && (nearest < 0 || dist < nearest) {
			nearest, offset = dist, off
		}
	}
	return cmp.Compare(offset, 0)
}

// LongestLine returns the greatest length in millimetres that the line has at any time.
func (a *Accord) LongestLine() (mm int64) {
	for i := range a.Lines {
		mm = max(mm, a.LineLength(max(a.Lines[i].From, a.Founded)))
	}
	return mm
}
