package picker

import (
	"errors"
	"fmt"
	"math"
)

// Element is the position of one sensor of an array, in metres from any common point.
type Element struct{ East, North float64 }

// A Delay is the arrival time of a wave at an element, in seconds after a common reference, with its standard
// deviation.
type Delay struct{ Seconds, Sigma float64 }

// A Direction is the result of fitting a plane wave to an array's delays.
type Direction struct {
	// BackAzimuth is the direction towards the source, in radians clockwise from north, from 0 to 2 pi. Sigma is its
	// standard deviation.
	BackAzimuth, Sigma float64
	// TraceVelocity is the wave's apparent speed along the ground in m/s: 340 for sound from the horizon, and several
	// thousand for a seismic P wave from below. VelocitySigma is its standard deviation.
	TraceVelocity, VelocitySigma float64
	// Misfit is the reduced chi-square of the fit, or 0 for an array of only three sensors, which always fits exactly.
	// If Misfit exceeds 1, both standard deviations have been multiplied by its square root.
	Misfit float64
}

// ErrNoDirection means that the delays or waveforms do not determine a direction.
var ErrNoDirection = errors.New("no direction")

const (
	maxElements = 64
	// maxSpread is the largest useful sigma of a back azimuth: 60 degrees.
	maxSpread = math.Pi / 3
)

// PlaneWave fits one plane wave to the arrival times (delays) at an array's sensors, by weighted least squares:
//
//	delay = t0 + slowness . position
//
// t0 is an unknown time offset, and the slowness is a vector in the direction of travel whose length is 1/speed. The
// errors of the delays count as independent between sensors. The fit needs at least three sensors that do not stand in
// a line.
func PlaneWave(at []Element, delays []Delay) (Direction, error) {
	if len(at) != len(delays) || len(at) < 3 || len(at) > maxElements {
		return Direction{}, fmt.Errorf("%w: %d elements and %d delays, needed are 3 to %d of each", ErrNoDirection,
			len(at), len(delays), maxElements)
	}
	var w, e, n, t float64
	for i, d := range delays {
		if !(d.Sigma > 0 && d.Sigma < 1e6) || !(math.Abs(d.Seconds) < 1e6) ||
			!(math.Abs(at[i].East) < 1e7 && math.Abs(at[i].North) < 1e7) {
			return Direction{}, fmt.Errorf("%w: element %d: delay %v at %v", ErrNoDirection, i, d, at[i])
		}
		k := 1 / (d.Sigma * d.Sigma)
		w, e, n, t = w+k, e+k*at[i].East, n+k*at[i].North, t+k*d.Seconds
	}
	e, n, t = e/w, n/w, t/w
	// Measure positions and delays from their weighted means. That removes the unknown time offset t0 from the fit.
	var ee, en, nn, et, nt float64
	for i, d := range delays {
		k, x, y, z := 1/(d.Sigma*d.Sigma), at[i].East-e, at[i].North-n, d.Seconds-t
		ee, en, nn, et, nt = ee+k*x*x, en+k*x*y, nn+k*y*y, et+k*x*z, nt+k*y*z
	}
	det := ee*nn - en*en
	if !(det > 1e-6*(ee+nn)*(ee+nn)) { // the sensors coincide, or the array is some 1,000 times as long as wide
		return Direction{}, fmt.Errorf("%w: the elements stand in one line, or too close to it", ErrNoDirection)
	}
	ve, vn, ven := nn/det, ee/det, -en/det // covariance of the slowness
	se, sn := ve*et+ven*nt, ven*et+vn*nt
	chi := 0.0
	for i, d := range delays {
		r := (d.Seconds - t - se*(at[i].East-e) - sn*(at[i].North-n)) / d.Sigma
		chi += r * r
	}
	d := Direction{}
	scale := 1.0
	if dof := len(at) - 3; dof > 0 {
		d.Misfit = chi / float64(dof)
		scale = math.Sqrt(max(1, d.Misfit))
	}
	s2 := se*se + sn*sn
	d.Sigma = scale * math.Sqrt(sn*sn*ve+se*se*vn-2*se*sn*ven) / s2
	if !(d.Sigma < maxSpread) {
		return Direction{}, fmt.Errorf("%w: the delays are too small, or too uncertain, for these elements",
			ErrNoDirection)
	}
	d.BackAzimuth = math.Mod(math.Atan2(-se, -sn)+2*math.Pi, 2*math.Pi)
	s := math.Sqrt(s2)
	d.TraceVelocity = 1 / s
	d.VelocitySigma = scale * math.Sqrt(se*se*ve+sn*sn*vn+2*se*sn*ven) / s / s2
	return d, nil
}
