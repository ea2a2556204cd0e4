package sound

import (
	"math"
	"math/rand/v2"
	"testing"

	"truceline/attribution/ground"
)

// Would catch a wrong sign or a lost root: the origins of any three arrivals of a sound must include its source.
func TestOriginsOfThreeArrivals(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	some := func() float64 { return 20_000 * (r.Float64() - 0.5) }
	two := 0
	for range 5000 {
		s := scene{air: air{speedMps: 330 + 20*r.Float64()}}
		x, y, at := some(), some(), 100*r.Float64()
		for i := range 3 {
			v := ground.Vec{some(), some()}
			s.sensors = append(s.sensors, sensor{at: v})
			s.picks = append(s.picks, pick{sensor: i, timeS: at + math.Hypot(v[0]-x, v[1]-y)/s.air.speedMps})
		}
		best := math.Inf(1)
		origins := s.originsOf([3]int{0, 1, 2})
		for _, o := range origins {
			best = min(best, math.Hypot(o.x-x, o.y-y)+s.air.speedMps*math.Abs(o.t-at))
			for i := range s.picks {
				v := s.sensors[i].at
				late := o.t + math.Hypot(v[0]-o.x, v[1]-o.y)/s.air.speedMps - s.picks[i].timeS
				if math.Abs(late) > 1e-3 {
					t.Fatalf("%+v would be heard %g s late", o, late)
				}
			}
		}
		if len(origins) == 2 {
			two++
		}
		if best > 1 {
			t.Fatalf("from %.0f, %.0f at %.3f s came %v: %v", x, y, at, s.picks, origins)
		}
	}
	if two == 0 {
		t.Error("three arrivals never had two origins")
	}
}
