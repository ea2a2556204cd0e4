package lint

import (
	"fmt"
	"math"

	"truceline/treaty"
)

// maxZoneDistanceM is the distance from the line beyond which a zone's coordinates are probably wrong.
const maxZoneDistanceM = 200_000

func (l *linter) checkLines() {
	var spans []span
	for i := range l.a.Lines {
		a := &l.a.Lines[i]
		spans = append(spans, span{a.From, a.Until})
		where := fmt.Sprintf("line %d", i+1)
		if x, y, ok := selfCrossing(a.Vertices, false); ok {
			l.add(Error, "line-crosses-itself", where, "redraw it: inside a loop the sides are undefined",
				"its stretch after vertex %d crosses the one after vertex %d, near %s", x+1, y+1, place(a.Vertices[y]))
		}
		if l.checkCoordinates(where, a.Vertices) {
			l.checkSides(where, a.Vertices)
		}
		for k := range i {
			b := &l.a.Lines[k]
			if !(span{a.From, a.Until}).intersect(span{b.From, b.Until}).empty() && linesCross(a.Vertices, b.Vertices) {
				l.add(Error, "lines-cross", where, "end the old line where the new one begins, or correct one of them",
					"it crosses line %d, and both are in force %s", k+1,
					span{a.From, a.Until}.intersect(span{b.From, b.Until}))
			}
		}
	}
	whole := span{l.a.Founded, l.a.Founded + 1}
	for i := range l.a.Clauses {
		if s := l.inForce(&l.a.Clauses[i]); !s.empty() && whole.until != 0 && (s.until == 0 || s.until > whole.until) {
			whole.until = s.until
		}
	}
	for _, g := range whole.subtract(spans) {
		l.add(Error, "line-gap", "lines", "let each line begin where the one before it ends",
			"no line is in force %s: nobody can be found responsible then", g)
	}
}

func (l *linter) checkZones() {
	for i := range l.a.Zones {
		z := &l.a.Zones[i]
		where := "zone " + z.ID
		if z.Band == nil {
			if x, y, ok := selfCrossing(z.Ring, true); ok {
				l.add(Error, "ring-crosses-itself", where, "redraw it: a zone is one simple ring",
					"its edge after vertex %d crosses the one after vertex %d, near %s", x+1, y+1, place(z.Ring[y]))
			}
			l.checkCoordinates(where, z.Ring)
			l.checkZoneSide(z, where)
		}
		for k := range i {
			l.checkZonePair(&l.a.Zones[k], z)
		}
	}
}

// checkZoneSide warns if a polygonal zone is far from the line, or on the wrong side.
func (l *linter) checkZoneSide(z *treaty.Zone, where string) {
	near, other, together, own := math.Inf(1), math.Inf(1), false, false
	for i := range l.a.Lines {
		n := &l.a.Lines[i]
		if (span{z.From, z.Until}).intersect(span{n.From, n.Until}).empty() {
			continue
		}
		together = true
		other = min(other, minDistanceM(n.Vertices, swapLatLon(z.Ring)), minDistanceM(swapLatLon(n.Vertices), z.Ring))
		for _, p := range z.Ring {
			d := signedDistanceM(n.Vertices, p)
			near = min(near, math.Abs(d))
			own = own || z.Party == "" || (d >= 0) == (z.Party == l.a.Parties[0].Code)
		}
	}
	switch {
	case !together:
		l.add(Warning, "zone-gap", where, "change its dates, or those of the lines", "no line is in "+
			"force during its period")
	case near > maxZoneDistanceM && other <= maxZoneDistanceM:
		l.add(Warning, "out-of-reach", where, "check its coordinates and the line's: GeoJSON has longitude first",
			"it lies %.0f km from the line, and %.0f km with latitude and longitude exchanged in one of the two",
			near/1000, other/1000)
	case near > maxZoneDistanceM:
		l.add(Warning, "out-of-reach", where, "check its coordinates: GeoJSON has longitude first",
			"it lies %.0f km from the line", near/1000)
	case !own:
		l.add(Warning, "wrong-side", where,
			"check the party and the direction of the line: the first party holds its left",
			"it binds %s and lies wholly on the other side: it binds nobody who fires there", z.Party)
	}
}

// checkZonePair warns of conflicts between two zones that are in force at the same time.
func (l *linter) checkZonePair(a, b *treaty.Zone) {
	if (span{a.From, a.Until}).intersect(span{b.From, b.Until}).empty() ||
		a.Party != b.Party && a.Party != "" && b.Party != "" {
		return
	}
	where := "zones " + a.ID + ", " + b.ID
	if a.Band != nil && b.Band != nil && a.Kind == b.Kind {
		x, y := a.Band, b.Band
		if x.FromMm < y.ToMm && y.FromMm < x.ToMm && x.FromMm != y.FromMm {
			l.add(Warning, "widths-overlap", where, "let one begin where the other ends, or both at the same distance",
				"their widths overlap in part")
		}
		return
	}
	if b.Kind == treaty.ZoneExercise {
		a, b = b, a
	}
	if a.Kind != treaty.ZoneExercise || b.Kind == treaty.ZoneExercise || !l.zonesOverlap(a, b) {
		return
	}
	if b.Kind == treaty.ZoneBuffer {
		l.add(Warning, "opposite-rules", where, "move one of them",
			"training in %s is in the buffer, which is under neither party's control", a.ID)
		return
	}
	for i := range l.a.Clauses {
		c := &l.a.Clauses[i]
		if containsID(c.Zones, b.ID) && !l.exceptsZone(c, a.ID) {
			l.add(Warning, "opposite-rules", where, "except it there too, or move one of them",
				"%s is for training, and clause %s forbids %s where the two overlap", a.ID, c.ID, c.Act)
		}
	}
}

func containsID(ids []string, id string) bool {
	for _, x := range ids {
		if x == id {
			return true
		}
	}
	return false
}

// exceptsZone reports whether a clause, or any clause above it, has an exception in the given zone.
func (l *linter) exceptsZone(c *treaty.Clause, zone string) bool {
	for id := c.ID; id != ""; id = id.Parent() {
		c := l.clauseByID[id]
		for _, e := range c.Exceptions {
			if containsID(e.Zones, zone) {
				return true
			}
		}
		if containsID(c.ExceptIn, zone) {
			return true
		}
	}
	return false
}

// zonesOverlap reports whether two zones overlap. For a polygon and a band along the line, it tests only the polygon's
// vertices.
func (l *linter) zonesOverlap(a, b *treaty.Zone) bool {
	if a.Band == nil && b.Band == nil {
		return linesCross(a.Ring, b.Ring) || ringInside(a.Ring, b.Ring) || ringInside(b.Ring, a.Ring)
	}
	if a.Band != nil {
		a, b = b, a
	}
	if a.Band != nil {
		return a.Band.FromMm < b.Band.ToMm && b.Band.FromMm < a.Band.ToMm
	}
	for i := range l.a.Lines {
		for _, p := range a.Ring {
			d := int64(math.Abs(signedDistanceM(l.a.Lines[i].Vertices, p)) * 1000)
			if d >= b.Band.FromMm && d < b.Band.ToMm {
				return true
			}
		}
	}
	return false
}
