package ground

import (
	"math"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Zones returns the zones that contain the whole of a circle in the map's frame, and those that contain any of it.
func (g *Map) Zones(centre Vec, radiusM float64) (containing, touching treaty.ZoneSet) {
	p := pointOf(centre)
	for i := range g.areas {
		a := &g.areas[i]
		depthM := g.depthIn(a, p)
		if depthM >= radiusM {
			containing.Add(a.zone)
		}
		if depthM >= -radiusM {
			touching.Add(a.zone)
		}
	}
	return containing, touching
}

// depthIn returns the distance from p to the edge of an area. It is negative if p lies outside.
func (g *Map) depthIn(a *area, p point) float64 {
	if a.band != nil {
		fromLine, contact := g.nearest(p, false)
		if contact == nil {
			return math.Inf(-1)
		}
		return min(math.Abs(fromLine)-float64(a.band.FromMm)/1000, float64(a.band.ToMm)/1000-math.Abs(fromLine))
	}
	least := num.Sq(farMm / 1000)
	for k := 1; k < len(a.ring); k++ {
		if edge := (segment{a: a.ring[k-1], b: a.ring[k]}); edge.a != edge.b {
			d2, _ := edge.distance(p)
			least = min(least, d2)
		}
	}
	if a.holds(p) {
		return math.Sqrt(least)
	}
	return -math.Sqrt(least)
}
