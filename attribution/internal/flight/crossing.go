package flight

import (
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// sides records on which sides of the line a track has been confirmed.
type sides struct {
	origin, current ground.Side
	currentAt       int // index of the last plot that was clearly on the current side
	// pending is the side of the last plot that lay clearly on one side. It becomes the current side once it is
	// confirmed.
	pending ground.Side
	redrawn int // how many times a line or zone had changed before the last plot
}

var noSides = sides{origin: ground.Unsure, current: ground.Unsure, pending: ground.Unsure}

// differs reports whether two tracks started on different sides or are now on different sides. It is false unless both
// starting sides are known.
func (s *sides) differs(o *sides) bool {
	return s.origin != ground.Unsure && o.origin != ground.Unsure && (s.origin != o.origin || s.current != o.current)
}

// farSigmas is the distance from the line, in sigmas of a plot's error, beyond which one plot suffices to confirm the
// track's side. Radars have outliers, but none so large.
const farSigmas = 15

// noteSide updates the track's side from its newest plot, and records a crossing if the side changed. A change needs
// two plots that are clearly on the new side, so that a drone that hovers over the line does not cross it repeatedly
// (rule F1 in doc.go).
func (tr *track) noteSide(redrawn int) {
	p, i := tr.last(), len(tr.plots)-1
	// If the accord has moved a line, forget the sides, so that the move does not look like a crossing.
	if redrawn != tr.redrawn {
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

// crossing is the point at which one sensor's track went over a line.
type crossing struct {
	track         *track
	from, to      ground.Side
	t             treaty.Time
	at            ground.Vec
	sigma         float64
	before, after *plot // plots clearly on the old side and on the new side
}

func (c *crossing) nation() treaty.Nation { return c.track.nation() }

// sealed reports whether the nation sealed both plots of the crossing before it could have copied them from others.
func (c *crossing) sealed() bool { return c.before.source.Independent && c.after.source.Independent }

func (c *crossing) position() treaty.Position { return c.track.sensor.position(c.at, c.before.height) }

// crossing interpolates the point at which the track went over the line. The arguments are the indices of a plot on the
// old side and of a plot on the new side.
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
