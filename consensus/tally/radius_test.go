package tally

import (
	"math"
	"math/rand/v2"
	"testing"

	"truceline/treaty"
)

// TestRadius95 compares the integer arithmetic with a floating-point reference.
func TestRadius95(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 9))
	for range 2000 {
		east, north := math.Pow(10, 2+5*rng.Float64()), math.Pow(10, 2+5*rng.Float64())
		ee, en, nn := east*east, (2*rng.Float64()-1)*east*north, north*north
		want := math.Sqrt(5.991465*((ee+nn)/2+math.Hypot((ee-nn)/2, en))) / 1000
		got := radius95(treaty.Covariance{EE: int64(ee), EN: int64(en), NN: int64(nn)})
		if got%radiusStepM != 0 || float64(got) < want-0.01 || float64(got) > want+radiusStepM+0.01 {
			t.Fatalf("covariance %g %g %g: %d m, want %.2f rounded up", ee, en, nn, got, want)
		}
	}
}
