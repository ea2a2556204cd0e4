package picker

import "math"

// biquad is a second-order section of an IIR filter, in transposed direct form II.
type biquad struct {
	b0, b1, b2, a1, a2 float64
	s1, s2             float64
}

// highPass and lowPass are Butterworth sections of the second order (bilinear transform, R. Bristow-Johnson, "Cookbook
// formulae for audio EQ biquad filter coefficients", Q = 1/sqrt 2).
func highPass(corner, rate float64) biquad {
	cos, alpha := cookbook(corner, rate)
	a0 := 1 + alpha
	return biquad{
		b0: (1 + cos) / 2 / a0, b1: -(1 + cos) / a0, b2: (1 + cos) / 2 / a0, a1: -2 * cos / a0,
		a2: (1 - alpha) / a0,
	}
}

func lowPass(corner, rate float64) biquad {
	cos, alpha := cookbook(corner, rate)
	a0 := 1 + alpha
	return biquad{
		b0: (1 - cos) / 2 / a0, b1: (1 - cos) / a0, b2: (1 - cos) / 2 / a0, a1: -2 * cos / a0,
		a2: (1 - alpha) / a0,
	}
}

func cookbook(corner, rate float64) (cos, alpha float64) {
	w := 2 * math.Pi * corner / rate
	return math.Cos(w), math.Sin(w) / math.Sqrt2
}

func (q *biquad) step(x float64) float64 {
	y := q.b0*x + q.s1
	q.s1 = q.b1*x - q.a1*y + q.s2
	q.s2 = q.b2*x - q.a2*y
	return y
}

// settle sets the filter to its steady state for the constant input x, so that a DC offset does not trigger a pick. It
// returns the steady output.
func (q *biquad) settle(x float64) float64 {
	y := x * (q.b0 + q.b1 + q.b2) / (1 + q.a1 + q.a2)
	q.s2 = q.b2*x - q.a2*y
	q.s1 = q.b1*x - q.a1*y + q.s2
	return y
}

// Band returns a copy of x that has passed through the picker's band-pass filter.
func (c Config) Band(x []float64) []float64 {
	out := make([]float64, len(x))
	if len(x) == 0 {
		return out
	}
	high, low := highPass(c.Low, c.Rate), lowPass(c.High, c.Rate)
	high.settle(x[0])
	for i, v := range x {
		out[i] = high.step(v)
		if c.High > 0 {
			out[i] = low.step(out[i])
		}
	}
	return out
}
