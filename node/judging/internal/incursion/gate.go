package incursion

import (
	"math"
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// Gates lie gateStepM apart, up to gateReachM beyond the widest buffer.
	gateStepM, gateReachM = 250, 2000
	// An inner gate lies at least innerSteps inside the ground of origin. Otherwise a party could drive laps from just
	// over the line, and so invent an incursion into its own ground.
	innerSteps = 2
	// minMarginM is the least distance from a gate at which an object is clearly on one side of it. Without a margin, a
	// vehicle that is parked on a gate would pass it again and again.
	minMarginM = 10
	// An object has passed a gate once it is passSigmas standard deviations beyond it. Its first plot places it on one
	// side with startSigmas, or else a coarse radar would not count at the gates near the rim of its view.
	passSigmas, startSigmas = 1.5, 1
	// maxLeap bounds the gates that a track passes between two plots. The distance from the line jumps beyond its ends.
	maxLeap = 4
	// longestApproach bounds the time for which a track is extrapolated back to the line.
	longestApproach = 30 * time.Minute
	// The map is cut into cubes of tileM, so that the cost of a plot does not depend on the length of the line.
	tileM, maxTiles = 4000, 2048
)

// pass is one track crossing one gate.
type pass struct {
	sensor sensorKey
	ref    treaty.Ref
	class  treaty.EventClass
	// `time` is when the object passed the gate. `crossed` is when it crossed the line, or `time` if it has not yet.
	time, crossed treaty.Time
	// `from` is the index of the party from whose side the object moves away.
	from int
	// gate is the gate's distance beyond the line in the direction of travel, in steps.
	gate int
	// held is true if the gate lies on a party's ground or on its edge, and deep if it lies innerSteps further inside.
	held, deep bool
	// place and foot are the nearest point of the line.
	place treaty.Position
	foot  ground.Vec
}

// gates finds the passes of tracks.
type gates struct {
	accord *treaty.Accord
	rules  *treaty.Rules
	atlas  *ground.Atlas
	last   int // the number of gates on each side of the line
	tiles  map[tileKey]*tile
}

type tileKey struct {
	centre  ground.Vec
	redrawn int
}

type tile struct {
	frame ground.Frame
	land  *ground.Map
}

func newGates(a *treaty.Accord) *gates {
	var bufferMm int64
	for _, z := range a.Zones {
		if z.Kind != treaty.ZoneBuffer {
			continue
		}
		if z.Band != nil {
			bufferMm = max(bufferMm, z.Band.ToMm)
		}
		for _, p := range z.Ring {
			mm, _ := a.FromLine(p, max(z.From, a.Founded))
			bufferMm = max(bufferMm, mm)
		}
	}
	return &gates{
		accord: a, rules: treaty.NewRules(a), atlas: ground.NewAtlas(a),
		last: int(bufferMm/1000+gateReachM) / gateStepM, tiles: map[tileKey]*tile{},
	}
}

// redrawn returns how often the map has changed by time t.
func (g *gates) redrawn(t treaty.Time) int { return len(g.atlas.Redrawn.Between(math.MinInt64, t)) }

func (g *gates) tileOf(p *Plot) *tile {
	key := tileKey{redrawn: g.redrawn(p.time)}
	for i, x := range p.at {
		key.centre[i] = num.Mul(math.Round(x/tileM), tileM)
	}
	if g.tiles[key] == nil {
		if len(g.tiles) == maxTiles {
			clear(g.tiles)
		}
		near := ground.NewFrame(p.origin)
		frame := ground.NewFrame(level(near.Position(near.FromECEF(key.centre))))
		g.tiles[key] = &tile{frame, g.atlas.At(&frame, p.time).Excerpt(float64(tileM + (g.last+maxLeap)*gateStepM))}
	}
	return g.tiles[key]
}

// towardsLine returns the earth-centred unit vector from a plot to the line, or zero if there is none.
func (g *gates) towardsLine(p *Plot) (unit ground.Vec) {
	tile := g.tileOf(p)
	foot, ok := tile.land.NearestContact(tile.frame.FromECEF(p.at))
	way := ground.ECEF(level(tile.frame.Position(foot))).Sub(p.at)
	if length := math.Sqrt(way.Dot(way)); ok && length > 1 {
		unit = advance(unit, way, 1/length)
	}
	return unit
}

// isNear reports whether a plot is near enough to the line for its track to pass a gate.
func (g *gates) isNear(p *Plot) bool {
	tile := g.tileOf(p)
	at := tile.frame.FromECEF(p.at)
	foot, ok := tile.land.NearestContact(at)
	return ok && math.Hypot(at[0]-foot[0], at[1]-foot[1]) < float64((g.last+maxLeap)*gateStepM)
}

