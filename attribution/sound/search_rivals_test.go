package sound

import (
	"math"
	"math/rand/v2"
	"testing"

	"truceline/attribution/ground"
)

// Would catch a sign or a root that is lost: any three arrivals of one sound lead back to it.
func TestOriginsOfThreeArrivals(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	some := func() float64 { return 20_000 * (r.Float64() - 0.5) }
	two := 0
	for range 5000 {
		s := scene{air: air{c: 330 + 20*r.Float64()}}
		x, y, at := some(), some(), 100*r.Float64()
		for i := range 3 {
			v := ground.Vec{some(), some()}
			s.sensors = append(s.sensors, sensor{at: v})
			s.picks = append(s.picks, pick{sensor: i, t: at + math.Hypot(v[0]-x, v[1]-y)/s.air.c})
		}
		best := math.Inf(1)
		origins := s.originsOf([3]int{0, 1, 2})
		for _, o := range origins {
			best = min(best, math.Hypot(o.x-x, o.y-y)+s.air.c*math.Abs(o.t-at))
			for i := range s.picks {
				v := s.sensors[i].at
				if late := o.t + math.Hypot(v[0]-o.x, v[1]-o.y)/s.air.c - s.picks[i].t; math.Abs(late) > 1e-3 {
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
