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

// track is the sequence of one sensor's plots of one object.
type track struct {
	sensor    *sensor
	plots     []*plot
	course    motion.Course // fitted at the last plot
	crossings []*crossing
	// topSpeedMps is the highest speed between consecutive plots. No fitted course is faster.
	topSpeedMps float64
	sides
}

func (tr *track) nation() treaty.Nation { return tr.sensor.nation }
func (tr *track) first() *plot          { return tr.plots[0] }
func (tr *track) last() *plot           { return tr.plots[len(tr.plots)-1] }

// durationS returns the time from the track's first plot to its last.
func (tr *track) durationS() float64 { return motion.Elapsed(tr.first().t, tr.last().t) }

// Parameters of the tracker.
const (
	// minStepS is the shortest time between two plots of a track. Video produces many plots per second.
	minStepS = 0.9
	// A track ends if it gets no plot for lostAfterS or for three of its own update intervals, whichever is longer.
	// That wait is capped at longestGapS. After so long a gap, a new plot may be a different object.
	lostAfterS, longestGapS = 13, 40
	// Objects slower than fastSpeedMps manoeuvre with up to slowAccelMps2, and faster ones with up to fastAccelMps2.
	slowAccelMps2, fastAccelMps2, fastSpeedMps = 5, 25, 110
	// heightGateM is the allowed height difference between consecutive plots, in addition to the possible climb.
	heightGateM = 400
	// fitPlots is the number of plots to which a course is fitted.
	fitPlots = 5
	// maxOpen bounds the simultaneous tracks of one sensor.
	maxOpen = 512
)

// topSpeed returns the greatest speed of an object of class c, in m/s.
func topSpeed(c treaty.EventClass) float64 {
	switch c {
	case treaty.ClassUAV:
		return 180
	case treaty.ClassMissile, treaty.ClassProjectile:
		return 2500
	}
	return 700
}

// follow associates the sensor's plots into tracks of at least two plots. It also returns the plots that it dropped
// because the sensor had reached its limit of simultaneous tracks (maxOpen).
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
			tr, open = associate(open, p)
		}
		switch {
		case tr == nil && len(open) >= maxOpen:
			dropped = append(dropped, p.source)
			continue
		case tr == nil:
			tr = &track{sensor: s, sides: noSides}
			open, all = append(open, tr), append(all, tr)
		case motion.Elapsed(tr.last().t, p.t) < minStepS:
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

// markContinued marks each plot that is followed, within longestGapS, by another plot to which the sensor gave the same
// track identifier.
func (s *sensor) markContinued() {
	next := map[trackName]treaty.Time{}
	for i := range slices.Backward(s.plots) {
		if p := &s.plots[i]; p.name != (trackName{}) {
			t, ok := next[p.name]
			p.continued, next[p.name] = ok && motion.Elapsed(p.t, t) <= longestGapS, p.t
		}
	}
}

// mayReach reports whether p can physically continue the track to which the sensor assigned it. The check is needed
// because sensors reuse track numbers.
func (tr *track) mayReach(p *plot) bool {
	l := tr.last()
	dt := motion.Elapsed(l.t, p.t)
	reach := num.Mul(topSpeed(p.source.Detection.Class), dt) + num.Mul(motion.GateSigmas, l.noise+p.noise)
	return l.name == p.name && dt <= longestGapS && distance(l.at, p.at) <= reach
}

func (tr *track) lost(t treaty.Time) bool {
	idle := float64(lostAfterS)
	if n := len(tr.plots); n > 1 {
		idle = min(max(idle, num.Mul(3.2, motion.Elapsed(tr.plots[n-2].t, tr.last().t))), longestGapS)
	}
	return motion.Elapsed(tr.last().t, t) > idle
}

// associate returns the active track that the plot p continues, or nil. It also returns the tracks that remain active.
// Longer tracks have priority. If p fits several tracks of three or more plots, and those come from different sides of
// the line, the association is ambiguous, and all those tracks end.
func associate(open []*track, p *plot) (best *track, stillOpen []*track) {
	var candidates []*track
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
			candidates, best, tier = candidates[:0], nil, rank
		}
		candidates = append(candidates, tr)
		if best == nil || off < least {
			best, least = tr, off
		}
	}
	if tier == 3 && slices.ContainsFunc(candidates, func(tr *track) bool { return tr.differs(&best.sides) }) {
		return nil, slices.DeleteFunc(open, func(tr *track) bool { return slices.Contains(candidates, tr) })
	}
	return best, open
}

