package sight

import (
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A measurement that reports outgoing fire at the place of a blast may still be wrong, because the blast may be an
// impact. A radar can extrapolate a falling bomb back to a gun that does not exist. An observer may hear a real gun
// that stands further away, in the same direction as the impact of its shell.

// round is a projectile's flight, as a track or a crater shows it.
type round struct {
	rose        bool       // set if the track climbs from the ground
	lands       ground.Vec // point of impact
	landsSigmaM float64    // sigma of the point of impact; negative if the impact is unknown

	mayBeAircraft bool // set if the track alone does not prove a projectile
}

const (
	// sharpTimeS is the largest time error (sigma) at which a bearing can still be assigned to one particular blast.
	sharpTimeS = 2
	// footprintSigmas is the size, in sigmas, of the region in which the source of a vague report may lie. A report is
	// vague if it has neither a position nor a precise time.
	footprintSigmas = 2.5
	// earshotM is the greatest assumed range of a report without a distance.
	earshotM = 15_000
	// minClimbM is the smallest gain of height that shows a launch.
	minClimbM = 100
)

// Vague reports whether the measurement w has neither a position nor a precise time, so that it may fit several blasts.
func (w *Line) Vague() bool { return !w.NamesPlace() && (w.SigmaT == 0 || w.SigmaT > sharpTimeS) }

// ShowsFire reports whether the measurement w proves that a blast was outgoing fire, and not an impact. w must be a
// measurement that claims fire at the blast. The callback overLine returns how far a point lies beyond the contact
// line, in metres, as seen from the side on which the blast lies.
func (w *Line) ShowsFire(overLine func(ground.Vec) float64) bool {
	if w.round != nil {
		return w.round.rose && !w.round.mayBeAircraft || w.LandsOver(overLine)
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

// LandsOver reports whether the projectile that w describes lands beyond the contact line by more than two sigmas.
func (w *Line) LandsOver(overLine func(ground.Vec) float64) bool {
	r := w.round
	return r != nil && !r.mayBeAircraft && r.landsSigmaM >= 0 && overLine(r.lands) > float64(2*r.landsSigmaM)
}

// Lands returns the projectile's point of impact and that point's sigma in metres. The result `known` is true only if w
// is a measurement of the projectile's origin that also includes its impact.
func (w *Line) Lands() (at ground.Vec, sigma float64, known bool) {
	if r := w.round; r != nil && r.landsSigmaM >= 0 && w.End == Muzzle {
		return r.lands, r.landsSigmaM, true
	}
	return at, 0, false
}

// footprint returns points that outline the region in which the source of an imprecise measurement may lie.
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

// climbs reports whether a track shows a launch from the ground. The track must gain more height than its errors
// explain. The gain must also be at least half of the first point's height above the radar, which excludes a bomb that
// is tossed from an aircraft.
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
