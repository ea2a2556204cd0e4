package sound

import (
	"math"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
)

// Would catch a part of a partitioned cluster that claims the arrivals of a shot in the next part. The shots lie on
// both sides of each boundary.
func TestShotsWherePartsMeet(t *testing.T) {
	fullset.InCI(t)
	const length, depth = 1_000_000, 5_000
	prepared := func(shots []float64) (*worldtest.World, *scene, []int) {
		w := worldtest.New(1, 7, 6000, length, depth)
		w.Weather(15_000)
		var heard []int
		for i, x := range shots {
			heard = append(heard, w.Shoot(x, 1000, float64(40*i),
				worldtest.Source{Level: 175, Period: 0.01, Reach: 4_000}, nil))
		}
		w.Clutter(6000, 1000)
		b := testFinder(7).Prepare(event.Sort(w.Evidence)).bundle(nil)
		return w, b.sceneOf(b.Everybody(), nil), heard
	}
	w, s, _ := prepared(nil)
	here := func(x, y float64) ground.Vec { return s.frame.Local(w.Frame.Position(ground.Vec{x, y, 0})) }
	var shots []float64
	for _, c := range s.partitionAll(s.clusters()) {
		if c.part == nil || math.IsInf(c.part.east, 1) {
			continue
		}
		for _, off := range [...]float64{-600, -50, 50, 700, 1400, c.overlapM - 50, c.overlapM + 700} {
			shots = append(shots, c.part.east-c.overlapM-here(0, 0)[0]+off)
		}
	}
	if len(shots) < 15 {
		t.Fatalf("%d shots: the line is not divided", len(shots))
	}
	w, s, heard := prepared(shots)
	found := s.searchAll(gridCells, 1000)
	for i, x := range shots {
		at, n := here(x, 1000), 0
		for k := range found {
			f := &found[k].fit
			if math.Hypot(f.state[iEast]-at[0], f.state[iNorth]-at[1]) < 1000 &&
				math.Abs(f.state[iTime]+float64(s.base-w.Start)/1e9-float64(40*i)) < 1 {
				n = max(n, len(f.picks))
			}
		}
		if 2*n < heard[i] {
			t.Errorf("shot at %.0f m: %d of the %d sensors that heard it agree", x, n, heard[i])
		}
	}
}