// offCourse returns the distance of p from the track's predicted position, and whether p is close enough to continue
// the track.
func (tr *track) offCourse(p *plot) (off float64, fits bool) {
	l := tr.last()
	dt := motion.Elapsed(l.t, p.t)
	if l.continued || dt == 0 || dt < minStepS && l.name != p.name {
		return 0, false
	}
	// Radars report many false tracks. If p differs from the last plot in both the sensor's track number and the class,
	// assume that p belongs to such a false track, and not to tr.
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
	climbs := !l.hasHeight || !p.hasHeight || math.Abs(p.height-l.height) <= heightGateM+num.Mul(speed, dt)
	return off, off <= slack && climbs
}

func (tr *track) add(p *plot, redrawn int) {
	if len(tr.plots) > 0 {
		tr.topSpeedMps = max(tr.topSpeedMps, distance(tr.last().at, p.at)/motion.Elapsed(tr.last().t, p.t))
	}
	tr.plots = append(tr.plots, p)
	tr.course = fit(tr.plots[max(0, len(tr.plots)-fitPlots):])
	tr.noteSide(redrawn)
}

// endWith adds a track's final plot p, although p comes sooner after the previous plot than the minimum interval
// (minStepS) allows. The final plot matters because a missile flies a kilometre in that time. p replaces the previous
// plot, so that the intervals stay long enough to fit a course. If the two plots lie on different sides of the line,
// both are kept.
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

// fit returns the least-squares course through the plots.
func fit(ps []*plot) motion.Course {
	return motion.Fit(len(ps), func(i int) motion.Fix {
		return motion.Fix{Time: ps[i].t, At: ps[i].at, Noise: ps[i].noise, Bias: ps[i].bias}
	})
}

// courseGate returns how far a plot with the given noise may lie from the course's prediction for time t, allowing for
// any manoeuvre.
func courseGate(c *motion.Course, t treaty.Time, noise float64) float64 {
	if c.Speed() > fastSpeedMps {
		return c.Gate(t, noise, fastAccelMps2)
	}
	return c.Gate(t, noise, slowAccelMps2)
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

// covers reports whether t lies between the times of the track's first and last plots, give or take the given margin in
// seconds.
func (tr *track) covers(t treaty.Time, margin float64) bool {
	return motion.Elapsed(t, tr.first().t) <= margin && motion.Elapsed(tr.last().t, t) <= margin
}

const (
	// overhangS is how far a track is extrapolated beyond its ends for comparison with another.
	overhangS = 5
	// Two sensors' positions of one object may differ by the sum of minGateM, the distance flown in clockErrorS, and a
	// margin for their errors. Each error is capped at maxGateSigmaM, so that a vague report does not match every
	// track.
	minGateM, clockErrorS, maxGateSigmaM = 50, 0.5, 400
)

// gate returns how far apart two sensors' positions may be, in metres, and still belong to one object.
func gate(sigma1, sigma2, speed float64) float64 {
	sigma := num.Norm3(min(sigma1, maxGateSigmaM), min(sigma2, maxGateSigmaM), 0)
	return minGateM + num.Mul(3, sigma) + num.Mul(clockErrorS, speed)
}

// passes reports whether, at time t, the track was at the given position within the errors of both. sigma is the
// position's error in metres.
func (tr *track) passes(t treaty.Time, at ground.Vec, sigma float64) bool {
	if !tr.covers(t, overhangS) {
		return false
	}
	ps := tr.around(t, 2)
	// The contact line is long, so nearly all tracks are far away. This coarse test rejects them without the cost of a
	// fit.
	const farthest = float64(2500*longestGapS) + maxPlotSigmaM
	flownS := float64(2*motion.Elapsed(ps[0].t, ps[len(ps)-1].t)) + math.Abs(motion.Elapsed(ps[0].t, t)) + clockErrorS
	reachM := minGateM + float64(5*maxGateSigmaM) + num.Mul(tr.topSpeedMps, flownS)
	if v := ps[0].at.Sub(at); v.Dot(v) > num.Sq(min(farthest, reachM)) {
		return false
	}
	c := fit(ps)
	return distance(c.At(t), at) <= gate(sigma, num.Norm3(c.Sigma(t), c.Bias, 0), c.Speed())
}

func (tr *track) passesPlot(p *plot) bool { return tr.passes(p.t, p.at, p.sigma()) }
