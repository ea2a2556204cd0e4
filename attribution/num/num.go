// Package num provides elementary functions that return the same bits on every processor. The functions of package math
// do not, because they may use assembly or fused multiply-add. This package uses only +, -, *, / and Sqrt, and rounds
// every product before adding it.
package num

import "math"

const (
	ln2Hi = 6.93147180369123816490e-01
	ln2Lo = 1.90821492927058770002e-10
	sqrt2 = 1.41421356237309504880
)

// Mul returns a*b, explicitly rounded so that the compiler cannot fuse it with an addition.
func Mul(a, b float64) float64 { return float64(a * b) }

// Sq returns a*a, explicitly rounded like Mul.
func Sq(a float64) float64 { return float64(a * a) }

// Norm3 returns the Euclidean length of the vector (x, y, z).
func Norm3(x, y, z float64) float64 { return math.Sqrt(Sq(x) + Sq(y) + Sq(z)) }

// Exp returns e^x. It returns 0 for NaN and for x <= -700, and clamps x to at most 700.
func Exp(x float64) float64 {
	if !(x > -700) {
		return 0
	}
	if x > 700 {
		x = 700
	}
	k := math.Floor(float64(x*(1/math.Ln2)) + 0.5)
	r := x - float64(k*ln2Hi) - float64(k*ln2Lo)
	// Taylor series up to r^13. Since |r| < 0.35, the error is below 1e-17.
	s := 1.0
	for i := 13; i >= 1; i-- {
		s = 1 + float64(s*r)/float64(i)
	}
	return math.Ldexp(s, int(k))
}

// logSeries holds the coefficients 1/25, 1/23, ..., 1 of the artanh series that Log evaluates.
var logSeries = [...]float64{
	1.0 / 25, 1.0 / 23, 1.0 / 21, 1.0 / 19, 1.0 / 17, 1.0 / 15, 1.0 / 13, 1.0 / 11, 1.0 / 9, 1.0 / 7, 1.0 / 5, 1.0 / 3,
	1,
}

// Log returns the natural logarithm of x, or -745 if x is not positive.
func Log(x float64) float64 {
	if !(x > 0) {
		return -745
	}
	f, k := math.Frexp(x)
	if f < sqrt2/2 {
		f, k = f+f, k-1
	}
	z := (f - 1) / (f + 1)
	z2 := Sq(z)
	s := 0.0
	for _, odd := range logSeries {
		s = odd + float64(s*z2)
	}
	return float64(2*z*s) + float64(float64(k)*ln2Hi) + float64(float64(k)*ln2Lo)
}

// Log10 returns the decimal logarithm of x.
func Log10(x float64) float64 { return float64(Log(x) * 0.43429448190325182765) }

// Sincos returns the sine and cosine of a, in radians. It is accurate only for angles of a few turns.
func Sincos(a float64) (s, c float64) {
	q := math.Floor(float64(a*(2/math.Pi)) + 0.5)
	r := a - float64(q*1.57079632673412561417e+00) - float64(q*6.07710050650619224932e-11)
	r2 := Sq(r)
	s, c = 1.0, 1.0
	for i := 10; i >= 1; i-- {
		d := float64(i + i)
		s = 1 - float64(s*r2)/float64(d*(d+1))
		c = 1 - float64(c*r2)/float64(d*(d-1))
	}
	s = float64(s * r)
	switch ((int(q) % 4) + 4) % 4 {
	case 1:
		return c, -s
	case 2:
		return -s, -c
	case 3:
		return -c, s
	}
	return s, c
}

// Atan2 returns the angle of (x, y) in radians, in (-pi, pi]. It returns 0 at the origin.
func Atan2(y, x float64) float64 {
	ax, ay := math.Abs(x), math.Abs(y)
	lo, hi := min(ax, ay), max(ax, ay)
	if !(hi > 0) {
		return 0
	}
	z := lo / hi
	for range 3 { // halve the angle three times, so that z < 0.1
		z = z / (1 + math.Sqrt(1+Sq(z)))
	}
	z2, s := Sq(z), 0.0
	for i := 17; i >= 1; i -= 2 {
		s = 1/float64(i) - float64(s*z2)
	}
	a := float64(8 * z * s)
	if ay > ax {
		a = math.Pi/2 - a
	}
	if x < 0 {
		a = math.Pi - a
	}
	if y < 0 {
		return -a
	}
	return a
}

// Phi returns the standard normal distribution function at x, with an absolute error below 1e-7 (Abramowitz and Stegun
// 26.2.17).
func Phi(x float64) float64 {
	a := math.Abs(x)
	if a > 8 {
		if x > 0 {
			return 1
		}
		return 0
	}
	t := 1 / (1 + float64(0.2316419*a))
	s := 1.330274429
	for _, b := range [...]float64{-1.821255978, 1.781477937, -0.356563782, 0.319381530} {
		s = b + float64(s*t)
	}
	q := float64(0.39894228040143267794 * Exp(-Sq(a)/2) * s * t)
	if x > 0 {
		return 1 - q
	}
	return q
}

// Logistic returns 1/(1+e^-x), which converts log odds to a probability.
func Logistic(x float64) float64 { return 1 / (1 + Exp(-x)) }
