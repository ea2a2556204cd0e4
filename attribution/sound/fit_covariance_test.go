package sound

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch a covariance that ignores the risk of a false association. Five sensors hear a shot, and the farthest
// sensor has a false alarm at about the right time. In fits that use it, the 95 % ellipse must contain the gun more
// often with widenForFalseArrival than without.
func TestDoubtHoldsMore(t *testing.T) {
	j := testFinder(6)
	fits, believing, doubting := 0, 0, 0
	for seed := range uint64(200) {
		w := worldtest.New(seed+1, 6, 6, 14_000, 4_000)
		w.Weather(15_000)
		gun := ground.Vec{(w.Rand.Float64() - 0.5) * 10_000, (w.Rand.Float64()*2 - 1) * 6000, 0}
		ways := make([]float64, len(w.At))
		for i, at := range w.At {
			ways[i] = math.Hypot(at[0]-gun[0], at[1]-gun[1])
		}
		deaf := slices.Index(ways, slices.Max(ways))
		w.Shoot(gun[0], gun[1], 100, worldtest.Howitzer, func(i int) bool { return i != deaf })
		w.Arrival(deaf, 100+ways[deaf]/340+2*(w.Rand.Float64()-0.5), treaty.ClassUndetermined, 100, 0.05)
		b := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
		s := b.sceneOf(b.Everybody(), nil)
		all := s.searchAll(gridCells, 10)
		if len(all) != 1 || len(all[0].fit.picks) != len(w.At) {
			continue
		}
		at := s.frame.Local(w.Frame.Position(gun))
		holds := func(f *fit) bool {
			x, y, c := f.state[iEast]-at[0], f.state[iNorth]-at[1], &f.cov
			return (c[1][1]*x*x-2*c[0][1]*x*y+c[0][0]*y*y)/(c[0][0]*c[1][1]-c[0][1]*c[0][1]) < 5.991
		}
		believed, doubted := all[0].fit, all[0].fit
		s.restorePriorVariance(&believed)
		s.widenForFalseArrival(all[0].cluster, &doubted)
		fits++
		if holds(&believed) {
			believing++
		}
		if holds(&doubted) {
			doubting++
		}
	}
	t.Logf("of %d fits with the false arrival, %d hold the gun without doubt and %d with it", fits, believing, doubting)
	if doubting <= believing {
		t.Error("doubt gains nothing")
	}
}
