package scenario

import (
	"math"
	"slices"
)

// AirLevel is the air at one height of a sounding. The wind's components point to where it blows.
type AirLevel struct {
	HeightM     float64 `yaml:"height_m"`
	TempC       float64 `yaml:"temp_c"`
	WindEastMS  float64 `yaml:"wind_east_ms"`
	WindNorthMS float64 `yaml:"wind_north_ms"`
}

// sounding is a measured profile of the air, from the ground upwards.
type sounding []AirLevel

// at interpolates the air linearly at z metres above the ground. Above the top level the air is uniform.
func (s sounding) at(z float64) AirLevel {
	i := slices.IndexFunc(s, func(l AirLevel) bool { return l.HeightM > z })
	if i < 1 {
		return s[len(s)-1]
	}
	a, b := s[i-1], s[i]
	mix := func(x, y float64) float64 { return x + (y-x)*(z-a.HeightM)/(b.HeightM-a.HeightM) }
	return AirLevel{z, mix(a.TempC, b.TempC), mix(a.WindEastMS, b.WindEastMS), mix(a.WindNorthMS, b.WindNorthMS)}
}

// speed returns the effective speed of sound towards azimuth az at height z: that of still air plus the tailwind.
func (s sounding) speed(az, z float64) float64 {
	l := s.at(z)
	return soundSpeed(l.TempC) + l.WindEastMS*math.Sin(az) + l.WindNorthMS*math.Cos(az)
}

// met returns the weather that the sensors measure, which is that of the lowest level. The result keeps the sounding
// for the air above the sensors.
func (s sounding) met() Met {
	l := s[0]
	return Met{
		TempC: l.TempC, WindMS: math.Hypot(l.WindEastMS, l.WindNorthMS),
		WindFromDeg: 180 + math.Atan2(l.WindEastMS, l.WindNorthMS)/deg, aloft: &s,
	}
}

const maxAirLevels = 1000

func (s sounding) check(p *problems) {
	p.bad(len(s) == 1 || len(s) > maxAirLevels, "sounding: the number of levels is %d, must be 2 to %d", len(s),
		maxAirLevels)
	for i, l := range s {
		p.bad(i == 0 && l.HeightM != 0, "sounding 0: height_m %g, must be 0: heights count from the ground", l.HeightM)
		p.bad(i > 0 && !(l.HeightM > s[i-1].HeightM && l.HeightM <= 50_000),
			"sounding %d: height_m %g, must be above the level before, and up to 50000", i, l.HeightM)
		p.bad(!within(l.TempC, -100, 60), "sounding %d: temp_c %g, must be -100 to 60", i, l.TempC)
		wind, most := math.Hypot(l.WindEastMS, l.WindNorthMS), 100.0
		if i == 0 {
			most = 30
		}
		p.bad(!within(wind, 0, most), "sounding %d: the wind is %g m/s, must be up to %g", i, wind, most)
	}
}
