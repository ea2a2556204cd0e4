// Package motion estimates the course of a tracked object, and the gate: the region in which the object's next measured
// position (plot) must lie.
//
// The trackers of packages flight and sight both use it. Each has its own rule for a plot that fits several tracks:
// flight must not confuse the sides from which objects came, and sight must not confuse their owners' markings either.
package motion

import (
	"math"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// GateSigmas is how many sigmas a measured position may lie from a track's prediction and still belong to the track.
const GateSigmas = 3.5

// Fix is a measured position, in any Cartesian frame and in metres.
type Fix struct {
	Time treaty.Time
	At   ground.Vec
	// Noise is the sigma of the random error, and Bias the sigma of the systematic error, in metres.
	Noise, Bias float64
}

// Course is a straight path at constant velocity, fitted by least squares to a sequence of measured positions (fixes).
type Course struct {
	Velocity ground.Vec
	// Noise is the mean noise of the fixes, and Bias their largest bias.
	Noise, Bias float64

	mid, end treaty.Time // the mean time of the measured positions, and the time of the last
	place    ground.Vec  // position at the mean time
	n        float64
	spread   float64 // sum of the squared differences between each fix's time and the mean time, s²
}

// minSpreadS2 is a threshold for Course.spread, which measures how widely the times of the fixes differ. At or below
// it, the fixes are too close in time to give a velocity.
const minSpreadS2 = 0.25

// Fit returns the course through n measured positions, which the callback supplies in order of time. n must be
// positive.
func Fit(n int, fix func(i int) Fix) Course {
	first := fix(0).Time
	c := Course{n: float64(n)}
	mean := 0.0
	for i := range n {
		f := fix(i)
		mean += Elapsed(first, f.Time) / c.n
		c.place = Advance(c.place, f.At, 1/c.n)
		c.Noise, c.Bias, c.end = c.Noise+f.Noise/c.n, max(c.Bias, f.Bias), f.Time
	}
	c.mid = Later(first, mean)
	var moment ground.Vec
	for i := range n {
		f := fix(i)
		dt := Elapsed(c.mid, f.Time)
		c.spread += num.Sq(dt)
		moment = Advance(moment, f.At.Sub(c.place), dt)
	}
	if c.spread > minSpreadS2 {
		c.Velocity = Advance(ground.Vec{}, moment, 1/c.spread)
	}
	return c
}

// Speed returns the speed in m/s.
func (c *Course) Speed() float64 { return num.Norm3(c.Velocity[0], c.Velocity[1], c.Velocity[2]) }

// At returns the position at a time.
func (c *Course) At(t treaty.Time) ground.Vec { return Advance(c.place, c.Velocity, Elapsed(c.mid, t)) }

// Sigma returns the error of the position at a time, without the bias.
func (c *Course) Sigma(t treaty.Time) float64 {
	if c.spread <= minSpreadS2 {
		return c.Noise
	}
	return num.Mul(c.Noise, math.Sqrt(1/c.n+num.Sq(Elapsed(c.mid, t))/c.spread))
}

// Gate returns how far a measured position with the given noise may lie from the course's prediction for time t. It
// assumes that the object accelerates by at most `agility` m/s².
func (c *Course) Gate(t treaty.Time, noise, agility float64) float64 {
	turn := float64(agility / 2 * math.Abs(Elapsed(c.end, t)) * math.Abs(Elapsed(c.mid, t)))
	return num.Mul(GateSigmas, math.Sqrt(num.Sq(noise)+num.Sq(c.Sigma(t)))) + turn
}

// Advance returns the point `from`, displaced by k times the vector `by`.
func Advance(from, by ground.Vec, k float64) ground.Vec {
	return ground.Vec{from[0] + num.Mul(k, by[0]), from[1] + num.Mul(k, by[1]), from[2] + num.Mul(k, by[2])}
}

// Elapsed returns the seconds from one time to another.
func Elapsed(from, to treaty.Time) float64 { return float64(to-from) / 1e9 }

// Later returns t plus the given seconds.
func Later(t treaty.Time, seconds float64) treaty.Time {
	return t + treaty.Time(num.Round(float64(seconds*1e9)))
}
