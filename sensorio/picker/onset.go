package picker

import "math"

// onset is the point in a series of samples at which noise turns into signal.
type onset struct {
	index  float64 // position of the onset, in samples from the start of the series
	sigma  float64 // standard deviation of the onset's position, in samples
	noise  float64 // root mean square before the onset
	signal float64 // root mean square after the onset
}

// locate finds the sample k at which the variance of the n samples in x changes. It minimises Akaike's information
// criterion for two stationary parts (N. Maeda 1985):
//
//	AIC(k) = k ln var(x[0..k]) + (n-k) ln var(x[k..n])
//
// AIC is -2 ln likelihood, so exp(-AIC/2) is proportional to the probability that the change is at k. The spread of
// that distribution gives the onset's uncertainty. c is the number of filtered samples that count as one independent
// sample. `scratch` is a reusable buffer for the AIC values, and is returned.
func locate(x []float64, c float64, scratch []float64) (onset, []float64) {
	n := len(x)
	total := 0.0
	for _, v := range x {
		total += v * v
	}
	tiny := total*1e-12 + 1e-300 // a silent digitiser has variance 0: its logarithm must stay finite
	scratch = scratch[:0]
	head, best, at := 0.0, math.Inf(1), 0
	for k := 0; k < n; k++ {
		if k >= minSide && k <= n-minSide {
			a := float64(k)*math.Log((head+tiny)/float64(k)) + float64(n-k)*math.Log((total-head+tiny)/float64(n-k))
			if a < best {
				best, at = a, k
			}
			scratch = append(scratch, a)
		}
		head += x[k] * x[k]
	}
	var sum, first, second float64
	for i, a := range scratch {
		w := math.Exp((best - a) / 2 / c)
		d := float64(i + minSide - at)
		sum, first, second = sum+w, first+w*d, second+w*d*d
	}
	mean := first / sum
	o := onset{index: float64(at) + mean, sigma: math.Sqrt(max(0, second/sum-mean*mean))}
	head = 0
	for _, v := range x[:at] {
		head += v * v
	}
	o.noise, o.signal = math.Sqrt((head+tiny)/float64(at)), math.Sqrt((total-head+tiny)/float64(n-at))
	return o, scratch
}

// emergent corrects the onset of a signal that rises slowly out of the noise. The noise hides the start of such a
// signal, so the onset is found too late. For a linear rise over r samples to a peak of height h, above noise of height
// n, the number of hidden samples is about
//
//	d = r sqrt(n/h)
//
// This formula was fitted to synthetic onsets of 10 to 40 dB. A sharp rise needs no correction, so d is scaled from 0
// to its full value as the rise grows from 0.75 to 1.5 periods of the wave. The onset moves earlier by 0.7 d, or by
// less if the peak is below 10 n and may itself be noise. The onset's variance grows by (d/2)².
//
// The true onset lies somewhere between the last sample of noise and the first sample of signal. It is therefore moved
// earlier by a further half sample, and its variance grows by 1/12.
func (o *onset) emergent(peak, height, period float64) {
	rise, d := peak-o.index, 0.0
	if period > 0 {
		d = rise * math.Sqrt(min(1, o.noise/height)) * min(1, max(0, (rise/period-0.75)/0.75))
	}
	sure := min(1, height/(10*o.noise))
	o.index -= 0.5 + 0.7*sure*sure*d
	o.sigma = math.Sqrt(o.sigma*o.sigma + 1.0/12 + 0.25*d*d)
}

// periodAround estimates the period of the oscillation at sample i, as twice the distance between the zero crossings
// before and after i. If x ends before the next crossing, it uses four times the distance from the previous crossing to
// i. It returns 0 if there is no previous crossing.
func periodAround(x []float64, i int) float64 {
	l, r := i, i
	for l >= 0 && x[l]*x[i] > 0 {
		l--
	}
	for r < len(x) && x[r]*x[i] > 0 {
		r++
	}
	switch {
	case l < 0:
		return 0
	case r == len(x):
		return 4 * float64(i-l)
	}
	return 2 * float64(r-l-1)
}
