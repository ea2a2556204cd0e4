package sound

import (
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// isScattered reports whether a candidate's sensors are scattered among too many nearer ones that did not hear it. The
// late arrivals and echoes of a loud blast give thousands of such candidates, and fitting them would be most of a
// search's work. `set` and `sensors` are the results of grid.gather.
//
// A sensor counts against the candidate if it is nearer than most of those in `set`, and has recently heard something
// else, so that it is known to work. The e nations with the most such sensors are left out, so liars hide nothing.
func (g *grid) isScattered(x, y float64, set []int, sensors int) bool {
	s := g.s
	if s.query.goal != findEvents || len(g.active) <= int(2*sensors) {
		return false
	}
	squared := make([]float64, 0, usualRays)
	heard := s.sensorCounts()
	for _, p := range set {
		if i := s.picks[p].sensor; heard[i] == 0 {
			heard[i], squared = 1, append(squared, num.Sq(s.sensors[i].at[0]-x)+num.Sq(s.sensors[i].at[1]-y))
		}
	}
	slices.Sort(squared)
	var skipped [treaty.MaxNations]int
	for _, a := range g.active {
		if num.Sq(a.x-x)+num.Sq(a.y-y) < squared[(len(squared)-1)>>1] && heard[s.sensorOf[a.sensor.station]] == 0 {
			skipped[a.sensor.nation]++
		}
	}
	for _, p := range set {
		heard[s.picks[p].sensor] = 0
	}
	return countWithout(skipped[:len(s.nations)], s.liarsAround(&s.sensors[s.picks[set[0]].sensor])) > sensors
}