// strips is a range of strips. Strip n lies between the gates n and n+1, counted into the first party's side. So an
// object is beyond the gates up to `low`, and before those above `high`.
type strips struct{ low, high int }

// stripsOf returns the strips that a point reaches with the given number of standard deviations.
func (t *tile) stripsOf(at ground.Vec, varianceM2, sigmas float64) strips {
	depth, margin := t.land.Depth(t.frame.FromECEF(at), 0), max(minMarginM, num.Mul(sigmas, math.Sqrt(varianceM2)))
	return strips{int(math.Floor((depth - margin) / gateStepM)), int(math.Floor((depth + margin) / gateStepM))}
}

// passes returns the gates that a track has passed with its latest plot. An object stays on its side of a gate until
// it is clearly on the other, so its error may span several gates.
func (g *gates) passes(t *track, notices *treaty.LedgerFacts) (out []pass) {
	tile := g.tileOf(&t.last)
	if g.redrawn(t.first.time) != g.redrawn(t.last.time) { // the gates have moved, and not the object
		t.first, t.side = t.last, tile.stripsOf(t.at, t.pp, passSigmas)
	} else if t.plots == confirmPlots {
		t.side = tile.stripsOf(t.first.at, t.first.varianceM2, startSigmas)
	}
	was, now := t.side, tile.stripsOf(t.at, t.pp, passSigmas)
	t.side = strips{max(now.low, min(was.low, now.high)), min(now.high, max(was.high, now.low))}
	low, high, from := was.high, now.low, 1
	if low >= high {
		low, high, from = now.high, was.low, 0
	}
	if high-low > maxLeap || t.class() == 0 {
		return nil
	}
	for gate := max(low+1, -g.last); gate <= min(high, g.last); gate++ {
		if p, ok := g.describe(t, tile, gate, from, notices); ok {
			out = append(out, p)
		}
	}
	return out
}

// describe returns a track's pass of a gate, which is numbered as in strips. ok is false if the pass does not count.
func (g *gates) describe(t *track, tile *tile, gate, from int, notices *treaty.LedgerFacts) (p pass, ok bool) {
	at := tile.frame.FromECEF(t.at)
	foot, ok := tile.land.NearestContact(at)
	if !ok {
		return p, false
	}
	depth := tile.land.Depth(at, 0)
	behind := func(steps int) ground.Vec { // the middle of the strip behind a gate, as seen from the line
		return advance(foot, at.Sub(foot), math.Copysign(float64(steps*gateStepM+gateStepM/2), float64(gate))/depth)
	}
	steps := max(gate, -gate)
	probes := []ground.Vec{foot, behind(steps), behind(max(0, steps-innerSteps))}
	spots := tile.land.Points(nil, probes, []float64{1, 1, 1})
	p = pass{
		sensor: t.last.sensor, ref: t.last.ref, class: t.class(), time: t.last.time, crossed: t.last.time,
		from: from, gate: gate, held: spots[1].Odds[2] == 0, place: level(tile.frame.Position(foot)),
	}
	p.foot, p.deep = ground.ECEF(p.place), p.held && steps >= innerSteps && spots[2].Odds[2] == 0
	if from == 0 {
		p.gate = -gate
	}
	if p.gate > 0 {
		seconds := min(math.Abs(depth)/t.speed(), longestApproach.Seconds())
		p.crossed = p.time.Add(-time.Duration(seconds) * time.Second)
	}
	return p, g.atlas.Watches.At(p.place, p.time).Counts(p.sensor.nation) && !g.excused(&p, spots[0].Treaty(), notices)
}

// excused reports whether the accord expressly allows the object to cross, at a crossing point or after a notice.
func (g *gates) excused(p *pass, place treaty.Spot, notices *treaty.LedgerFacts) (excused bool) {
	place.Holds[p.from], place.Holds[1-p.from] = 0, treaty.Whole
	did := treaty.Conduct{
		Act: treaty.ActIncursion, Time: p.time, Weapons: []treaty.Hypothesis{{Class: p.class, Odds: treaty.Whole}},
		Places: []treaty.Spot{place}, Region: treaty.Circle{Centre: p.place, RadiusM: 1},
	}
	if !g.accord.Forbids(treaty.ActIncursion) {
		did.Act = treaty.ActCrossing
	}
	did.Owner[p.from] = treaty.Whole
	for _, charge := range g.rules.Weigh(&did, notices) {
		if charge.Clause.Act != did.Act || charge.Class == 0 || charge.Area == 0 {
			continue
		}
		if charge.Exempt == 0 {
			return false
		}
		excused = true
	}
	return excused
}
