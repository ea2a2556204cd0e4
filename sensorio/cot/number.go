package cot

import (
	"math"
	"strconv"

	"truceline/treaty"
)

// scaled returns v*scale, rounded. It rejects NaN, infinities and values too large for degrees or metres on Earth.
func scaled(name string, v, scale float64) (int64, error) {
	if math.IsNaN(v) || math.Abs(v) > 1e7 {
		return 0, malformed("%s is not a number in range", name)
	}
	return int64(math.Round(v * scale)), nil
}

// set fills in p from the five numbers of a CoT point: latitude and longitude in degrees, and the height above the
// ellipsoid, circular error and linear error in metres.
func (p *Point) set(lat, lon, hae, ce, le float64) (err error) {
	if p.LatE7, err = scaled("lat", lat, 1e7); err != nil {
		return err
	}
	if p.LonE7, err = scaled("lon", lon, 1e7); err != nil {
		return err
	}
	if p.HaveHAE = math.Abs(hae) < unknownThresholdM; p.HaveHAE {
		if p.HAEmm, err = scaled("hae", hae, 1e3); err != nil {
			return err
		}
		p.HaveHAE = p.HAEmm < unknownThresholdM*1000 && p.HAEmm > -unknownThresholdM*1000
		if !p.HaveHAE {
			p.HAEmm = 0
		}
	}
	for _, x := range []struct {
		name string
		v    float64
		to   *int64
	}{{"ce", ce, &p.CEmm}, {"le", le, &p.LEmm}} {
		if x.v < 0 {
			return malformed("%s is negative", x.name)
		}
		if math.IsNaN(x.v) || x.v >= unknownThresholdM-0.001 { // the error is unknown; some clients write NaN for that
			continue
		}
		*x.to = int64(math.Ceil(x.v * 1e3)) // round up, because 0 would mean unknown
	}
	return nil
}

// values returns p's latitude and longitude in degrees, and its height, circular error and linear error in metres. It
// returns `unknown` in place of each value that p lacks.
func (p Point) values(unknown float64) (lat, lon, hae, ce, le float64) {
	metres := func(mm int64, known bool) float64 {
		if !known {
			return unknown
		}
		return float64(mm) / 1e3
	}
	return float64(p.LatE7) / 1e7, float64(p.LonE7) / 1e7, metres(p.HAEmm, p.HaveHAE), metres(p.CEmm, p.CEmm > 0),
		metres(p.LEmm, p.LEmm > 0)
}

func parseFloat(name, s string) (float64, error) {
	v, err := strconv.ParseFloat(s, 64)
	if err != nil || len(s) > 40 {
		return 0, malformed("%s is %.40q, must be a decimal number", name, s)
	}
	return v, nil
}

// timeFromMillis converts a TAK protobuf time, in Unix milliseconds. The year must be between 1971 and 2200.
func timeFromMillis(name string, ms uint64) (treaty.Time, error) {
	if ms < 31_536_000_000 || ms > 7_289_654_400_000 {
		return 0, malformed("%s is outside the years 1971 to 2200", name)
	}
	return treaty.Time(ms * 1_000_000), nil
}
