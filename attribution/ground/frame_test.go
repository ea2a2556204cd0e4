package ground

import (
	"math/rand/v2"
	"testing"

	"truceline/attribution/num"
	"truceline/treaty"
)

// TestFrame catches an inaccurate conversion: a round trip at 200 km must be within 12 mm (1e-7 degree).
func TestFrame(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 3))
	for range 1000 {
		p := treaty.Position{LatE7: r.Int64N(160e7) - 80e7, LonE7: r.Int64N(360e7) - 180e7, HAEmm: r.Int64N(3e6)}
		f := NewFrame(p)
		v := Vec{(r.Float64() - 0.5) * 400_000, (r.Float64() - 0.5) * 400_000, (r.Float64() - 0.5) * 2000}
		d := f.Local(f.Position(v)).Sub(v)
		if num.Norm3(d[0], d[1], d[2]) > 0.012 {
			t.Fatalf("%v at %v comes back %v off", v, p, d)
		}
	}
}
