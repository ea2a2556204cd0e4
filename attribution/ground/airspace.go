package ground

import (
	"math"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Side identifies whose ground lies below a point.
type Side int8

// The sides. Left and Right are also the indices of their parties in the accord.
const (
	Unsure  Side = iota - 1 // too near a line to tell, or over a buffer zone
	Left                    // the first party's ground
	Right                   // the second party's ground
	Foreign                 // the sea or a third state
)

// lineSigmas is the distance from a line beyond which a point is clearly on one side, in sigmas of the line's own
// position error.
const lineSigmas = 2.5

// vertexGapM is an upper bound on the distance between consecutive vertices of the atlas (see maxStepE7).
const vertexGapM = 3000

// Airspace is an excerpt of the map for finding whose ground a flight is over. It has only the lines near one place, so
// the cost of a query does not depend on the line's length.
type Airspace struct{ near Map }

// Airspace returns an excerpt of the map in force at time t. The excerpt gives exact answers within `radius` metres of
// the origin of the frame f.
func (m *Atlas) Airspace(f *Frame, t treaty.Time, radius float64) *Airspace {
	away := func(v Vec) float64 { o := v.Sub(f.origin); return o.Dot(o) }
	nearest := math.Inf(1)
	m.eachLine(t, func(_ *treaty.Line, vs []Vec) {
		for _, v := range vs {
			nearest = min(nearest, away(v))
		}
	})
	within, g := num.Sq(math.Sqrt(nearest)+float64(2*radius)+vertexGapM), new(Map)
	m.eachLine(t, func(l *treaty.Line, vs []Vec) {
		for from := 0; from < len(vs); from++ {
			to := from
			for to < len(vs) && away(vs[to]) <= within {
				to++
			}
			if to > from {
				m.addSegments(g, l, flatten(f, vs[from:to]))
			}
			from = to
		}
	})
	for i := range m.accord.Zones {
		if m.accord.Zones[i].Kind == treaty.ZoneBuffer {
			m.addArea(g, f, i, t)
		}
	}
	return &Airspace{*g.near(point{}, radius)}
}

func (m *Atlas) eachLine(t treaty.Time, do func(*treaty.Line, []Vec)) {
	for i := range m.accord.Lines {
		if l := &m.accord.Lines[i]; inForce(l.From, l.Until, t) {
			do(l, m.lines[i])
		}
	}
}

// Side returns on whose side a point lies, or Unsure if an error of `margin` metres could change the answer. The result
// `depth` is the point's distance from the nearest line in metres, positive on the line's left.
func (a *Airspace) Side(at Vec, margin float64) (side Side, depth float64) {
	p := pointOf(at)
	depth, s := a.near.nearest(p, true)
	if s == nil {
		return Unsure, 0
	}
	sure := math.Abs(depth) - margin - num.Mul(lineSigmas, s.sigmaM)
	if sure <= 0 {
		return Unsure, depth
	}
	for i := range a.near.areas {
		z := &a.near.areas[i]
		inBand := z.band != nil && !s.isBorder() && sure < float64(z.band.ToMm)/1000 &&
			math.Abs(depth) >= float64(z.band.FromMm)/1000
		if inBand || z.holds(p) {
			return Unsure, depth
		}
	}
	return s.sideAt(depth), depth
}

// sideAt returns who holds the ground at the signed distance `depth` from the segment. A positive distance is on the
// segment's left, and any other on its right.
func (s *segment) sideAt(depth float64) Side {
	side := Right
	if depth > 0 {
		side = Left
	}
	if s.foreign[side] {
		return Foreign
	}
	return side
}
