package ballistic

import (
	"errors"
	"fmt"
	"math"

	"truceline/attribution/num"
)

const (
	defaultStepS     = 0.05 // Runge-Kutta step if World.Step is 0
	maxFlightS       = 400  // longest integration, forwards or backwards
	earthRadiusM     = 6_371_000
	earthRateRadPerS = 7.292115e-5 // earth's rotation rate
	// params counts the parameters of a trajectory: position (3), velocity (3), the logarithm of the drag constant K,
	// and wind (2).
	params = 9
)

// ErrNoGround is returned if a trajectory does not reach the requested height within the model's bounds.
var ErrNoGround = errors.New("the flight does not reach that height within 400 s, " +
	"2 km below and 60 km above the origin")

// World is the environment of a trajectory. Latitude (radians) and Height (metres) locate the frame's origin.
type World struct {
	Latitude, Height float64
	Air              *Air
	Curve            *Curve
	// Flat selects the model of old range tables: a flat earth without rotation, and constant gravity.
	Flat bool
	// Step is the integration step, from 0.01 to 0.5 s; 0 selects 0.05. A step of 0.25 moves the impact of a 40 s
	// flight by less than a metre, at a fifth of the cost.
	Step float64
}

func (w *World) step() float64 {
	if w.Step == 0 {
		return defaultStepS
	}
	return w.Step
}

// State is a shell's position P and velocity V at time T, in the world's frame.
type State struct {
	T    float64
	P, V [3]float64
}

// Shell holds a projectile's drag constant K (see DragK), and a wind in m/s that is added to the weather profile's
// wind.
type Shell struct{ K, WindEast, WindNorth float64 }

// flight is the integrator's state. x holds the position and velocity at time t. The optional g holds their partial
// derivatives with respect to the trajectory's parameters.
type flight struct {
	t float64
	x [6]float64
	g *[6][params]float64
}

// rate is the time derivative of the integrator's state (type flight).
type rate struct {
	x [6]float64
	g [6][params]float64
}

// check returns an error if the world, the state or the shell is outside the model's range.
func (w *World) check(s State, b Shell) error {
	switch {
	case w.Air == nil || w.Curve == nil:
		return errors.New("the world has no atmosphere or no drag curve: set Air and Curve")
	case w.Step != 0 && !within(w.Step, 0.01, 0.5):
		return fmt.Errorf("step of %g s is out of range: use 0.01 to 0.5", w.Step)
	case !within(w.Latitude, -math.Pi/2, math.Pi/2) || !within(w.Height, -500, 9000):
		return fmt.Errorf("origin at latitude %g rad and height %g m is out of range", w.Latitude, w.Height)
	case !within(b.K, 1e-7, 1):
		return fmt.Errorf("drag constant of %g m²/kg is out of range: use 1e-7 to 1", b.K)
	case !within(b.WindEast, -150, 150) || !within(b.WindNorth, -150, 150):
		return fmt.Errorf("wind of (%g, %g) m/s is out of range: the limit is 150", b.WindEast, b.WindNorth)
	case !within(s.T, -1e6, 1e6):
		return fmt.Errorf("time of %g s is out of range: the limit is 1e6", s.T)
	}
	for i := range 3 {
		if !within(s.P[i], -200_000, 200_000) || !within(s.V[i], -3000, 3000) {
			return fmt.Errorf("position %g m or velocity %g m/s is out of range: the limits are 200 km and 3 km/s",
				s.P, s.V)
		}
	}
	return nil
}

// earth returns the earth's radius in metres and its rotation rate in rad/s.
func (w *World) earth() (radius, turns float64) {
	if w.Flat {
		return math.Inf(1), 0
	}
	return earthRadiusM, earthRateRadPerS
}

// heightAbove returns the height of a point above the earth, which is modelled as a sphere through the frame's origin.
func (w *World) heightAbove(x, y, z float64) float64 {
	r, _ := w.earth()
	return z + (num.Sq(x)+num.Sq(y))/float64(2*r)
}

