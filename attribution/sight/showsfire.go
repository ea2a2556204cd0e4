package sight

import (
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A sight line that fits a blast and reports fire may still be wrong. A radar can extrapolate a falling bomb back to a
// gun that does not exist, and the gun that an observer heard may stand beyond the impact of its own shell.

// round is a projectile's flight, as a track or a crater shows it.
type round struct {
	rose        bool       // set if the track climbs from the ground
	lands       ground.Vec // point of impact
	landsSigmaM float64    // sigma of lands; negative if the impact is unknown
}

const (
	// sharpTimeS is the largest time sigma at which a bearing is tied to a single blast.
	sharpTimeS = 2
	// footprintSigmas is the size of a vague report's error region, in sigmas.
	footprintSigmas = 2.5
	// earshotM is the greatest assumed range of a report without a distance.
	earshotM = 15_000
	// minClimbM is the smallest gain of height that shows a launch.
	minClimbM = 100
)

// Vague reports whether the line has neither a position nor a precise time, so that it may fit several blasts.
func (w *Line) Vague() bool { return !w.NamesPlace() && (w.SigmaT == 0 || w.SigmaT > sharpTimeS) }

// ShowsFire reports whether a line that reports fire can be held against the party on whose ground the blast was.
// overLine returns how far a point lies beyond the contact line from that ground, in metres.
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

// LandsOver reports whether the line's round lands beyond the contact line by more than two sigmas.
func (w *Line) LandsOver(overLine func(ground.Vec) float64) bool {
	r := w.round
	return r != nil && r.landsSigmaM >= 0 && overLine(r.lands) > float64(2*r.landsSigmaM)
}

// Lands returns the impact point of the round whose origin the line gives, and its sigma in metres, if they are known.
func (w *Line) Lands() (at ground.Vec, sigma float64, known bool) {
	if r := w.round; r != nil && r.landsSigmaM >= 0 && w.End == Muzzle {
		return r.lands, r.landsSigmaM, true
	}
	return at, 0, false
}

// footprint returns points that outline the error region of a vague line.
func (w *Line) footprint() (out []ground.Vec) {
	near, far := 0.0, float64(earshotM)
	if w.logRange {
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

// climbs reports whether a track shows a launch: it gains more height than its errors explain, and at least half of its
// initial height above the radar. A bomb that is tossed from an aircraft gains less.
func climbs(d *treaty.Detection) bool {
	points := d.Trajectory.Points
	for i := range points {
		first, p := &points[0], &points[i]
		gain := p.Position.HAEmm - first.Position.HAEmm
		aloft := first.Position.HAEmm - d.Pose.Position.HAEmm
		if gain >= max(int64(minClimbM*1000), int64(4*(first.SigmaMm+p.SigmaMm)), aloft/2) {
			return true
		}
	}
	return false
}
