package ballistic

import (
	"fmt"
	"math"

	"truceline/attribution/num"
)

// Constants of the ISO 2533:1975 standard atmosphere up to 32 km. Heights are geopotential.
const (
	gasR                            = 287.05287 // J/(kg K)
	gasGamma                        = 1.4       // ratio of specific heats
	gravity0                        = 9.80665   // m/s^2
	isoRadiusM                      = 6_356_766 // earth's radius for geopotential height
	tropopauseM, tropopausePa       = 11_000.0, 22632.04
	isothermalTopM, isothermalTopPa = 20_000.0, 5474.877
	lapseKPerM                      = 0.0065
)

// maxLevels bounds the number of levels in a weather profile. The artillery's standard weather message (METCM) has 32.
const maxLevels = 64

// Level is the weather at one height.
type Level struct {
	Height      float64 // above the ellipsoid, metres
	Temperature float64 // virtual temperature, kelvin
	Pressure    float64 // pascal
	WindEast    float64 // eastward velocity of the air, m/s
	WindNorth   float64
}

// Air is a profile of the atmosphere by height. The zero Air is the ISO standard atmosphere without wind.
type Air struct {
	levels []Level
	logP   []float64
}

// Sample is the state of the air at one height, in SI units. Sound is the speed of sound.
type Sample struct {
	Temperature, Pressure, Density, Sound float64
	WindEast, WindNorth                   float64
}

// NewAir returns the atmosphere for a weather profile, given lowest level first. Temperature, wind and log pressure are
// interpolated linearly. Above and below the profile, the standard atmosphere applies, shifted to meet the nearest
// level.
func NewAir(levels []Level) (*Air, error) {
	if len(levels) > maxLevels {
		return nil, fmt.Errorf("a weather profile has at most 64 levels, not %d", len(levels))
	}
	a := &Air{}
	for i, l := range levels {
		switch {
		case !within(l.Height, -1000, 32_000) || !within(l.Temperature, 150, 350) || !within(l.Pressure, 100, 120_000):
			return nil, fmt.Errorf("weather level %d is out of range (%g m, %g K, %g Pa): "+
				"use metres, kelvin and pascal",
				i, l.Height, l.Temperature, l.Pressure)
		case !within(l.WindEast, -150, 150) || !within(l.WindNorth, -150, 150):
			return nil, fmt.Errorf("weather level %d has a wind above 150 m/s: use metres per second", i)
		case i > 0 && !(l.Height >= levels[i-1].Height+1):
			return nil, fmt.Errorf("weather level %d is less than 1 m above the previous level: sort them by height", i)
		}
		a.levels = append(a.levels, l)
		a.logP = append(a.logP, num.Log(l.Pressure))
	}
	return a, nil
}

// within reports whether lo <= x <= hi. It is false for NaN.
func within(x, lo, hi float64) bool { return x >= lo && x <= hi }

// At returns the air at h metres above the ellipsoid. It clamps h to between -2 km and 32 km.
func (a *Air) At(h float64) Sample {
	h = min(max(h, -2000), 32_000)
	s := standard(h)
	if n := len(a.levels); n > 0 {
		i := 0
		for i < n && a.levels[i].Height <= h {
			i++
		}
		if i == 0 || i == n {
			l := a.levels[min(i, n-1)]
			if i == n {
				l = a.levels[n-1]
			}
			e := standard(l.Height)
			s.Temperature += l.Temperature - e.Temperature
			s.Pressure = float64(s.Pressure * l.Pressure / e.Pressure)
			s.WindEast, s.WindNorth = l.WindEast, l.WindNorth
		} else {
			lo, hi := a.levels[i-1], a.levels[i]
			f := (h - lo.Height) / (hi.Height - lo.Height)
			mix := func(x, y float64) float64 { return x + float64(f*(y-x)) }
			s.Temperature = mix(lo.Temperature, hi.Temperature)
			s.Pressure = num.Exp(mix(a.logP[i-1], a.logP[i]))
			s.WindEast, s.WindNorth = mix(lo.WindEast, hi.WindEast), mix(lo.WindNorth, hi.WindNorth)
		}
	}
	s.Density = s.Pressure / float64(gasR*s.Temperature)
	s.Sound = math.Sqrt(float64(gasGamma * gasR * s.Temperature))
	return s
}

// standard returns the ISO 2533 temperature and pressure at a geometric height.
func standard(h float64) Sample { return geopotential(float64(isoRadiusM*h) / (isoRadiusM + h)) }

func geopotential(h float64) Sample {
	const k = gravity0 / gasR
	switch {
	case h <= tropopauseM:
		t := 288.15 - float64(lapseKPerM*h)
		return Sample{Temperature: t, Pressure: float64(101325 * num.Exp(float64(k/lapseKPerM*num.Log(t/288.15))))}
	case h <= isothermalTopM:
		return Sample{
			Temperature: 216.65, Pressure: float64(tropopausePa * num.Exp(float64(-k/216.65*(h-tropopauseM)))),
		}
	}
	t := 216.65 + float64(0.001*(h-isothermalTopM))
	return Sample{Temperature: t, Pressure: float64(isothermalTopPa * num.Exp(float64(-k/0.001*num.Log(t/216.65))))}
}
