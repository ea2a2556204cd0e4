package flight

import (
	"truceline/attribution/event"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// Same reports whether a and b may describe the same passage.
func Same(a, b *treaty.Passage) bool {
	return a.Towards == b.Towards && event.Within(a.Time, b.Time, sameshot.PassageWindow) &&
		distance(surface(a.Position), surface(b.Position)) <= sameshot.PassageRadius
}

// Judged searches the known passages for one that matches g and already has a verdict. It returns the nearest match, or
// nil.
func Judged(g *treaty.Passage, known treaty.Passages) (found *treaty.Passage) {
	least := 0.0
	for i := range known {
		o := &known[i]
		if o.Verdict.IsZero() || !Same(o, g) {
			continue
		}
		away := distance(surface(o.Position), surface(g.Position))
		cost := num.Norm3(away, num.Mul(birdSpeedMps, motion.Elapsed(o.Time, g.Time)), 0)
		if found == nil || cost < least {
			found, least = o, cost
		}
	}
	return found
}
