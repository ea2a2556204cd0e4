package weapon

import (
	"math"

	"truceline/attribution/num"
	"truceline/treaty"
)

// reading is one sensor's measurement of a sound's level or period, with the sensor's distance from the source in
// kilometres.
type reading struct {
	nation treaty.Nation
	km     float64
	value  float64
}

// feature is the estimate of a sound's level or period at 1 km from the source. ok is false if there were no readings.
type feature struct {
	value, sigma float64
	ok           bool
}

// pathTrend describes how a sound's level or period changes with distance. `mean` and `sigma` give the prior
// distribution of the change per kilometre. `scatter` is the standard deviation of the readings around that trend.
type pathTrend struct{ mean, sigma, scatter float64 }

// levelPath and periodPath describe how a sound changes with distance, apart from spherical spreading.
//
// levelPath is in dB. The air absorbs 0.1 dB/km at 50 Hz, 10 °C and 70 % humidity, and 0.02 dB/km at 20 Hz (ISO
// 9613-1). Ground, wind and turbulence take 1 to 3 dB/km over open country: blast noise falls by 7 to 9 dB per doubling
// of distance, of which spreading explains 6 dB.
//
// periodPath is in log10 units. The period grows by 10 to 50 % over 10 km, through nonlinear stretching and the
// absorption of high frequencies.
var (
	levelPath  = pathTrend{mean: -2, sigma: 0.7, scatter: 8}
	periodPath = pathTrend{mean: 0.015, sigma: 0.01, scatter: 0.07}
)

// estimateAt1km corrects the readings to a distance of 1 km, and returns the median of the nations' medians. The change
// per kilometre is estimated by Bayesian regression with the prior p. It is clamped to two sigmas of that prior, to
// limit a lying nation's influence.
func estimateAt1km(rs []reading, p pathTrend) feature {
	if len(rs) == 0 {
		return feature{}
	}
	n := float64(len(rs))
	var km, mean float64
	for _, r := range rs {
		km, mean = km+r.km/n, mean+r.value/n
	}
	var xx, xy float64
	for _, r := range rs {
		xx += num.Sq(r.km - km)
		xy += num.Mul(r.km-km, r.value-mean)
	}
	weight := xx/num.Sq(p.scatter) + 1/num.Sq(p.sigma)
	slope := (xy/num.Sq(p.scatter) + p.mean/num.Sq(p.sigma)) / weight
	slope = min(max(slope, p.mean-float64(2*p.sigma)), p.mean+float64(2*p.sigma))
	sigma := 1 / math.Sqrt(weight)
	at := map[treaty.Nation][]float64{}
	var far []float64
	for _, r := range rs {
		at[r.nation] = append(at[r.nation], r.value-num.Mul(slope, r.km-1))
		far = append(far, math.Abs(r.km-1))
	}
	value, _ := num.MedianOfMedians(at)
	return feature{value, math.Sqrt(num.Sq(num.Mul(sigma, num.Median(far))) + num.Sq(p.scatter)/n), true}
}
