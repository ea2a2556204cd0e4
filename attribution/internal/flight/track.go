package flight

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// track is one thing as one sensor followed it.
type track struct {
	sensor    *sensor
	plots     []*plot
	course    motion.Course // at its last plot
	crossings []*crossing
	sides
}

func (tr *track) nation() treaty.Nation { return tr.sensor.nation }
func (tr *track) first() *plot          { return tr.plots[0] }
func (tr *track) last() *plot           { return tr.plots[len(tr.plots)-1] }

// length returns how long the track lasts, in seconds.
func (tr *track) length() float64 { return motion.Elapsed(tr.first().t, tr.last().t) }

// Times in seconds, distances in metres.
const (
	// minStep is the least time between two plots of a track. Video has many a second.
	minStep = 0.9
	// A track ends after lostAfter without a plot, or after three of its own intervals, but after longestGap at the
	// latest. After that, what appears may be another thing.
	lostAfter, longestGap = 13, 40
	// Accelerations in m/s² of things below and above fastSpeed, in m/s.
	slowAgility, fastAgility, fastSpeed = 5, 25, 110
	// heightGate is how far apart in height two plots of a track may be, besides what it can climb.
	heightGate = 400
	// fitPlots is how many plots give a course.
	fitPlots = 5
	// maxOpen bounds the tracks of one sensor at one time.
	maxOpen = 512
)

// topSpeed returns how fast something of a class may fly, in m/s.
func topSpeed(c treaty.EventClass) float64 {
	switch c {
	case treaty.ClassUAV:
		return 180
	case treaty.ClassMissile, treaty.ClassProjectile:
		return 2500
	}
	return 700
}

// follow joins the sensor's plots into tracks of at least two plots. It also returns the plots beyond maxOpen.
func (s *sensor) follow(land *tiles) (all []*track, dropped []*event.Evidence) {
	slices.SortStableFunc(s.plots, func(a, b plot) int { return cmp.Compare(a.t, b.t) })
	s.markContinued()
	var open []*track
	named := map[trackName]*track{}
	for i := range s.plots {
		p := &s.plots[i]
		tr := named[p.name]
		if tr == nil || !tr.mayReach(p) {
			open = slices.DeleteFunc(open, func(tr *track) bool { return tr.lost(p.t) })
			tr, open = pick(open, p)
		}
		switch {
		case tr == nil && len(open) >= maxOpen:
			dropped = append(dropped, p.source)
			continue
		case tr == nil:
			tr = &track{sensor: s, sides: noSides}
			open, all = append(open, tr), append(all, tr)
		case motion.Elapsed(tr.last().t, p.t) < minStep:
			tr.last().continued = p.continued
			if p.name != (trackName{}) && !p.continued && p.t > tr.last().t {
				land.place(s, p)
				tr.endWith(p, land.redrawn(p.t))
			}
			continue
		}
		land.place(s, p)
		tr.add(p, land.redrawn(p.t))
		if p.name != (trackName{}) {
			named[p.name] = tr
		}
	}
	return slices.DeleteFunc(all, func(tr *track) bool { return len(tr.plots) < 2 }), dropped
}

// markContinued marks the plots whose name the sensor uses again soon.
func (s *sensor) markContinued() {
	next := map[trackName]treaty.Time{}
	for i := range slices.Backward(s.plots) {
		if p := &s.plots[i]; p.name != (trackName{}) {
			t, ok := next[p.name]
			p.continued, next[p.name] = ok && motion.Elapsed(p.t, t) <= longestGap, p.t
		}
	}
}

// mayReach reports whether a plot can continue the track that the sensor has given it to. Sensors reuse numbers.
func (tr *track) mayReach(p *plot) bool {
	l := tr.last()
	dt := motion.Elapsed(l.t, p.t)
	reach := num.Mul(topSpeed(p.source.Detection.Class), dt) + num.Mul(motion.GateSigmas, l.noise+p.noise)
	return l.name == p.name && dt <= longestGap && distance(l.at, p.at) <= reach
}

func (tr *track) lost(t treaty.Time) bool {
	idle := float64(lostAfter)
	if n := len(tr.plots); n > 1 {
		idle = min(max(idle, num.Mul(3.2, motion.Elapsed(tr.plots[n-2].t, tr.last().t))), longestGap)
	}
	return motion.Elapsed(tr.last().t, t) > idle
}

// pick returns the open track that a plot continues, or nil, and the tracks that stay open. Longer tracks go first. If
// the plot fits tracks that came from different sides, nobody can say which is which: they all end.
func pick(open []*track, p *plot) (best *track, stillOpen []*track) {
	var takers []*track
	least, tier := 0.0, 0
	for _, tr := range open {
		rank := min(len(tr.plots), 3)
		if rank < tier {
			continue
		}
		off, fits := tr.offCourse(p)
		if !fits {
			continue
		}
		if rank > tier {
			takers, best, tier = takers[:0], nil, rank
		}
		takers = append(takers, tr)
		if best == nil || off < least {
			best, least = tr, off
		}
	}
	if tier == 3 && slices.ContainsFunc(takers, func(tr *track) bool { return tr.differs(&best.sides) }) {
		return nil, slices.DeleteFunc(open, func(tr *track) bool { return slices.Contains(takers, tr) })
	}
	return best, open
}

