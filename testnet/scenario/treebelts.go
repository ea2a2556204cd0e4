package scenario

import "math"

// TreeBelts describes rows of trees around square fields, whose edges run north and east. The belts hide low flyers
// from air sensors. The zero value is open country.
type TreeBelts struct {
	HeightM float64 `yaml:"height_m"`
	EveryM  float64 `yaml:"every_m"`
}

// hide reports whether a belt blocks the straight line between two points, whose heights count from the ground.
func (t TreeBelts) hide(a, b vec) bool {
	if t == (TreeBelts{}) {
		return false
	}
	if a.z > b.z {
		a, b = b, a
	}
	// The line rises from a, so it is lowest at the first belt that it crosses.
	first := min(t.firstCrossing(a.x, b.x), t.firstCrossing(a.y, b.y))
	return first <= 1 && a.z+first*(b.z-a.z) < t.HeightM
}

// firstCrossing returns the share of the way between two coordinates at which the first belt stands. It exceeds 1 if no
// belt lies between them.
func (t TreeBelts) firstCrossing(from, to float64) float64 {
	belt := math.Floor(from/t.EveryM) * t.EveryM
	if to >= from {
		belt += t.EveryM
	}
	return math.Abs((belt - from) / (to - from))
}

func (s *Scenario) checkTreeBelts(p *problems) {
	p.number("sensors.air_mast_m", s.Sensors.AirMastM, 0, 300)
	if s.TreeBelts == (TreeBelts{}) {
		return
	}
	p.number("tree_belts.height_m", s.TreeBelts.HeightM, 1, 60)
	p.number("tree_belts.every_m", s.TreeBelts.EveryM, 50, 50_000)
	p.bad(s.Sensors.AirMastM == 0,
		"tree_belts needs sensors.air_mast_m, the height of the air sensors above the ground")
}
