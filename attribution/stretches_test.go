package attribution

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// One stretch reaches a limit of the search. Would catch a limit for the whole line, which would then hide what the
// same nations observe 300 km away.
func TestNoStretchUsesUpTheLimitsOfAnother(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	const fewEvents = 4
	shots := func(w *worldtest.World, n int) {
		w.Weather(10_000)
		for i := range n {
			w.Shoot(500*float64(i), 2500, 40*float64(i), fieldGun, nil)
		}
	}
	barrageOf := func(w *worldtest.World, _ int) {
		w.Weather(10_000)
		w.Barrage(2500, 3000, 25, fieldGun, nil)
	}
	launchPoints := func(w *worldtest.World, n int) {
		for i := range n {
			gun := ground.Vec{float64(i%40)*1000 - 20_000, 3000, 0}
			for nation := range 2 {
				w.Witness(nation, ground.Vec{gun[0], -3000, 0}, float64(10+i/40*8), 0.5, treaty.ModalityWeaponRadar,
					func(d *treaty.Detection) { d.Class, d.Location = treaty.ClassArtillery, w.Location(gun, 20) })
			}
		}
	}
	trackedRounds := func(w *worldtest.World, n int) {
		for i := range n {
			for nation := range 3 {
				gun := ground.Vec{float64(i)*1500 - 20_000, 4000, 0}
				w.Radar(nation, ground.Vec{gun[0] + 1000*float64(nation), -7000, 0}, gun, 100, 450, 0.7, math.Pi, 6)
			}
		}
	}
	tanks := func(w *worldtest.World, n int) {
		for i := range n {
			x, own := float64(i%50)*800-20_000, len(w.Evidence)
			begin := 10 + 100*float64(i/50) + 200/float64(n) // the single tank is the last
			w.Sees([]int{0, 1, 2, 3}, treaty.ClassVehicle, "", [2]float64{x, 200}, [2]float64{x, -200}, begin, begin+40)
			for _, e := range w.Evidence[own:] {
				e.Detection.Sensor += treaty.SensorID(rune('A' + i))
			}
		}
	}
	for _, c := range []struct {
		name    string
		happens func(w *worldtest.World, n int)
		many    int
		limit   int // the events that the busy stretch must not exceed
	}{
		{"shots", shots, 2 * fewEvents, fewEvents},
		{"dense fire", barrageOf, 0, fewEvents},
		{"launch points", launchPoints, 1100, 256},
		{"tracked rounds", trackedRounds, 24, 24},
		{"tanks", tanks, 100, 64},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := DefaultParams()
			p.MaxEvents = fewEvents
			net := treatytest.NewWith(8, func(a *treaty.Accord) { moving(a); worldtest.TwoStretches(a) }).Net
			j, err := New(Config{Net: net, Params: p})
			if err != nil {
				t.Fatal(err)
			}
			w := worldtest.New(5, 4, 40, 12_000, 3_000)
			isFar := func(e Event) bool { return e.Position.LonE7 > 40e7 }
			w.Far(func(far *worldtest.World) { c.happens(far, 1) })
			alone := j.Associate(of(w.Evidence))
			c.happens(w, c.many)
			all := j.Associate(of(w.Evidence))
			far := slices.DeleteFunc(slices.Clone(all), func(e Event) bool { return !isFar(e) })
			if len(alone) == 0 || len(far) != len(alone) {
				t.Fatalf("the far stretch has %d events, and %d while the other is quiet", len(far), len(alone))
			}
			if tracked := alone[0].Landing != nil; tracked && (far[0].Landing == nil ||
				far[0].Covariance.EE > 2*alone[0].Covariance.EE) {
				t.Errorf("the far round has lost its tracks: %+v", far[0])
			}
			if busy := len(all) - len(far); busy == 0 || busy > c.limit {
				t.Errorf("the busy stretch has %d events, want 1 to %d", busy, c.limit)
			}
		})
	}
}