// gravity returns the acceleration of gravity at height h, in m/s². It is the WGS 84 normal gravity (first terms of
// Somigliana's formula), reduced with height.
func (w *World) gravity(sinLatitude, h float64) float64 {
	if w.Flat {
		return 9.80
	}
	return float64(9.780327 * (1 + float64(0.0053024*num.Sq(sinLatitude))) * (1 - float64(2*h/earthRadiusM)))
}

// rateOf evaluates the equations of motion at the state f, and stores the time derivatives in r. If f has partial
// derivatives (f.g is not nil), it also stores the time derivatives of those.
func (w *World) rateOf(f *flight, b Shell, r *rate) {
	x := &f.x
	up := w.heightAbove(x[0], x[1], x[2])
	h := w.Height + up
	air := w.Air.At(h)
	u := [3]float64{x[3] - air.WindEast - b.WindEast, x[4] - air.WindNorth - b.WindNorth, x[5]}
	speed := math.Sqrt(num.Sq(u[0]) + num.Sq(u[1]) + num.Sq(u[2]))
	mach := speed / air.Sound
	cd, slope := w.Curve.CD(mach)
	rk := float64(air.Density * b.K)
	q := float64(rk * speed * cd)

	sl, cl := num.Sincos(w.Latitude)
	g := w.gravity(sl, h)
	radius, turns := w.earth()
	oy, oz := float64(turns*cl), float64(turns*sl)
	r.x[0], r.x[1], r.x[2] = x[3], x[4], x[5]
	r.x[3] = -num.Mul(q, u[0]) - num.Mul(g/radius, x[0]) - float64(2*oy*x[5]) + float64(2*oz*x[4])
	r.x[4] = -num.Mul(q, u[1]) - num.Mul(g/radius, x[1]) - float64(2*oz*x[3])
	r.x[5] = -num.Mul(q, u[2]) - g + float64(2*oy*x[3])
	if f.g == nil {
		return
	}
	var av [3][3]float64 // Jacobian of the drag with respect to velocity
	along := 0.0
	if speed > 1e-6 {
		along = rk * (cd/speed + slope/air.Sound)
	}
	for i := range 3 {
		for j := range 3 {
			av[i][j] = -float64(along * u[i] * u[j])
		}
		av[i][i] -= q
	}
	// Compute the derivative of the drag with respect to height. The air's density falls hydrostatically with height,
	// and the speed of sound falls with the temperature.
	dt := 0.0
	if h < tropopauseM {
		dt = -lapseKPerM
	}
	byH := -float64(q * ((-gravity0/gasR - dt) / air.Temperature))
	byH += float64(rk * speed * slope * mach * dt / (2 * air.Temperature))
	for j := range params {
		for i := range 3 {
			r.g[i][j] = f.g[i+3][j]
			a := float64(byH * u[i] * f.g[2][j])
			for k := range 3 {
				a += num.Mul(av[i][k], f.g[k+3][j])
			}
			switch j {
			case 6:
				a -= num.Mul(q, u[i])
			case 7, 8:
				a -= av[i][j-7]
			}
			r.g[i+3][j] = a
		}
		r.g[3][j] += float64(2*oz*f.g[4][j]) - float64(2*oy*f.g[5][j]) - num.Mul(g/radius, f.g[0][j])
		r.g[4][j] -= float64(2*oz*f.g[3][j]) + num.Mul(g/radius, f.g[1][j])
		r.g[5][j] += float64(2*oy*f.g[3][j]) + float64(2*g/radius*f.g[2][j])
	}
}

