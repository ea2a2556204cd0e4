package motion

import (
	"math"
	"math/rand/v2"
	"testing"

	"truceline/attribution/ground"
)

// Noisy fixes of a straight flight. Would catch a biased prediction, and a Sigma that is not its real error.
func TestSigmaIsThePredictionError(t *testing.T) {
	t.Parallel()
	const runs, noise, speed, ahead = 4000, 20, 30, 25
	rng := rand.New(rand.NewPCG(1, 2))
	var sum, squares float64
	for range runs {
		fixes := make([]Fix, 2+rng.IntN(5))
		for i := range fixes {
			seconds := 3*float64(i) + rng.Float64()
			fixes[i] = Fix{Time: Later(0, seconds), At: ground.Vec{speed*seconds + noise*rng.NormFloat64()}, Noise: noise}
		}
		c := Fit(len(fixes), func(i int) Fix { return fixes[i] })
		sigmas := (c.At(Later(0, ahead))[0] - speed*ahead) / c.Sigma(Later(0, ahead))
		sum, squares = sum+sigmas, squares+sigmas*sigmas
	}
	if mean, variance := sum/runs, squares/runs; math.Abs(mean) > 0.05 || math.Abs(variance-1) > 0.07 {
		t.Errorf("the errors have mean %.3f and variance %.3f, want 0 and 1", mean, variance)
	}
}
