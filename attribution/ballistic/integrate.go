package ballistic

import (
	"errors"
	"math"

	"truceline/attribution/num"
)

const (
	fine      = 0.05 // seconds, of the Runge-Kutta rule unless the World says otherwise
	maxFlight = 400  // seconds either way
	earthR    = 6_371_000
	spin      = 7.292115e-5 // of the earth, rad/s
	params    = 9           // position, velocity, ln K, wind east and north
)

// ErrNoGround says that a flight does not reach the height asked for within the bounds of the model.
var ErrNoGround = errors.New("the flight does not reach that height within 400 s, " +
	"2 km below and 60 km above the origin")

// World is what a shell flies in. Latitude and Height are the origin's.
type World struct {
	Latitude, Height float64
	Air              *Air
	Curve            *Curve
	// Flat is the world of range tables that were computed by hand: a plane that does not turn, with gravity the same
	// everywhere.
	Flat bool
	// Step is the time between two points of a path, 0.01 to 0.5 s; 0 is 0.05. With 0.25 a shell of 40 s falls within a
	// metre of where it falls with 0.05, at a fifth of the cost.
	Step float64
}

func (w *World) step() float64 {
	if w.Step == 0 {
		return fine
	}
	return w.Step
}

// State is a shell at a time, in the world's frame.
type State struct {
	T    float64
	P, V [3]float64
}

// Shell is what the air does to it: K of DragK, and a wind on top of the profile's.
type Shell struct{ K, WindEast, WindNorth float64 }

// flight is a state with its partial derivatives by the parameters, if wanted.
type flight struct {
	t float64
	x [6]float64
	g *[6][params]float64
}

// rate is the time derivative of a flight.
type rate struct {
	x [6]float64
	g [6][params]float64
}

// check refuses what the model is not for.
func (w *World) check(s State, b Shell) error {
	ok := w.Air != nil && (w.Step == 0 || within(w.Step, 0.01, 0.5)) && w.Curve != nil &&
		within(w.Latitude, -math.Pi/2, math.Pi/2) && within(w.Height, -500, 9000) &&
		within(b.K, 1e-7, 1) && within(b.WindEast, -150, 150) && within(b.WindNorth, -150, 150) &&
		within(s.T, -1e6, 1e6)
	for i := range 3 {
		ok = ok && within(s.P[i], -200_000, 200_000) && within(s.V[i], -3000, 3000)
	}
	if !ok {
		return errors.New("the shell's state is out of range: use metres and seconds within 200 km of " +
			"the origin, K in m²/kg")
	}
	return nil
}

// ground is the earth's radius, m, and how fast it turns, rad/s.
func (w *World) ground() (radius, turns float64) {
	if w.Flat {
		return math.Inf(1), 0
	}
	return earthR, spin
}

// above is the height of a point over the sphere through the origin.
func (w *World) above(x, y, z float64) float64 {
	r, _ := w.ground()
	return z + (num.Sq(x)+num.Sq(y))/float64(2*r)
}

// gravity at a height, m/s²: normal gravity of WGS-84 (Somigliana, first terms), less with height, towards the middle
// of the sphere.
func (w *World) gravity(sinLatitude, h float64) float64 {
	if w.Flat {
		return 9.80
	}
	return float64(9.780327 * (1 + float64(0.0053024*num.Sq(sinLatitude))) * (1 - float64(2*h/earthR)))
}

// rateOf is the right side of the equations of motion, and of their variational equations where f.g is there.
func (w *World) rateOf(f *flight, b Shell, r *rate) {
	x := &f.x
	up := w.above(x[0], x[1], x[2])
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
	radius, turns := w.ground()
	oy, oz := float64(turns*cl), float64(turns*sl)
	r.x[0], r.x[1], r.x[2] = x[3], x[4], x[5]
	r.x[3] = -num.Mul(q, u[0]) - num.Mul(g/radius, x[0]) - float64(2*oy*x[5]) + float64(2*oz*x[4])
	r.x[4] = -num.Mul(q, u[1]) - num.Mul(g/radius, x[1]) - float64(2*oz*x[3])
	r.x[5] = -num.Mul(q, u[2]) - g + float64(2*oy*x[3])
	if f.g == nil {
		return
	}
	var av [3][3]float64 // drag by velocity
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
	// Drag by height: the density falls hydrostatically, the sound with the temperature.
	dt := 0.0
	if h < tropopause {
		dt = -lapse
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

// advance is one step of the classical fourth-order Runge-Kutta rule; dt may be negative.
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

// to flies to a time, in equal steps of at most the world's.
func (w *World) to(f *flight, b Shell, t float64) {
	d := t - f.t
	n := min(int(math.Abs(d)/w.step())+1, maxFlight*100)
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

// At is the state at another time, later or earlier, at most 400 s off.
func (w *World) At(s State, b Shell, t float64) (State, error) {
	if err := w.check(s, b); err != nil {
		return State{}, err
	}
	if !within(t-s.T, -maxFlight, maxFlight) {
		return State{}, errors.New("a flight is followed for 400 s at most")
	}
	f := s.flight()
	w.to(&f, b, t)
	return f.state(), nil
}

// Fall is the state where the shell comes down through a height, relative to the origin's sphere.
func (w *World) Fall(s State, b Shell, height float64) (State, error) {
	return w.seek(s, b, w.step(), height, false)
}

// Rise is the state where, going back, it came up through a height.
func (w *World) Rise(s State, b Shell, height float64) (State, error) {
	return w.seek(s, b, -w.step(), height, false)
}

// Apex is the state at the top, ahead of s.
func (w *World) Apex(s State, b Shell) (State, error) { return w.seek(s, b, w.step(), 0, true) }

func (w *World) seek(s State, b Shell, dt, height float64, apex bool) (State, error) {
	if err := w.check(s, b); err != nil {
		return State{}, err
	}
	f := s.flight()
	if err := w.cross(&f, b, dt, height, apex); err != nil {
		return State{}, err
	}
	return f.state(), nil
}

// cross goes on until the height falls through the one wanted (seen in the direction of dt), or the climb ends.
func (w *World) cross(f *flight, b Shell, dt, height float64, apex bool) error {
	radius, _ := w.ground()
	left := func(f *flight) float64 {
		if apex {
			return f.x[5]
		}
		return w.above(f.x[0], f.x[1], f.x[2]) - height
	}
	for range int(maxFlight / w.step()) {
		before, at := left(f), *f
		var g [6][params]float64
		if f.g != nil {
			g = *f.g
			at.g = &g
		}
		w.advance(&at, b, dt)
		after := left(&at)
		if before >= 0 && after < 0 {
			// Within one step the path is all but straight: three corrections leave less than a millimetre.
			w.advance(f, b, float64(dt*before)/(before-after))
			for range 3 {
				speed := f.x[5] + (num.Mul(f.x[0], f.x[3])+num.Mul(f.x[1], f.x[4]))/radius
				if apex {
					speed = -gravity0
				}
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
