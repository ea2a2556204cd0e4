package scenario

import (
	"testing"

	"truceline/treaty"
)

// Would catch a mast that does not lift an air radar over the trees.
func TestPlayShotWithDrone(t *testing.T) {
	s, target := Default(), treaty.Position{LatE7: 45e7, LonE7: 61e7}
	s.TreeBelts = TreeBelts{HeightM: 12, EveryM: 700}
	shot := Shot{Party: "A", At: target, Drone: &Drone{From: shifted(target, vec{y: 3000}), HeightM: 10, SpeedMS: 20}}
	plots := func(mastM float64) (n int) {
		radar := Radar{
			ID: "r", Nation: "POL", At: shifted(target, vec{x: 1000, y: 1500}), RangeM: AirRangeM,
			MastM: mastM,
		}
		for _, f := range s.PlayShot(shot, nil, radar).Feed["POL"] {
			if f.Detection.Status == nil {
				n++
			}
		}
		return n
	}
	if low, high := plots(3), plots(60); low > 0 || high == 0 {
		t.Errorf("%d reports from a low mast, and %d from a high one", low, high)
	}
}
