package sound

import (
	"math/rand/v2"
	"testing"

	"truceline/attribution/ground"
)

// Would catch a ray that rounds differently from scene.predict and scene.sigmaAt, also beside its sensor.
func TestRaysMatchPredictions(t *testing.T) {
	r, p := rand.New(rand.NewPCG(3, 5)), DefaultParams()
	for i := range 2000 {
		spreadM := [...]float64{0.3, 5000}[i%2]
		s := &scene{
			bundle: &bundle{Budget: new(Budget)},
			p:      &p, air: air{referenceMps: 340},
			sensors: []sensor{{at: ground.Vec{spreadM * r.NormFloat64(), spreadM * r.NormFloat64(), r.Float64()}}},
			picks:   []pick{{timeS: 30 * r.Float64(), sigmaS: 0.05 * r.Float64()}},
		}
		v := [stateDim]float64{0, 0, 0, 10 * r.Float64(), 0.01 * r.NormFloat64(), r.NormFloat64(), r.NormFloat64()}
		rays := s.newRays(nil, []int{0})
		s.trace(&v, rays)
		y, k := &rays[0], &s.picks[0]
		var got, by [stateDim]float64
		y.derive(s.air.referenceMps, &got)
		due := s.predict(&v, &s.sensors[0], &by)
		if sigmaS := s.sigmaAt(k, due-v[iTime]); y.residualS != k.timeS-due || y.sigmaS != sigmaS || got != by {
			t.Fatalf("%+v, %v: want residual %g, sigma %g, derivatives %v", *y, got, k.timeS-due, sigmaS, by)
		}
	}
}

// Would catch a wrong index or order of operations in the unrolled matrix functions, and a matrix that solveState
// accepts although it is not positive definite.
func TestUnrolledMatrices(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 7))
	solved := map[bool]int{}
	for range 2000 {
		var h, slowH [packedLen]float64
		var g, slowG, d [stateDim]float64
		for range 4 + r.IntN(8) {
			w, residual := r.Float64()-0.05, r.NormFloat64()
			for a := range d {
				d[a] = r.NormFloat64()
				slowG[a] += float64(float64(w*d[a]) * residual)
				for b := range a + 1 {
					slowH[packedIndex(a, b)] += float64(float64(w*d[a]) * d[b])
				}
			}
			addMeasurement(&h, &g, &d, w, residual)
		}
		if h != slowH || g != slowG {
			t.Fatalf("normal equations %v, %v, want %v, %v", h, g, slowH, slowG)
		}
		ok, want := solveState(&h, &g), cholesky(slowH[:], stateDim)
		if solve(slowH[:], slowG[:]); ok != want || ok && g != slowG {
			t.Fatalf("solution %v, %t, want %v, %t", g, ok, slowG, want)
		}
		solved[ok]++
	}
	if solved[true] < 100 || solved[false] < 100 {
		t.Errorf("solved %v: this compares nothing", solved)
	}
}
