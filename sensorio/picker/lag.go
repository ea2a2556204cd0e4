package picker

import (
	"fmt"
	"math"
)

// A Lag is the delay of a wave at one sensor relative to another, in samples.
type Lag struct {
	Samples, Sigma float64
	// Correlation is the correlation coefficient at that lag.
	Correlation float64
}

const (
	// minCorrelation is the lowest accepted correlation of two waveforms. Below this value, the highest peak of their
	// cross-correlation is often not at the true lag.
	minCorrelation = 0.7
	// maxNoiseLag bounds the lags, in samples, over which the noise's autocorrelation is summed.
	maxNoiseLag = 256
)

// CrossCorrelate returns the lag of waveform b behind waveform a. It searches up to `most` samples in each direction.
// The waveforms must cover the same frequency band and period, and have no DC offset. The lag is refined by parabolic
// interpolation, and its sigma is at least a hundredth of a sample.
//
// The sigma is derived as follows. Let s be the common signal, s' its derivative, and n the difference between the two
// waveforms' noises. n is estimated as the residual after aligning the waveforms. The error of the least-squares lag is
// sum(n s')/sum(s' s'). If N is the autocorrelation of n per sample, and A is the autocorrelation of s', then
//
//	variance = sum_k N(k) A(k) / A(0)^2
func CrossCorrelate(a, b []float64, most int) (Lag, error) {
	n := len(a)
	if n != len(b) || n < 4*minSide || n > maxWindow || most < 1 || most > n/2 {
		return Lag{}, fmt.Errorf("%w: waveforms of %d and %d samples within %d: %d to %d of the same number, and at most half of it apart",
			ErrNoDirection, n, len(b), most, 4*minSide, maxWindow)
	}
	at := func(lag int) float64 { // the correlation coefficient over the overlapping samples
		var ab, aa, bb float64
		for i := max(0, -lag); i < min(n, n-lag); i++ {
			ab, aa, bb = ab+a[i]*b[i+lag], aa+a[i]*a[i], bb+b[i+lag]*b[i+lag]
		}
		if !(aa > 0 && bb > 0) {
			return 0
		}
		return ab / math.Sqrt(aa*bb)
	}
	best, peak := 0, math.Inf(-1)
	for lag := -most; lag <= most; lag++ {
		if c := at(lag); c > peak {
			best, peak = lag, c
		}
	}
	if !(peak >= minCorrelation) {
		return Lag{}, fmt.Errorf("%w: the waveforms correlate by %.2f, needed is %.2f", ErrNoDirection, peak,
			minCorrelation)
	}
	if best == -most || best == most {
		return Lag{}, fmt.Errorf("%w: the best lag lies at the end of what was tried, %d samples", ErrNoDirection, best)
	}
	l := Lag{Samples: float64(best), Correlation: min(peak, 1)}
	before, after := at(best-1), at(best+1)
	if bend := before - 2*peak + after; bend < 0 {
		part := min(0.5, max(-0.5, (before-after)/2/bend))
		l.Samples += part
		l.Correlation = min(1, peak-(before-after)*part/4) // the height of the parabola's vertex
	}
	l.Sigma = math.Sqrt(1e-4 + lagVariance(a, b, l))
	return l, nil
}

// lagVariance returns the variance of the lag l, in samples squared.
func lagVariance(a, b []float64, l Lag) float64 {
	var rest, slope []float64 // the residual of the aligned waveforms, and the derivative of waveform `a`
	whole := math.Floor(l.Samples)
	f := l.Samples - whole
	var aa, ab float64
	for i := 1; i < len(a)-1; i++ {
		j := i + int(whole)
		if j < 1 || j+2 >= len(b) {
			continue
		}
		// Interpolate b with a Catmull-Rom spline.
		y := b[j] + f/2*(b[j+1]-b[j-1]+f*(2*b[j-1]-5*b[j]+4*b[j+1]-b[j+2]+f*(3*(b[j]-b[j+1])+b[j+2]-b[j-1])))
		rest, slope = append(rest, y), append(slope, (a[i+1]-a[i-1])/2)
		aa, ab = aa+a[i]*a[i], ab+a[i]*y
	}
	at := 0
	for i := 1; i < len(a)-1; i++ {
		if j := i + int(whole); j >= 1 && j+2 < len(b) {
			// Scale waveform `b` to the amplitude of waveform `a`, and subtract `a`. The scaling applies to the noise
			// in `b` too.
			rest[at] = rest[at]*aa/ab - a[i]
			at++
		}
	}
	// The variance formula (see CrossCorrelate) needs the autocorrelation of the derivative of the pure signal. `slope`
	// is the derivative of waveform `a`, and so also contains that waveform's noise. The residual `rest` holds the
	// noise of both waveforms, which is twice the power. So differentiate the residual too, and subtract half of its
	// autocorrelation from the autocorrelation of `slope`.
	noise := make([]float64, len(rest))
	for i := 1; i < len(rest)-1; i++ {
		noise[i] = (rest[i+1] - rest[i-1]) / 2
	}
	s0, n0 := autocorrelation(slope, 0)-autocorrelation(noise, 0)/2, autocorrelation(rest, 0)
	if !(s0 > 0) {
		return float64(len(a)) * float64(len(a))
	}
	sum := n0 * s0
	for k := 1; k < min(len(rest), maxNoiseLag); k++ {
		sum += 2 * autocorrelation(rest, k) * (autocorrelation(slope, k) - autocorrelation(noise, k)/2)
	}
	// Summed over all lags, the variance cannot be negative. `sum` covers only the first lags and can be, so it is
	// raised to at least 1 % of its term for lag 0. Aligning the waveforms has also absorbed part of the noise, which
	// makes the standard deviation 10 % too small. The factor 1.21, or 1.1 squared, corrects the variance for this
	// (TestCrossCorrelate).
	return 1.21 * max(sum, n0*s0/100) / float64(len(rest)) / (s0 * s0)
}

// autocorrelation returns the unnormalised autocorrelation of x at lag k.
func autocorrelation(x []float64, k int) (sum float64) {
	for i := 0; i+k < len(x); i++ {
		sum += x[i] * x[i+k]
	}
	return sum
}

// Delays returns the relative arrival time of a wave at each sensor of an array, given one waveform per sensor. A
// sensor's time is the mean of its lags behind all the sensors. `rate` is in samples per second, and `most` bounds each
// lag in samples.
func Delays(waves [][]float64, rate float64, most int) ([]Delay, error) {
	n := len(waves)
	if n < 3 || n > maxElements || !(rate > 0) {
		return nil, fmt.Errorf("%w: %d waveforms at %v Hz", ErrNoDirection, n, rate)
	}
	sum, variance := make([]float64, n), make([]float64, n)
	for i := range waves {
		for j := i + 1; j < n; j++ {
			l, err := CrossCorrelate(waves[i], waves[j], most)
			if err != nil {
				return nil, fmt.Errorf("elements %d and %d: %w", i, j, err)
			}
			sum[i], sum[j] = sum[i]-l.Samples, sum[j]+l.Samples
			// The variance of a lag is the sum of the variances of its two sensors. Assign half to each sensor, and
			// average over the n-1 pairs to which a sensor belongs.
			v := l.Sigma * l.Sigma / 2 / float64(n-1)
			variance[i], variance[j] = variance[i]+v, variance[j]+v
		}
	}
	out := make([]Delay, n)
	for i := range out {
		out[i] = Delay{sum[i] / float64(n) / rate, math.Sqrt(variance[i]) / rate}
	}
	return out, nil
}
