package picker

import (
	"errors"
	"math"
	"math/rand/v2"
	"testing"
)

var array = []Element{{0, 0}, {900, 300}, {-500, 800}, {-200, -950}}

// turn returns the angle from b to a, between -pi and pi.
func turn(a, b float64) float64 { return math.Remainder(a-b, 2*math.Pi) }

// Would catch a direction that is mirrored, turned, or has a sigma that does not hold, for delays with known errors.
func TestPlaneWave(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 9))
	const runs = 4000
	in, inV := 0, 0
	for range runs {
		az, speed := rng.Float64()*2*math.Pi, 330+40*rng.Float64()
		var ds []Delay
		for _, e := range array {
			sigma := 0.01 + 0.05*rng.Float64()
			// The wave comes from the azimuth az, so it first reaches the element farthest in that direction.
			ds = append(ds, Delay{
				100 - (e.East*math.Sin(az)+e.North*math.Cos(az))/speed + sigma*rng.NormFloat64(),
				sigma,
			})
		}
		d, err := PlaneWave(array, ds)
		if err != nil {
			t.Fatal(err)
		}
		if math.Abs(turn(d.BackAzimuth, az)) > 6*d.Sigma || math.Abs(d.TraceVelocity-speed) > 7*d.VelocitySigma {
			t.Fatalf("%+v, not %v and %v", d, az, speed)
		}
		if math.Abs(turn(d.BackAzimuth, az)) < d.Sigma {
			in++
		}
		if math.Abs(d.TraceVelocity-speed) < d.VelocitySigma {
			inV++
		}
	}
	t.Logf("within 1 sigma: back azimuth %.3f, trace velocity %.3f", float64(in)/runs, float64(inV)/runs)
	// Coverage exceeds 68.3 %, because the misfit, with one degree of freedom, often widens the sigma.
	if in < runs*68/100 || in > runs*80/100 || inV < runs*68/100 || inV > runs*80/100 {
		t.Errorf("of %d within 1 sigma: back azimuth %d, trace velocity %d", runs, in, inV)
	}
}

// Would catch a direction where there is none.
func TestNoDirection(t *testing.T) {
	line := []Element{{0, 0}, {100, 100}, {200, 200}, {300, 300.01}}
	ok := []Delay{{0, 1}, {0, 1}, {0, 1}, {0, 1}}
	for name, c := range map[string]struct {
		at []Element
		ds []Delay
	}{
		"two elements":   {array[:2], ok[:2]},
		"other number":   {array, ok[:3]},
		"a line":         {line, []Delay{{0, .01}, {1, .01}, {2, .01}, {3, .01}}},
		"one point":      {make([]Element, 4), ok},
		"no delays":      {array, ok},
		"no sigma":       {array, []Delay{{0, 0}, {1, 1}, {2, 1}, {3, 1}}},
		"not a number":   {array, []Delay{{math.NaN(), 1}, {1, 1}, {2, 1}, {3, 1}}},
		"a far element":  {[]Element{{0, 0}, {1e9, 0}, {0, 1}, {1, 1}}, ok},
		"sigma infinite": {array, []Delay{{0, math.Inf(1)}, {1, 1}, {2, 1}, {3, 1}}},
	} {
		if d, err := PlaneWave(c.at, c.ds); !errors.Is(err, ErrNoDirection) {
			t.Errorf("%s: %+v, %v", name, d, err)
		}
	}
}

// band returns noise that is filtered by second-order high-pass and low-pass filters.
func band(rng *rand.Rand, n int, low, high float64) []float64 {
	h, l := highPass(low, 1), lowPass(high, 1)
	x := make([]float64, n+500)
	for i := range x {
		x[i] = l.step(h.step(rng.NormFloat64()))
	}
	return x[500:]
}

// delayed returns n samples with a pulse of three cycles at sample t.
func delayed(n int, t float64) []float64 {
	x := make([]float64, n)
	for i := range x {
		d := (float64(i) - t) / 25
		x[i] = math.Exp(-d*d) * math.Cos((float64(i)-t)*0.25)
	}
	return x
}

