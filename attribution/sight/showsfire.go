package sight

import (
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A sight line that fits a blast and calls it fire may still be about something else: a radar extrapolates a falling
// bomb back to a gun that does not exist, and an observer's gun may stand beyond the impact of its own shell.

// round is a projectile's flight, as a track or a crater shows it.
type round struct {
	rose     bool       // it was seen to climb from the ground
	lands    ground.Vec // where it comes down
	landsOff float64    // the sigma of that, metres; negative: the place is unknown
}

const (
	// sharpTime is the largest sigma, in seconds, of a time that ties a direction to one blast.
	sharpTime = 2
	// footprintSigmas is how far from a vague report its subject may lie.
	footprintSigmas = 2.5
	// earshot is how far away the subject of a report without a distance may be, metres.
	earshot = 15_000
	// leastClimb is the smallest gain of height that shows a launch, metres.
	leastClimb = 100
)

// Vague reports whether a line has neither a place nor a sharp time, so that it may fit several blasts.
func (w *Line) Vague() bool { return !w.NamesPlace() && (w.SigmaT == 0 || w.SigmaT > sharpTime) }

// ShowsFire reports whether a line that says fire can be held against the party on whose ground a blast was. overLine
// returns how far a point lies beyond the contact line from that ground, in metres.
func (w *Line) ShowsFire(overLine func(ground.Vec) float64) bool {
	if w.round != nil {
		return w.round.rose || w.LandsOver(overLine)
	}
	if w.Vague() {
		for _, p := range w.footprint() {
			if overLine(p) > 0 {
				return false
			}
		}
	}
	return true
}

// LandsOver reports whether the round that a line tells of surely comes down beyond the contact line.
func (w *Line) LandsOver(overLine func(ground.Vec) float64) bool {
	r := w.round
	return r != nil && r.landsOff >= 0 && overLine(r.lands) > float64(2*r.landsOff)
}

// Lands returns where the round that a line tells of comes down, and the sigma of that in metres, if it is known.
func (w *Line) Lands() (at ground.Vec, sigma float64, known bool) {
	if r := w.round; r != nil && r.landsOff >= 0 && w.End == Muzzle {
		return r.lands, r.landsOff, true
	}
	return at, 0, false
}

// footprint returns points that outline the area in which the subject of a vague line may lie.
func (w *Line) footprint() (out []ground.Vec) {
	near, far := 0.0, float64(earshot)
	if w.guessed {
		near, far = num.Exp(w.r-num.Mul(footprintSigmas, w.sigmaR)), num.Exp(w.r+num.Mul(footprintSigmas, w.sigmaR))
	}
	half := math.Pi
	if w.sigmaAz > 0 {
		half = min(half, num.Mul(footprintSigmas, w.sigmaAz))
	}
	const steps = 3
	for k := -steps; k <= steps; k++ {
		sin, cos := num.Sincos(w.az + float64(float64(half*float64(k))/steps))
		for _, r := range [...]float64{near, float64((near + far) / 2), far} {
			p := w.At
			for i := range p {
				p[i] += num.Mul(r, num.Mul(sin, w.east[i])+num.Mul(cos, w.north[i]))
			}
			out = append(out, p)
		}
	}
	return out
}

// climbs reports whether a track shows a launch: it gains more height than its errors explain, and at least half of
// the height above the radar at which it begins. A bomb that is tossed from an aircraft gains less.
func climbs(d *treaty.Detection) bool {
	points := d.Trajectory.Points
	for i := range points {
		first, p := &points[0], &points[i]
		gain := p.Position.HAEmm - first.Position.HAEmm
		aloft := first.Position.HAEmm - d.Pose.Position.HAEmm
		if gain >= max(int64(leastClimb*1000), int64(4*(first.SigmaMm+p.SigmaMm)), aloft/2) {
			return true
		}
	}
	return false
}