// offCourse returns how far a plot lies from the track's prediction, and whether it may be the track's next.
func (tr *track) offCourse(p *plot) (off float64, fits bool) {
	l := tr.last()
	dt := motion.Elapsed(l.t, p.t)
	if l.continued || dt == 0 || dt < minStep && l.name != p.name {
		return 0, false
	}
	// Under another number and another class it is one of the radar's many stray tracks.
	if l.name.number != "" && p.name.number != l.name.number && p.source.Detection.Class != l.source.Detection.Class {
		return 0, false
	}
	var slack float64
	speed := topSpeed(p.source.Detection.Class)
	if len(tr.plots) == 1 {
		off, slack = distance(l.at, p.at), num.Mul(speed, dt)+num.Mul(motion.GateSigmas, l.noise+p.noise)
	} else {
		speed = tr.course.Speed()
		off, slack = distance(tr.course.At(p.t), p.at), courseGate(&tr.course, p.t, p.noise)
	}
	climbs := !l.hasHeight || !p.hasHeight || math.Abs(p.height-l.height) <= heightGate+num.Mul(speed, dt)
	return off, off <= slack && climbs
}

func (tr *track) add(p *plot, redrawn int) {
	tr.plots = append(tr.plots, p)
	tr.course = fit(tr.plots[max(0, len(tr.plots)-fitPlots):])
	tr.noteSide(redrawn)
}

// endWith takes the last plot of a track although it follows the one before within minStep: a missile flies a kilometre
// in that time. It replaces that plot, which keeps the steps long enough for a course, unless both tell of a side.
func (tr *track) endWith(p *plot, redrawn int) {
	switch l := tr.last(); {
	case len(tr.plots) < 2:
	case l.side == p.side || l.side == ground.Unsure:
		tr.plots = tr.plots[:len(tr.plots)-1]
		tr.add(p, redrawn)
	case p.side != ground.Unsure:
		tr.add(p, redrawn)
	}
}

// fit returns the course through some plots.
func fit(ps []*plot) motion.Course {
	return motion.Fit(len(ps), func(i int) motion.Fix {
		return motion.Fix{Time: ps[i].t, At: ps[i].at, Noise: ps[i].noise, Bias: ps[i].bias}
	})
}

// courseGate returns how far from its prediction a plot with some noise may lie, after any manoeuvre.
func courseGate(c *motion.Course, t treaty.Time, noise float64) float64 {
	if c.Speed() > fastSpeed {
		return c.Gate(t, noise, fastAgility)
	}
	return c.Gate(t, noise, slowAgility)
}

// index returns the index of the first plot at or after a time.
func (tr *track) index(t treaty.Time) int {
	i, _ := slices.BinarySearchFunc(tr.plots, t, func(p *plot, t treaty.Time) int { return cmp.Compare(p.t, t) })
	return i
}

// around returns up to n plots on each side of a time, and at least two in all.
func (tr *track) around(t treaty.Time, n int) []*plot {
	i := min(max(tr.index(t), 1), len(tr.plots)-1)
	return tr.plots[max(0, i-n):min(len(tr.plots), i+n)]
}

// covers reports whether a time lies between the track's ends, give or take some seconds.
func (tr *track) covers(t treaty.Time, margin float64) bool {
	return motion.Elapsed(t, tr.first().t) <= margin && motion.Elapsed(tr.last().t, t) <= margin
}

const (
	// overhang is how far beyond its ends a track is compared with another, in seconds.
	overhang = 5
	// Two sensors' places of one thing may differ by leastGate metres and by clockError seconds of flight, besides their
	// errors. These count up to widestError, so that a vague report does not fit everything.
	leastGate, clockError, widestError = 50, 0.5, 400
)

// gate returns how far apart two sensors may place one thing.
func gate(sigma1, sigma2, speed float64) float64 {
	sigma := num.Norm3(min(sigma1, widestError), min(sigma2, widestError), 0)
	return leastGate + num.Mul(3, sigma) + num.Mul(clockError, speed)
}

// passes reports whether the track was at a place, known to some sigma, at a time.
func (tr *track) passes(t treaty.Time, at ground.Vec, sigma float64) bool {
	if !tr.covers(t, overhang) {
		return false
	}
	ps := tr.around(t, 2)
	const farthest = float64(2500*longestGap) + vaguest // rejects nearly all tracks of a long line without a fit
	if v := ps[0].at.Sub(at); v.Dot(v) > num.Sq(farthest) {
		return false
	}
	c := fit(ps)
	return distance(c.At(t), at) <= gate(sigma, num.Norm3(c.Sigma(t), c.Bias, 0), c.Speed())
}

func (tr *track) passesPlot(p *plot) bool { return tr.passes(p.t, p.at, p.sigma()) }
