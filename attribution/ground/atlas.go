package ground

import (
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Atlas holds all lines and zones of an accord, and the times at which they change. It is immutable.
type Atlas struct {
	// The field Redrawn holds the times at which a line or zone changes. The field Changed holds the same times, and
	// also those at which a clause changes.
	Redrawn, Changed Times
	// Watches maps each place to the nations whose evidence counts there.
	Watches *treaty.WatchMap

	accord  *treaty.Accord
	lines   [][]Vec // vertices of accord.Lines, earth-centred
	rings   [][]Vec // vertices of accord.Zones, earth-centred
	lattice *lattice
}

// NewAtlas prepares an accord's geometry.
func NewAtlas(a *treaty.Accord) *Atlas {
	m := &Atlas{accord: a, lattice: newLattice(), Watches: treaty.NewWatchMap(a)}
	m.Redrawn, m.Changed = timesOf(a)
	for _, l := range a.Lines {
		m.lines = append(m.lines, ecefAll(l.Vertices))
	}
	for _, z := range a.Zones {
		m.rings = append(m.rings, ecefAll(z.Ring))
	}
	return m
}

// At returns the map in force at time t, projected into the frame f.
func (m *Atlas) At(f *Frame, t treaty.Time) *Map {
	g := &Map{lattice: m.lattice}
	for i := range m.accord.Lines {
		l := &m.accord.Lines[i]
		if !inForce(l.From, l.Until, t) {
			continue
		}
		m.addSegments(g, l, flatten(f, m.lines[i]))
	}
	for i := range m.accord.Zones {
		m.addArea(g, f, i, t)
	}
	return g
}

// addSegments adds the segments between the points ps of line l to the map g.
func (m *Atlas) addSegments(g *Map, l *treaty.Line, ps []point) {
	s := segment{sigmaM: float64(l.SigmaMm) / 1000}
	if l.BorderOf != "" {
		s.foreign[1-m.accord.Party(l.BorderOf)] = true
	}
	g.segments = slices.Grow(g.segments, len(ps))
	for k := 1; k < len(ps); k++ {
		if s.a, s.b = ps[k-1], ps[k]; s.a != s.b {
			g.segments = append(g.segments, s)
		}
	}
}

// addArea adds the zone with the given index to the map g, if that zone is in force at time t.
func (m *Atlas) addArea(g *Map, f *Frame, zone int, t treaty.Time) {
	if z := &m.accord.Zones[zone]; inForce(z.From, z.Until, t) {
		a := area{zone: zone, kind: z.Kind, ring: flatten(f, m.rings[zone]), band: z.Band}
		a.low, a.high = box(a.ring)
		g.areas = append(g.areas, a)
	}
}

// inForce reports whether t lies in the interval [from, until). An end of 0 means that the interval never ends.
func inForce(from, until, t treaty.Time) bool { return t >= from && (until == 0 || t < until) }

// maxStepE7 is the longest edge that is not subdivided, in 1e-7 degree: 2 km of latitude. Long edges are subdivided
// because GeoJSON (RFC 7946 3.1.1) draws them straight in longitude and latitude. At a latitude of 60 degrees, such an
// edge deviates from a straight line on the ground by less than 0.2 m over 2 km, but by 500 m over 150 km.
const maxStepE7 = 180_000

// ecefAll converts the vertices of a line or ring to earth-centred coordinates, and subdivides long edges.
func ecefAll(ps []treaty.Position) []Vec {
	out := make([]Vec, 0, len(ps))
	for i, p := range ps {
		if i > 0 {
			q := ps[i-1]
			dLat, dLon := p.LatE7-q.LatE7, p.LonE7-q.LonE7
			n := max(dLat, -dLat, dLon, -dLon)/maxStepE7 + 1
			for k := int64(1); k < n; k++ {
				out = append(out, ECEF(treaty.Position{
					LatE7: q.LatE7 + int64(dLat*k)/n,
					LonE7: q.LonE7 + int64(dLon*k)/n,
				}))
			}
		}
		out = append(out, ECEF(treaty.Position{LatE7: p.LatE7, LonE7: p.LonE7}))
	}
	return out
}

// flatten projects earth-centred points onto a frame's plane.
func flatten(f *Frame, vs []Vec) []point {
	out := make([]point, len(vs))
	for i, v := range vs {
		out[i] = pointOf(f.FromECEF(v))
	}
	return out
}

// pointOf rounds a point of a frame to millimetres, and clamps it to ±farMm.
func pointOf(v Vec) point {
	mm := func(m float64) int64 { return num.Round(min(max(float64(m*1000), -farMm), farMm)) }
	return point{mm(v[0]), mm(v[1])}
}

// Times is a sorted list of times at which a line, zone or clause changes.
type Times []treaty.Time

// timesOf returns the times at which a line or zone changes, and those at which a line, zone or clause changes.
func timesOf(a *treaty.Accord) (redrawn, changed Times) {
	for i := range a.Lines {
		redrawn = append(redrawn, a.Lines[i].From, a.Lines[i].Until)
	}
	for i := range a.Zones {
		redrawn = append(redrawn, a.Zones[i].From, a.Zones[i].Until)
	}
	changed = slices.Clone(redrawn)
	for i := range a.Clauses {
		changed = append(changed, a.Clauses[i].From, a.Clauses[i].Until)
	}
	slices.Sort(redrawn)
	slices.Sort(changed)
	return slices.Compact(redrawn), slices.Compact(changed)
}

// Between returns the times in the interval (from, to].
func (a Times) Between(from, to treaty.Time) Times {
	i, _ := slices.BinarySearch(a, from+1)
	k, _ := slices.BinarySearch(a, to+1)
	return a[min(i, k):k]
}
