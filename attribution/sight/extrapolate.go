package sight

import (
	"cmp"

	"truceline/attribution/num"
	"truceline/treaty"
)

// extrapolated marks a trajectory whose ends the node computed, not the radar. The heights of those ends are guesses.
var extrapolated = treaty.Original{Field: "trajectory.launch_point", Value: "extrapolated from the plots by the node"}

// maxImpactErrorM is the largest error of an impact point that Extrapolate reports. Five seconds of a distant shell's
// ascent give its origin to a few hundred metres, but its impact only to a few kilometres.
const maxImpactErrorM = 6000

// Extrapolate adds the missing origin and impact to a trajectory whose points show an unpowered ballistic flight. They
// are needed because the judge itself fits a limited number of trajectories (MaxFlights). For any further ones, the
// judge relies on the origin and impact that the detection reports.
func Extrapolate(d *treaty.Detection) {
	t := d.Trajectory
	if !MayBeBallistic(d) || t.Launch != nil && t.Impact != nil {
		return
	}
	// With an extrapolated end, the judge grades the track by its points alone, and would ignore the radar's own end.
	if gradePoints(t.Points) < gradeTrack(d) {
		return
	}
	f := flightOf(d, maxImpactErrorM)
	if f == nil {
		return
	}
	t.Launch, t.Impact = cmp.Or(t.Launch, f.origin.location()), cmp.Or(t.Impact, f.landing.location())
	d.AddOriginal(extrapolated)
}

func (e *endpoint) location() *treaty.Location {
	mm2 := func(m2 float64) int64 { return num.Round(num.Mul(m2, 1e6)) }
	return &treaty.Location{Position: e.at, Covariance: treaty.Covariance{EE: mm2(e.ee), EN: mm2(e.en), NN: mm2(e.nn)}}
}
