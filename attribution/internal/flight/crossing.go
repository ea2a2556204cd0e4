package flight

import (
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// sides is where a track has surely been.
type sides struct {
	origin, current ground.Side
	currentAt       int         // the last plot that was surely on the current side
	pending         ground.Side // of the last sure plot
	redrawn         int         // how often the map had changed by then
}

var noSides = sides{origin: ground.Unsure, current: ground.Unsure, pending: ground.Unsure}

// differs reports whether two tracks surely came from different sides, or are on different sides.
func (s *sides) differs(o *sides) bool {
	return s.origin != ground.Unsure && o.origin != ground.Unsure && (s.origin != o.origin || s.current != o.current)
}

// farSigmas is how many sigmas from the line one plot is as sure as two. Radars have outliers, but none so large.
const farSigmas = 15

// noteSide takes in the side of the track's newest plot (rule F1). A change of side needs two sure plots, so a drone
// that hovers over the line does not cross it again and again.
func (tr *track) noteSide(redrawn int) {
	p, i := tr.last(), len(tr.plots)-1
	if redrawn != tr.redrawn { // the line has moved, and not the drone
		tr.sides = noSides
		tr.redrawn = redrawn
	}
	if p.side == ground.Unsure {
		return
	}
	confirmed := p.side == tr.pending || p.side == tr.current || math.Abs(p.depth) > num.Mul(farSigmas, p.sigma())
	tr.pending = p.side
	switch {
	case !confirmed:
		return
	case tr.current == ground.Unsure:
		tr.origin = p.side
	case tr.current != p.side:
		tr.crossings = append(tr.crossings, tr.crossing(tr.currentAt, i))
	}
	tr.current, tr.currentAt = p.side, i
}

// crossing is one sensor's word that something went over a line.
type crossing struct {
	track         *track
	from, to      ground.Side
	t             treaty.Time
	at            ground.Vec
	sigma         float64
	before, after *plot    // the plots that show it
	passage       *Passage // that it belongs to, or nil
}

func (c *crossing) nation() treaty.Nation { return c.track.nation() }

// sealed reports whether the crossing was reported before anybody could copy it.
func (c *crossing) sealed() bool { return c.before.source.Independent && c.after.source.Independent }

func (c *crossing) position() treaty.Position { return c.track.sensor.position(c.at, c.before.height) }

// crossing returns where the track went over the line between two sure plots.
func (tr *track) crossing(before, after int) *crossing {
	c := &crossing{track: tr, before: tr.plots[before], after: tr.plots[after]}
	c.from, c.to = c.before.side, c.after.side
	i := after
	for i > before+1 && (tr.plots[i-1].depth > 0) == (c.after.depth > 0) {
		i--
	}
	a, b := tr.plots[i-1], tr.plots[i]
	part := math.Abs(a.depth) / max(math.Abs(a.depth)+math.Abs(b.depth), 1)
	c.t, c.at = motion.Later(a.t, num.Mul(part, motion.Elapsed(a.t, b.t))), motion.Advance(a.at, b.at.Sub(a.at), part)
	c.sigma = max(a.sigma(), b.sigma())
	return c
}