// Would catch lags of the wrong sign, and a sigma of them that does not hold in noise of the signal's band.
func TestCrossCorrelate(t *testing.T) {
	if testing.Short() {
		t.Skip("arithmetic by the thousand: slow under the race detector, which has nothing to find in it")
	}
	rng := rand.New(rand.NewPCG(4, 4))
	const runs, n = 600, 400
	for _, noise := range []float64{0.05, 0.1, 0.2} {
		in, sum := 0, 0.0
		for range runs {
			want := 40*rng.Float64() - 20
			a, b := delayed(n, 180), delayed(n, 180+want)
			na, nb := band(rng, n, 0.02, 0.08), band(rng, n, 0.02, 0.08)
			for i := range a {
				a[i] += noise * na[i]
				b[i] += noise * nb[i]
			}
			l, err := CrossCorrelate(a, b, 60)
			if err != nil {
				t.Fatal(err)
			}
			if math.Abs(l.Samples-want) > 8*l.Sigma {
				t.Fatalf("%+v, not %v", l, want)
			}
			if math.Abs(l.Samples-want) < l.Sigma {
				in++
			}
			sum += (l.Samples - want) * (l.Samples - want)
		}
		t.Logf("noise %v: rms %.3f samples, %.3f within 1 sigma", noise, math.Sqrt(sum/runs), float64(in)/runs)
		if in < runs*68/100 || in > runs*90/100 {
			t.Errorf("noise %v: %d of %d within 1 sigma", noise, in, runs)
		}
	}
	rngA, rngB := band(rng, n, 0.02, 0.08), band(rng, n, 0.02, 0.08)
	for name, c := range map[string]struct {
		a, b []float64
		most int
	}{
		"other noise":  {rngA, rngB, 20},
		"silence":      {make([]float64, n), make([]float64, n), 20},
		"other length": {rngA, rngB[1:], 20},
		"too far":      {rngA, rngB, n},
		"at the end":   {delayed(n, 180), delayed(n, 205), 20},
	} {
		if l, err := CrossCorrelate(c.a, c.b, c.most); !errors.Is(err, ErrNoDirection) {
			t.Errorf("%s: %+v, %v", name, l, err)
		}
	}
}

// Would catch a break between waveforms and direction: a pulse over an array from a known azimuth at the speed of
// sound.
func TestArray(t *testing.T) {
	if testing.Short() {
		t.Skip("arithmetic by the thousand: slow under the race detector, which has nothing to find in it")
	}
	rng := rand.New(rand.NewPCG(6, 6))
	const runs, rate, n = 150, 20.0, 400
	in, sum := 0, 0.0
	for range runs {
		az := rng.Float64() * 2 * math.Pi
		var waves [][]float64
		for _, e := range array {
			w := delayed(n, 200-rate*(e.East*math.Sin(az)+e.North*math.Cos(az))/340)
			for i, v := range band(rng, n, 0.02, 0.08) {
				w[i] += 0.2 * v
			}
			waves = append(waves, w)
		}
		ds, err := Delays(waves, rate, 130)
		if err != nil {
			t.Fatal(err)
		}
		d, err := PlaneWave(array, ds)
		if err != nil {
			t.Fatal(err)
		}
		miss := turn(d.BackAzimuth, az)
		if sum += miss * miss; math.Abs(miss) < d.Sigma {
			in++
		}
		if math.Abs(miss) > 7*d.Sigma || math.Abs(d.TraceVelocity-340) > 7*d.VelocitySigma {
			t.Fatalf("%+v, not %v and 340", d, az)
		}
	}
	t.Logf("back azimuth: rms %.2f degrees, %d of %d within 1 sigma", math.Sqrt(sum/runs)*180/math.Pi, in, runs)
	if in < runs*66/100 || in > runs*92/100 {
		t.Errorf("%d of %d within 1 sigma", in, runs)
	}
	if _, err := Delays(make([][]float64, 2), rate, 10); err == nil {
		t.Error("two elements")
	}
}
