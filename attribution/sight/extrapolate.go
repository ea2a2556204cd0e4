package sight

import (
	"cmp"

	"truceline/attribution/num"
	"truceline/treaty"
)

// extrapolated marks a trajectory whose ends its node has computed. Their heights are guesses.
var extrapolated = treaty.Original{Field: "trajectory.launch_point", Value: "extrapolated from the plots by the node"}

// vaguestImpact is the largest error of an impact that Extrapolate states, in metres. Five seconds of a far shell's
// ascent give its origin to some hundred metres, but its impact only to some kilometres.
const vaguestImpact = 6000

// Extrapolate adds the missing origin and impact to a trajectory whose points are a free flight. A judge computes only
// MaxFlights of each nation itself, and takes the others by these ends.
func Extrapolate(d *treaty.Detection) {
	t := d.Trajectory
	if !MayBeBallistic(d) || t.Launch != nil && t.Impact != nil {
		return
	}
	f := flightOf(d, vaguestImpact)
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
