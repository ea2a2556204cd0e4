package ballistic

import (
	"errors"
	"math"

	"truceline/attribution/num"
)

// ISO 2533:1975, geopotential heights: the troposphere, and the stratosphere to 32 km.
const (
	gasR                 = 287.05287 // J/(kg K)
	gasGamma             = 1.4       // ratio of specific heats
	gravity0             = 9.80665   // m/s^2
	isoRadius            = 6_356_766 // metres, for geopotential height
	tropopause, tropoTop = 11_000.0, 22632.04
	stratoTop, strato    = 20_000.0, 5474.877
	lapse                = 0.0065
)

// maxLevels bounds a profile: METCM has 32 zones.
const maxLevels = 64

// Level is the weather at one height.
type Level struct {
	Height      float64 // above the ellipsoid, metres
	Temperature float64 // virtual, kelvin
	Pressure    float64 // pascal
	WindEast    float64 // where the air goes to, m/s
	WindNorth   float64
}

// Air is the atmosphere by height. The zero Air is the ISO standard atmosphere without wind.
type Air struct {
	levels []Level
	logP   []float64
}

// Sample is the air at one place.
type Sample struct {
	Temperature, Pressure, Density, Sound float64
	WindEast, WindNorth                   float64
}

// NewAir takes a profile, lowest level first. Between levels temperature, wind and the logarithm of the pressure are
// linear; beyond them the standard atmosphere goes on, shifted to meet the outermost level.
func NewAir(levels []Level) (*Air, error) {
	if len(levels) > maxLevels {
		return nil, errors.New("a weather profile has at most 64 levels")
	}
	a := &Air{}
	for i, l := range levels {
		switch {
		case !within(l.Height, -1000, 32_000) || !within(l.Temperature, 150, 350) || !within(l.Pressure, 100, 120_000):
			return nil, errors.New("a weather level is out of range: use metres, kelvin, pascal")
		case !within(l.WindEast, -150, 150) || !within(l.WindNorth, -150, 150):
			return nil, errors.New("a wind above 150 m/s: give metres a second")
		case i > 0 && !(l.Height >= levels[i-1].Height+1):
			return nil, errors.New("weather levels must rise by a metre or more")
		}
		a.levels = append(a.levels, l)
		a.logP = append(a.logP, num.Log(l.Pressure))
	}
	return a, nil
}

// within is false for NaN.
func within(x, lo, hi float64) bool { return x >= lo && x <= hi }

// At is the air at a height above the ellipsoid; heights are clamped to -2..32 km.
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

// standard is ISO 2533 at a geometric height; temperature and pressure only.
func standard(h float64) Sample { return geopotential(float64(isoRadius*h) / (isoRadius + h)) }

func geopotential(h float64) Sample {
	const k = gravity0 / gasR
	switch {
	case h <= tropopause:
		t := 288.15 - float64(lapse*h)
		return Sample{Temperature: t, Pressure: float64(101325 * num.Exp(float64(k/lapse*num.Log(t/288.15))))}
	case h <= stratoTop:
		return Sample{Temperature: 216.65, Pressure: float64(tropoTop * num.Exp(float64(-k/216.65*(h-tropopause))))}
	}
	t := 216.65 + float64(0.001*(h-stratoTop))
	return Sample{Temperature: t, Pressure: float64(strato * num.Exp(float64(-k/0.001*num.Log(t/216.65))))}
}