// advance takes one classical fourth-order Runge-Kutta step. dt may be negative.
func (w *World) advance(f *flight, b Shell, dt float64) {
	var r, sum rate
	at := flight{x: f.x}
	var g [6][params]float64
	if f.g != nil {
		g = *f.g
		at.g = &g
	}
	for _, c := range [...]struct{ weight, next float64 }{{1, 0.5}, {2, 0.5}, {2, 1}, {1, 0}} {
		w.rateOf(&at, b, &r)
		for i := range 6 {
			sum.x[i] += num.Mul(c.weight, r.x[i])
			at.x[i] = f.x[i] + float64(c.next*dt*r.x[i])
			if f.g == nil {
				continue
			}
			for j := range params {
				sum.g[i][j] += num.Mul(c.weight, r.g[i][j])
				g[i][j] = f.g[i][j] + float64(c.next*dt*r.g[i][j])
			}
		}
	}
	for i := range 6 {
		f.x[i] += float64(dt*sum.x[i]) / 6
		if f.g != nil {
			for j := range params {
				f.g[i][j] += float64(dt*sum.g[i][j]) / 6
			}
		}
	}
	f.t += dt
}

// advanceTo integrates f to time t, in equal steps no longer than the world's step.
func (w *World) advanceTo(f *flight, b Shell, t float64) {
	d := t - f.t
	n := min(int(math.Abs(d)/w.step())+1, maxFlightS*100)
	for range n {
		w.advance(f, b, d/float64(n))
	}
	f.t = t
}

func (s State) flight() flight {
	return flight{t: s.T, x: [6]float64{s.P[0], s.P[1], s.P[2], s.V[0], s.V[1], s.V[2]}}
}

func (f *flight) state() State {
	return State{T: f.t, P: [3]float64(f.x[:3]), V: [3]float64(f.x[3:])}
}

// At returns the state at time t, which may be up to 400 s before or after s.
func (w *World) At(s State, b Shell, t float64) (State, error) {
	if err := w.check(s, b); err != nil {
		return State{}, err
	}
	if !within(t-s.T, -maxFlightS, maxFlightS) {
		return State{}, errors.New("a flight is followed for 400 s at most")
	}
	f := s.flight()
	w.advanceTo(&f, b, t)
	return f.state(), nil
}

// Fall returns the state at which the shell descends through the given height. The height is measured from the level of
// the frame's origin, and follows the earth's curvature.
func (w *World) Fall(s State, b Shell, height float64) (State, error) {
	return w.seek(s, b, w.step(), height)
}

func (w *World) seek(s State, b Shell, dt, height float64) (State, error) {
	if err := w.check(s, b); err != nil {
		return State{}, err
	}
	f := s.flight()
	if err := w.cross(&f, b, dt, height); err != nil {
		return State{}, err
	}
	return f.state(), nil
}

// cross integrates the flight f in steps of dt until it drops through the given height.
func (w *World) cross(f *flight, b Shell, dt, height float64) error {
	radius, _ := w.earth()
	left := func(f *flight) float64 { return w.heightAbove(f.x[0], f.x[1], f.x[2]) - height }
	for range int(maxFlightS / w.step()) {
		before, at := left(f), *f
		var g [6][params]float64
		if f.g != nil {
			g = *f.g
			at.g = &g
		}
		w.advance(&at, b, dt)
		after := left(&at)
		if before >= 0 && after < 0 {
			// Interpolate the crossing within this step. The path is almost straight there, so three Newton corrections
			// leave an error of less than a millimetre.
			w.advance(f, b, float64(dt*before)/(before-after))
			for range 3 {
				speed := f.x[5] + (num.Mul(f.x[0], f.x[3])+num.Mul(f.x[1], f.x[4]))/radius
				if math.Abs(speed) > 1e-3 {
					w.advance(f, b, min(max(-left(f)/speed, -w.step()), w.step()))
				}
			}
			return nil
		}
		if !within(at.x[2], -2000, 60_000) || !within(math.Abs(at.x[0])+math.Abs(at.x[1]), 0, 400_000) ||
			!within(math.Abs(at.x[3])+math.Abs(at.x[4])+math.Abs(at.x[5]), 0, 10_000) {
			return ErrNoGround
		}
		if f.g != nil {
			*f.g = g
		}
		f.t, f.x = at.t, at.x
	}
	return ErrNoGround
}
