package treaty

import "slices"

// Stop is a sample point on the contact line, with the line's direction there.
type Stop struct {
	At          Position
	north, east int64 // a vector along the line, in centimetres
}

// stops joins the lines in force at t end to end, divides them into pieces of length pieceMm, and returns the midpoint
// of each piece. A last piece shorter than half of pieceMm is ignored.
func (a *Accord) stops(pieceMm int64, t Time) (stops []Stop) {
	piece := pieceMm / 10
	length := int64(0) // distance along the line so far, in centimetres
	for i := range a.Lines {
		l := &a.Lines[i]
		if !inSpan(l.From, l.Until, t) {
			continue
		}
		for k := range l.Vertices[1:] {
			from := PlaneAt(l.Vertices[k])
			north, east := from.Offset(l.Vertices[k+1])
			segment := squareRoot(north*north + east*east)
			for next := int64(len(stops))*piece + piece/2; next < length+segment; next += piece {
				along := next - length
				stops = append(stops, Stop{from.positionAt(north*along/segment, east*along/segment), north, east})
			}
			length += segment
		}
	}
	return stops
}

// SameLines reports whether the same lines are in force at two times.
func (a *Accord) SameLines(t, u Time) bool {
	return !slices.ContainsFunc(a.Lines,
		func(l Line) bool { return inSpan(l.From, l.Until, t) != inSpan(l.From, l.Until, u) })
}

// Beside returns the position that lies leftMm millimetres to the left of the sample point s, at right angles to the
// line. A negative leftMm means to the right.
func (s Stop) Beside(leftMm int64) Position {
	left, segment := leftMm/10, squareRoot(s.north*s.north+s.east*s.east)
	l := PlaneAt(s.At)
	return l.positionAt(left*s.east/segment, -left*s.north/segment)
}

// positionAt returns the position at an offset in centimetres from the plane's origin, at the origin's height.
func (l *Plane) positionAt(north, east int64) Position {
	p := l.origin
	p.LatE7 += north * 1e7 / l.cmPerLat
	p.LonE7 += east * 1e7 / l.cmPerLon
	switch {
	case p.LonE7 > 180e7:
		p.LonE7 -= 360e7
	case p.LonE7 < -180e7:
		p.LonE7 += 360e7
	}
	return p
}
