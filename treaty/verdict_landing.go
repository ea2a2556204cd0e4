package treaty

import (
	"slices"
	"time"
)

// A clause on fire applies to a protected zone, a site, if the round lands there. To every other zone it applies if the
// weapon stands there. The tally only counts the ids of clauses, so none of this is part of an accord's rules.

// Landing is what the evidence shows of a shot's round. The zero value shows nothing.
type Landing struct {
	Crossed Crossing
	// The round landed in the zones of `Hit`, and outside those of `Missed`. It may have landed in any other.
	Hit, Missed ZoneSet
}

// Crossing is the proof that a round crossed the line.
type Crossing uint8

// The proofs. Zero means that there is none.
const (
	CrossingHeard   Crossing = iota + 1 // a launch and an impact fit each other, as two unrelated blasts can
	CrossingTracked                     // radars followed the round
)

// SitesOf returns the protected zones that a clause on fire, or one above it, names.
func (a *Accord) SitesOf(id ClauseID) (sites ZoneSet) {
	for i := range a.Clauses {
		c := &a.Clauses[i]
		if c.Act != ActFire || len(c.Zones) == 0 || !id.IsWithin(c.ID) {
			continue
		}
		for k := range a.Zones {
			if a.Zones[k].isSiteOf(c) {
				sites.Add(k)
			}
		}
	}
	return sites
}

func (z *Zone) isSiteOf(c *Clause) bool {
	return z.Kind == ZoneProtected && c.Act == ActFire && slices.Contains(c.Zones, z.ID)
}

// Sites returns the protected zones that any clause on fire names.
func (r *Rules) Sites() ZoneSet { return r.sites }

// landsIn returns how certainly a round of the party with index x landed in one of a clause's sites.
func (r *Rules) landsIn(p *resolvedClause, x int, c *Conduct) (best match) {
	// A site's holder can set off a charge there after any shot of the other party. A heard landing therefore only
	// refines a breach, and never turns a lawful shot into one.
	proven := c.Landing.Crossed == CrossingTracked || c.Landing.Crossed == CrossingHeard && p.ID.Parent() != ""
	for _, i := range p.sites {
		switch z := &r.accord.Zones[i]; {
		case !z.binds(r.accord.Parties[x].Code) || !inSpan(z.From, z.Until, c.Time) || c.Landing.Missed.Has(i):
		case proven && c.Landing.Hit.Has(i):
			return matchSure
		default:
			best = matchMaybe
		}
	}
	return best
}

// The limits of a narrow notice (Accord.IsNarrow).
const (
	NarrowNoticeRadiusM = 2000
	NarrowNoticeSpan    = 6 * time.Hour
)

// IsNarrow reports whether the notice of an exercise or a demolition is so limited in place and time that it casts
// doubt on a heard landing. With a wider one, a party could announce its own immunity.
func (a *Accord) IsNarrow(n *Notice) bool {
	isSmall := func(z Zone) bool { return z.ID == n.Zone && fitsRadius(z.Ring, NarrowNoticeRadiusM) }
	return n.Until.Sub(n.From) <= NarrowNoticeSpan &&
		(n.Area.RadiusM > 0 && n.Area.RadiusM <= NarrowNoticeRadiusM || slices.ContainsFunc(a.Zones, isSmall))
}

// fitsRadius reports whether a ring lies within a radius of the middle of its bounding box.
func fitsRadius(ring []Position, radiusM uint32) bool {
	if len(ring) == 0 {
		return false
	}
	low, high := ring[0], ring[0]
	for _, p := range ring {
		low = Position{LatE7: min(low.LatE7, p.LatE7), LonE7: min(low.LonE7, p.LonE7)}
		high = Position{LatE7: max(high.LatE7, p.LatE7), LonE7: max(high.LonE7, p.LonE7)}
	}
	around := Circle{Position{LatE7: (low.LatE7 + high.LatE7) / 2, LonE7: (low.LonE7 + high.LonE7) / 2}, radiusM}
	return !slices.ContainsFunc(ring, func(p Position) bool { return around.contains(Circle{Centre: p}) != matchSure })
}
