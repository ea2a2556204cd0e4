package scenario

import (
	"math"
	"time"
)

// Met is the weather at time At. It is interpolated linearly to the next entry. Wind is given at a height of 2 m, where
// the sensors measure it; over kilometres, sound travels mostly higher up, in stronger wind.
type Met struct {
	At          time.Duration `yaml:"at"`
	TempC       float64       `yaml:"temp_c"`
	WindMS      float64       `yaml:"wind_ms"`
	WindFromDeg float64       `yaml:"wind_from_deg"`
	Shear       float64       `yaml:"shear"`
	VeerDeg     float64       `yaml:"veer_deg"`
	InversionK  float64       `yaml:"inversion_k"`
	InversionM  float64       `yaml:"inversion_m"`

	aloft *sounding // if not nil, it replaces the profiles of Shear, VeerDeg and the inversion
}

const (
	deg        = math.Pi / 180
	minHeightM = 0.5 // lowest height of a sound path above the ground
	jetM       = 300 // height above which the wind speed is constant
	windM      = 2   // height at which sensors measure the wind
	lapseKpM   = 0.0065
)

// soundSpeed returns the speed of sound in dry air, in m/s, for an ideal gas with gamma 1.4 and R = 287.05 J/(kg K).
func soundSpeed(tempC float64) float64 { return math.Sqrt(1.4 * 287.05 * (tempC + 273.15)) }

// air returns the interpolated weather at the given time.
func (s *Scenario) air(at time.Duration) Met {
	if len(s.Sounding) > 0 {
		return sounding(s.Sounding).met()
	}
	i := 0
	for i+1 < len(s.Met) && s.Met[i+1].At <= at {
		i++
	}
	a := s.Met[i]
	if i+1 == len(s.Met) {
		return a
	}
	b := s.Met[i+1]
	f := float64(at-a.At) / float64(b.At-a.At)
	mix := func(x, y float64) float64 { return x + f*(y-x) }
	turn := math.Remainder(b.WindFromDeg-a.WindFromDeg, 360)
	return Met{
		At: at, TempC: mix(a.TempC, b.TempC), WindMS: mix(a.WindMS, b.WindMS),
		WindFromDeg: a.WindFromDeg + f*turn, Shear: mix(a.Shear, b.Shear), VeerDeg: mix(a.VeerDeg, b.VeerDeg),
		InversionK: mix(a.InversionK, b.InversionK), InversionM: mix(a.InversionM, b.InversionM),
	}
}

// temp returns the temperature in °C at z metres above the ground.
func (m Met) temp(z float64) float64 {
	if m.aloft != nil {
		return m.aloft.at(max(z, 0)).TempC
	}
	if m.InversionK == 0 {
		return m.TempC - lapseKpM*z
	}
	if z < m.InversionM {
		return m.TempC + m.InversionK*z/m.InversionM
	}
	return m.TempC + m.InversionK - lapseKpM*(z-m.InversionM)
}

// wind returns the wind's velocity at z metres above the ground, in m/s east and north.
func (m Met) wind(z float64) (e, n float64) {
	if m.aloft != nil {
		l := m.aloft.at(max(z, 0))
		return l.WindEastMS, l.WindNorthMS
	}
	z = min(max(z, minHeightM), jetM)
	u := m.WindMS * math.Pow(z/windM, m.Shear)
	to := (m.WindFromDeg + 180 + m.VeerDeg*z/100) * deg
	return u * math.Sin(to), u * math.Cos(to)
}

// flightWind returns the mean wind along a shell's flight, most of which is a kilometre or more above the ground.
func (m Met) flightWind() vec {
	if m.aloft != nil {
		east, north := m.wind(1500)
		return vec{east, north, 0}
	}
	east, north := m.wind(jetM)
	return vec{2 * east, 2 * north, 0}
}

// travel returns the travel time of sound in seconds, over d metres towards azimuth az in radians, from source height
// zs to receiver height zr. By Fermat's principle the sound takes the fastest arc. Downwind or under a temperature
// inversion, that arc climbs into air where sound is faster. Upwind the arc follows the ground.
func (m Met) travel(d, az, zs, zr float64) float64 {
	se, sn := math.Sin(az), math.Cos(az)
	const steps = 24
	along := func(h float64) float64 {
		t, prev := 0.0, zs
		for i := range steps {
			x := float64(i+1) / steps
			z := zs + (zr-zs)*x + 4*h*x*(1-x)
			mid := max((z+prev)/2, minHeightM)
			we, wn := m.wind(mid)
			dx, dz := d/steps, z-prev
			ds := math.Hypot(dx, dz)
			t += ds / (soundSpeed(m.temp(mid)) + (we*se+wn*sn)*dx/ds)
			prev = z
		}
		return t
	}
	// Find the fastest arc by golden-section search over its height. The travel time has a single minimum.
	const g = 0.6180339887498949
	lo, hi := 0.0, 0.12*d
	a, b := hi-g*(hi-lo), lo+g*(hi-lo)
	fa, fb := along(a), along(b)
	for range 28 {
		if fa < fb {
			hi, b, fb = b, a, fa
			a = hi - g*(hi-lo)
			fa = along(a)
		} else {
			lo, a, fa = a, b, fb
			b = lo + g*(hi-lo)
			fb = along(b)
		}
	}
	return min(along(0), fa, fb)
}

// refraction returns the effective speed of sound towards az at 50 m minus that at 2 m, in m/s. If it is positive,
// sound is refracted down to the ground; if negative, upwards.
func (m Met) refraction(az float64) float64 {
	eff := func(z float64) float64 {
		e, n := m.wind(z)
		return soundSpeed(m.temp(z)) + e*math.Sin(az) + n*math.Cos(az)
	}
	return eff(50) - eff(windM)
}
