package num

import (
	"math"
	"slices"

	"truceline/treaty"
)

// Round returns the integer nearest to x, rounding halves away from zero.
func Round(x float64) int64 { return int64(math.Round(x)) }

// PPM returns the probability p, clamped to [0, 1], in parts per million.
func PPM(p float64) treaty.PPM {
	return treaty.PPM(Round(min(max(float64(p*float64(treaty.Certain)), 0), float64(treaty.Certain))))
}

// PPB returns the probability p in parts per billion. It rounds down, so that a distribution never sums to more than 1.
func PPB(p float64) treaty.PPB {
	return treaty.PPB(Round(math.Floor(float64(min(1, max(0, p)) * float64(treaty.Whole)))))
}

// Median sorts v and returns its median: the lower middle value for an even length, and 0 for an empty slice.
func Median(v []float64) float64 {
	if len(v) == 0 {
		return 0
	}
	slices.Sort(v)
	return v[(len(v)-1)/2]
}

// ChiSquared holds the 99.9 % quantiles of the chi-squared distribution, indexed by degrees of freedom.
var ChiSquared = [...]float64{0, 10.83, 13.82, 16.27, 18.47}

// ManyChiSquared is ChiSquared extended to nine degrees of freedom.
var ManyChiSquared = append(ChiSquared[:], 20.52, 22.46, 24.32, 26.12, 27.88)

// MedianOfMedians returns the median of the nations' medians, so that all nations have equal weight. It reports false
// if m is empty.
func MedianOfMedians(m map[treaty.Nation][]float64) (float64, bool) {
	var meds []float64
	for _, v := range m { // the map's order does not matter, because Median sorts
		meds = append(meds, Median(v))
	}
	return Median(meds), len(meds) > 0
}
