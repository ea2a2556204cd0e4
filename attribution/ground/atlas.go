package ground

import (
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Atlas is all that an accord ever draws on the land, and when that changes. It is immutable.
type Atlas struct {
	// Redrawn is when lines or zones change, Changed when these or clauses do.
	Redrawn, Changed Times
	// Watches says whose evidence counts where.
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

// At is the map around a frame's anchor at a time.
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

// addSegments adds a part of a line to a map.
func (m *Atlas) addSegments(g *Map, l *treaty.Line, ps []point) {
	s := segment{sigma: float64(l.SigmaMm) / 1000}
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

// addArea adds a zone to a map if it is in force.
func (m *Atlas) addArea(g *Map, f *Frame, zone int, t treaty.Time) {
	if z := &m.accord.Zones[zone]; inForce(z.From, z.Until, t) {
		a := area{zone: zone, kind: z.Kind, ring: flatten(f, m.rings[zone]), band: z.Band}
		a.low, a.high = box(a.ring)
		g.areas = append(g.areas, a)
	}
}

// inForce reports whether t lies in [from, until).
func inForce(from, until, t treaty.Time) bool { return t >= from && (until == 0 || t < until) }

// maxStep is how long a drawn stretch may be before it is divided, in 1e-7 degree: 2 km of latitude. GeoJSON (RFC 7946
// 3.1.1) draws lines straight in longitude and latitude; over 2 km that differs from straight on the ground by less
// than 0.2 m at 60 degrees, over 150 km by half a kilometre.
const maxStep = 180_000

// ecefAll converts the vertices of a line or ring, dividing long stretches.
func ecefAll(ps []treaty.Position) []Vec {
	out := make([]Vec, 0, len(ps))
	for i, p := range ps {
		if i > 0 {
			q := ps[i-1]
			dLat, dLon := p.LatE7-q.LatE7, p.LonE7-q.LonE7
			n := max(dLat, -dLat, dLon, -dLon)/maxStep + 1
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

// flatten lays earth-centred points into a frame's plane.
func flatten(f *Frame, vs []Vec) []point {
	out := make([]point, len(vs))
	for i, v := range vs {
		out[i] = pointOf(f.FromECEF(v))
	}
	return out
}

// pointOf rounds a point of a frame, and keeps it within the plane's bounds.
func pointOf(v Vec) point {
	mm := func(m float64) int64 { return num.Round(min(max(float64(m*1000), -farMm), farMm)) }
	return point{mm(v[0]), mm(v[1])}
}

// Times are moments at which something changes, rising.
type Times []treaty.Time

// timesOf are those at which the map is redrawn, and those at which anything changes that an act is judged by.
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

// Between are those after one moment and up to another.
func (a Times) Between(from, to treaty.Time) Times {
	i, _ := slices.BinarySearch(a, from+1)
	k, _ := slices.BinarySearch(a, to+1)
	return a[min(i, k):k]
}
