package ndjson

import (
	"math/bits"

	"truceline/internal/decimal"
)

// Decimal returns a JSON number in units of 10^-places, rounded half away from zero. It reports false if s is not a
// number, or if the result exceeds 10^18.
func Decimal(s string, places int) (v int64, ok bool) {
	v, ok = decimal.Parse(s, places)
	if max(v, -v) > 1e18 {
		return 0, false
	}
	return v, ok
}

// A microradian (urad) is 180/(1e6*pi) degrees. Conversions in both directions use integer arithmetic with the factors
// below, so that every machine gets the same result.
const (
	uradPerDeg  = 17_453_292_519_943  // microradians per degree, times 1e9
	degPerUrad  = 572_957_795_130_823 // degrees per microradian, times 1e19
	degDecimals = 7                   // decimal places of a degree that distinguish all microradians
)

// urad converts units of 1e-9 degree to microradians, and reports whether the result fits.
func urad(nanoDeg int64) (int64, bool) { return mulDiv(nanoDeg, uradPerDeg, 1_000_000_000_000_000_000) }

// degE7 converts microradians to units of 1e-7 degree, and reports whether the result fits.
func degE7(urad int64) (int64, bool) { return mulDiv(urad, degPerUrad, 1_000_000_000_000) }

// mulDiv returns a*m/d, rounded half away from zero, and reports whether the result fits.
func mulDiv(a int64, m, d uint64) (int64, bool) {
	u := uint64(a)
	if a < 0 {
		u = -u
	}
	hi, lo := bits.Mul64(u, m)
	lo, carry := bits.Add64(lo, d/2, 0)
	hi += carry
	if hi >= d {
		return 0, false
	}
	q, _ := bits.Div64(hi, lo, d)
	if q > 1<<62 {
		return 0, false
	}
	if a < 0 {
		return -int64(q), true
	}
	return int64(q), true
}
