package scenario

import (
	"math"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// vec is a point or offset in the local plane, in metres east, north and up.
type vec struct{ x, y, z float64 }

// apart returns the distance between two points.
func (a vec) apart(b vec) float64 { return math.Hypot(math.Hypot(a.x-b.x, a.y-b.y), a.z-b.z) }

// at converts a point in the scenario's flat, local coordinates to a geodetic position. Those coordinates serve only to
// place sensors and events. Distances are measured on the ellipsoid instead, with offset().
func (t *Terms) at(p vec) treaty.Position { return t.Place.at(t.HeightM, p) }

// at converts a point in flat, local coordinates centred on o to a geodetic position. heightM is the ground's height
// above the ellipsoid.
func (o Place) at(heightM float64, p vec) treaty.Position {
	lat0 := o.Lat * deg
	s := math.Sin(lat0)
	w := 1 - wgs84.Ecc2*s*s
	lat := lat0 + p.y/(wgs84.Axis*(1-wgs84.Ecc2)/(w*math.Sqrt(w)))
	s = math.Sin(lat)
	lon := o.Lon*deg + p.x/(wgs84.Axis/math.Sqrt(1-wgs84.Ecc2*s*s)*math.Cos(lat))
	return treaty.Position{
		LatE7: int64(math.Round(lat / deg * 1e7)), LonE7: int64(math.Round(lon / deg * 1e7)),
		HAEmm: int64(math.Round((heightM + p.z) * 1000)),
	}
}

// shifted returns the position at offset p from origin.
func shifted(origin treaty.Position, p vec) treaty.Position {
	lat, lon := origin.Degrees()
	return Place{lat, lon}.at(origin.Height(), p)
}

// offset returns the vector from a to b, in metres east, north and up at a.
func offset(a, b treaty.Position) vec {
	e, n, u := wgs84.Offset(a, b)
	return vec{e, n, u}
}

// toPlane returns the local coordinates of a point, given its distance along the line in km and its distance to the
// left of the line in metres.
func (t *Terms) toPlane(alongKm, off float64) vec {
	left := alongKm * 1000
	for i := 1; i < len(t.LineKm); i++ {
		a, b := t.LineKm[i-1], t.LineKm[i]
		dx, dy := (b[0]-a[0])*1000, (b[1]-a[1])*1000
		l := math.Hypot(dx, dy)
		if left > l && i+1 < len(t.LineKm) {
			left -= l
			continue
		}
		f := left / l
		return vec{a[0]*1000 + f*dx - off*dy/l, a[1]*1000 + f*dy + off*dx/l, 0}
	}
	return vec{}
}

// fromPlane is the inverse of toPlane, relative to the nearest segment of the line.
func (t *Terms) fromPlane(p vec) (alongKm, off float64) {
	best, sum := math.Inf(1), 0.0
	for i := 1; i < len(t.LineKm); i++ {
		ax, ay := t.LineKm[i-1][0]*1000, t.LineKm[i-1][1]*1000
		dx, dy := t.LineKm[i][0]*1000-ax, t.LineKm[i][1]*1000-ay
		l := math.Hypot(dx, dy)
		x, y := p.x-ax, p.y-ay
		f := min(1, max(0, (x*dx+y*dy)/(l*l)))
		if d := math.Hypot(x-f*dx, y-f*dy); d < best {
			best, alongKm, off = d, (sum+f*l)/1000, math.Copysign(d, dx*y-dy*x)
		}
		sum += l
	}
	return alongKm, off
}

// onSide converts a distance from the line on the given party's side to a signed distance, which is positive on the
// left of the line. The same call also converts back.
func (t *Terms) onSide(side string, off float64) float64 {
	if t.side(side) == 1 {
		return -off
	}
	return off
}

func (t *Terms) line() []treaty.Position {
	var v []treaty.Position
	for _, p := range t.LineKm {
		v = append(v, t.at(vec{p[0] * 1000, p[1] * 1000, 0}))
	}
	return v
}

// fromLine returns the distance from p to a polyline, in metres.
func fromLine(p treaty.Position, line []treaty.Position) float64 {
	best := math.Inf(1)
	for i := 1; i < len(line); i++ {
		a, b := offset(p, line[i-1]), offset(p, line[i])
		dx, dy := b.x-a.x, b.y-a.y
		f := min(1, max(0, -(a.x*dx+a.y*dy)/(dx*dx+dy*dy)))
		best = min(best, math.Hypot(a.x+f*dx, a.y+f*dy))
	}
	return best
}
