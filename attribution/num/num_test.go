package num

import (
	"math"
	"math/rand/v2"
	"testing"
)

// Would catch a wrong coefficient: each function must agree with package math except in the last few bits.
func TestAgainstMath(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 200_000 {
		x, y := 40*r.Float64()-20, 40*r.Float64()-20
		s, c := Sincos(x)
		for _, v := range [...][3]float64{
			{Exp(x), math.Exp(x), math.Exp(x)},
			{Log(math.Abs(x)), math.Log(math.Abs(x)), 1},
			{s, math.Sin(x), 1},
			{c, math.Cos(x), 1},
			{Atan2(y, x), math.Atan2(y, x), 1},
		} {
			if math.Abs(v[0]-v[1]) > 2e-15*math.Max(1, v[2]) {
				t.Fatalf("x %v, y %v: %v, want %v", x, y, v[0], v[1])
			}
		}
	}
	for range 100_000 {
		x, y := 1200*r.Float64()-600, math.Exp(100*r.Float64()-50)
		if e := math.Abs(Exp(x)/math.Exp(x) - 1); e > 1e-13 {
			t.Fatalf("e^%g is off by %g", x, e)
		}
		if e := math.Abs(Log(y) - math.Log(y)); e > 1e-14*(1+math.Abs(math.Log(y))) {
			t.Fatalf("log %g is off by %g", y, e)
		}
		z := 14*r.Float64() - 7
		if e := math.Abs(Phi(z) - 0.5*math.Erfc(-z/math.Sqrt2)); e > 1.5e-7 {
			t.Fatalf("phi(%g) is off by %g", z, e)
		}
	}
	if Atan2(0, 0) != 0 || Atan2(0, -1) != math.Pi || Exp(-800) != 0 || Log(0) != -745 {
		t.Error("the edges changed")
	}
}
