package treaty

import "slices"

// Stop is a place on the contact line, with the way on from there.
type Stop struct {
	At          Position
	north, east int64 // of a vector along the line, in centimetres
}

// stops are the middles of all pieces of a length, counted from the beginning of the lines in force at a time as
// StretchOf counts. Less than half a piece at the end is none.
func (a *Accord) stops(pieceMm int64, t Time) (stops []Stop) {
	piece := pieceMm / 10
	length := int64(0) // of the line as far as we have gone, in centimetres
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
				stops = append(stops, Stop{from.place(north*along/segment, east*along/segment), north, east})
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

// Beside is the place so far to the left of the line, to its right where that is negative.
func (s Stop) Beside(leftMm int64) Position {
	left, segment := leftMm/10, squareRoot(s.north*s.north+s.east*s.east)
	l := PlaneAt(s.At)
	return l.place(left*s.east/segment, -left*s.north/segment)
}

// place is the place that lies so far from the plane's origin, on its height.
func (l *Plane) place(north, east int64) Position {
	p := l.origin
	p.LatE7 += north * 1e7 / l.perNorth
	p.LonE7 += east * 1e7 / l.perEast
	switch {
	case p.LonE7 > 180e7:
		p.LonE7 -= 360e7
	case p.LonE7 < -180e7:
		p.LonE7 += 360e7
	}
	return p
}
