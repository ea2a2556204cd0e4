package ballistic

import (
	"errors"
	"math"
	"slices"

	"truceline/attribution/num"
)

const (
	minPlots = 4
	maxPlots = 400
	maxTrack = 120   // seconds from the first plot to the last
	gate     = 16.27 // chi-square of three degrees of freedom, 0.999
	arcModel = 0.0025
	// of ln K beyond the Mach numbers seen: half of the span of ln(Cd/G7) of the measured 155 mm M101, 0.25
	shape = 0.12
	vague = 3000 // metres: a place known worse says nothing
)

// Reasons why a track says nothing.
var (
	ErrFewPlots = errors.New("too few plots fit one trajectory: it needs at least four plots over one second, " +
		"and 60 % of all")
	ErrMisfit = errors.New("the plots are not free flight: a thrust, a lift, or noise beyond what the radar states")
	ErrVague  = errors.New("the track does not locate the origin within 3 km")
)

// Plot is one measurement of a radar. Sigmas are one standard deviation; SigmaRate is 0 where there is no Doppler.
type Plot struct {
	T                            float64 // seconds
	Range, Azimuth, Elevation    float64 // metres, radians from north over east, radians above the horizon
	Rate                         float64 // of range, m/s
	SigmaRange, SigmaAz, SigmaEl float64
	SigmaRate                    float64
}

// Track is what one radar, at the world's origin, saw of one flight, and what is known beforehand.
type Track struct {
	Plots        []Plot  // in order of time
	LogK         float64 // prior of ln K (DragK), natural logarithm
	LogKSigma    float64 // 0.15 if the class is known
	WindSigma    float64 // of each component on top of the profile, m/s
	NorthSigma   float64 // of the radar's north, radians
	SurveySigma  float64 // of the radar's place, metres
	OriginHeight float64 // of the ground at the origin and the impact, metres above the world's origin
	ImpactHeight float64
	GroundSigma  float64
	// VaguestImpact is the largest error of an impact that is accepted, in metres; 0: 3 km, as for the origin.
	VaguestImpact float64
}

// Place is a point on the ground with the covariance of east and north, m².
type Place struct {
	T, East, North float64
	EE, EN, NN     float64
}

// Fix is what a track says.
type Fix struct {
	Origin, Impact  Place
	First           State   // at the first plot that counts
	Speed           float64 // at the origin, m/s
	Elevation       float64 // at the origin, radians
	LogK, LogKSigma float64
	North           float64 // the radar's north error, radians
	Misfit          float64 // chi-square over degrees of freedom
	Used            []bool  // by plot
}

const (
	pK     = 6
	pNorth = params
	nPar   = params + 1
)

// fit is a solution in the making.
type fit struct {
	w      *World
	tr     *Track
	v      [nPar]float64 // the state at the first plot, ln K, wind, north
	use    []bool
	normal [nPar][nPar]float64
	right  [nPar]float64
	dist   []float64 // squared, whitened, by plot
}

// Locate fits a flight to a track and follows it to the ground at both ends. The covariance holds noise, form, wind,
// north, survey, terrain and a quarter of a percent of the unseen arc; it grows with a misfit, and never shrinks.
func (w *World) Locate(tr *Track) (*Fix, error) {
	if err := w.checkTrack(tr); err != nil {
		return nil, err
	}
	f := fit{w: w, tr: tr, use: make([]bool, len(tr.Plots)), dist: make([]float64, len(tr.Plots))}
	if !f.start() {
		return nil, ErrFewPlots
	}
	was := make([]bool, len(f.use))
	for i, g := range [...]float64{400, 100, 30, gate, gate, gate} {
		f.linear()
		copy(was, f.use)
		if f.choose(gate); i > 0 && slices.Equal(was, f.use) {
			break // the same plots would give the same flight
		}
		f.choose(g)
		if !f.enough() {
			return nil, ErrFewPlots
		}
		if !f.solve() {
			return nil, ErrMisfit
		}
	}
	chi := f.linear()
	dof := f.dof()
	if dof < 1 {
		return nil, ErrFewPlots
	}
	if !(chi < dof+float64(3*math.Sqrt(2*dof))) {
		return nil, ErrMisfit
	}
	return f.fix(chi / dof)
}

func (w *World) checkTrack(tr *Track) error {
	if len(tr.Plots) < minPlots {
		return ErrFewPlots
	}
	if len(tr.Plots) > maxPlots {
		return errors.New("a track has at most 400 plots: thin it out")
	}
	if err := w.check(State{}, Shell{K: num.Exp(tr.LogK)}); err != nil {
		return err
	}
	if !within(tr.LogKSigma, 0.001, 3) || !within(tr.WindSigma, 0.01, 50) || !within(tr.NorthSigma, 1e-6, 0.2) ||
		!within(tr.SurveySigma, 0, 1000) || !within(tr.GroundSigma, 0, 1000) ||
		!within(tr.OriginHeight, -2000, 9000) || !within(tr.ImpactHeight, -2000, 9000) {
		return errors.New("a prior of the track is out of bounds: sigmas above zero, heights in metres")
	}
	for i, p := range tr.Plots {
		switch {
		case !within(p.T, 0, 1e6) || i > 0 && !(p.T > tr.Plots[i-1].T):
			return errors.New("plots must be in time order, starting at 0 s or later")
		case !within(p.T-tr.Plots[0].T, 0, maxTrack):
			return errors.New("a track lasts at most 120 s: cut it")
		case !within(p.Range, 10, 150_000) || !within(p.Azimuth, -7, 7) || !within(p.Elevation, -1.5, 1.5) ||
			!within(p.Rate, -5000, 5000):
			return errors.New("a plot is out of bounds: metres and radians, elevation below 1.5")
		case !within(p.SigmaRange, 0.01, 5000) || !within(p.SigmaAz, 1e-6, 0.2) || !within(p.SigmaEl, 1e-6, 0.2) ||
			p.SigmaRate != 0 && !within(p.SigmaRate, 0.001, 1000):
			return errors.New("a plot's sigma is out of bounds: above zero")
		}
	}
	return nil
}

func (p *Plot) point() [3]float64 {
	sa, ca := num.Sincos(p.Azimuth)
	se, ce := num.Sincos(p.Elevation)
	return [3]float64{float64(p.Range * ce * sa), float64(p.Range * ce * ca), num.Mul(p.Range, se)}
}

// start tries flights through pairs of plots, one early and one late, 25 at most, and keeps the one that most plots
// like: the first that all of them do.
func (f *fit) start() bool {
	n, best, bestV := len(f.tr.Plots), math.Inf(1), f.v
	third := max(n/3, 1)
	every := max(third/5, 1)
	for i := 0; i < third && i < 5*every; i += every {
		for j := n - 1; j >= n-third && j >= n-5*every; j -= every {
			if !f.through(&f.tr.Plots[i], &f.tr.Plots[j]) {
				continue
			}
			f.measure(false)
			sum, far := 0.0, 0.0
			for _, d := range f.dist {
				sum, far = sum+min(d, 400), max(far, d)
			}
			if sum < best {
				best, bestV = sum, f.v
			}
			if far < 400 {
				return true
			}
		}
	}
	f.v = bestV
	return !math.IsInf(best, 1)
}

// through shoots from one plot to the other.
func (f *fit) through(a, b *Plot) bool {
	from, to, d := a.point(), b.point(), b.T-a.T
	s := State{T: a.T, P: from}
	for i := range 3 {
		s.V[i] = (to[i] - from[i]) / d
	}
	s.V[2] += float64(gravity0 * d / 2)
	sh := Shell{K: num.Exp(f.tr.LogK)}
	for range 4 {
		e, err := f.w.At(s, sh, b.T)
		if err != nil || !within(math.Abs(e.P[0])+math.Abs(e.P[1])+math.Abs(e.P[2]), 0, 1e6) {
			return false
		}
		for i := range 3 {
			s.V[i] += (to[i] - e.P[i]) / d
		}
	}
	s, err := f.w.At(s, sh, f.tr.Plots[0].T)
	if err != nil {
		return false
	}
	f.v = [nPar]float64{s.P[0], s.P[1], s.P[2], s.V[0], s.V[1], s.V[2], f.tr.LogK}
	return f.sane()
}

func (f *fit) shell() Shell { return Shell{K: num.Exp(f.v[pK]), WindEast: f.v[7], WindNorth: f.v[8]} }

func (f *fit) state() State {
	return State{T: f.tr.Plots[0].T, P: [3]float64(f.v[:3]), V: [3]float64(f.v[3:6])}
}

func (f *fit) sane() bool { return f.w.check(f.state(), f.shell()) == nil }

// launch is the flight at the first plot, with its partial derivatives.
func (f *fit) launch() flight {
	fl := f.state().flight()
	fl.g = &[6][params]float64{}
	for i := range 6 {
		fl.g[i][i] = 1
	}
	return fl
}

// linear makes the normal equations of the plots in use, and returns their cost.
func (f *fit) linear() float64 { return f.measure(true) }

// measure compares all plots with the flight; without partials it makes only their distances.
func (f *fit) measure(partials bool) float64 {
	f.normal, f.right = [nPar][nPar]float64{}, [nPar]float64{}
	cost := 0.0
	add := func(r, sigma float64, j *[nPar]float64) float64 {
		r /= sigma
		for a := range nPar {
			ja := j[a] / sigma
			f.right[a] += num.Mul(ja, r)
			for b := range nPar {
				f.normal[a][b] += num.Mul(ja, j[b]/sigma)
			}
		}
		return num.Sq(r)
	}
	for _, p := range [...]struct {
		i           int
		mean, sigma float64
	}{{pK, f.tr.LogK, f.tr.LogKSigma}, {7, 0, f.tr.WindSigma}, {8, 0, f.tr.WindSigma}, {pNorth, 0, f.tr.NorthSigma}} {
		var j [nPar]float64
		j[p.i] = 1
		cost += add(p.mean-f.v[p.i], p.sigma, &j)
	}
	fl, b := f.launch(), f.shell()
	if !partials {
		fl.g = nil
	}
	for i := range f.tr.Plots {
		p := &f.tr.Plots[i]
		if p.T > fl.t {
			f.w.to(&fl, b, p.T)
		}
		var r [4]float64
		var j [4][nPar]float64
		f.compare(p, &fl, &r, &j)
		f.dist[i] = num.Sq(r[0]/p.SigmaRange) + num.Sq(r[1]/p.SigmaAz) + num.Sq(r[2]/p.SigmaEl)
		if p.SigmaRate > 0 {
			f.dist[i] += num.Sq(r[3] / p.SigmaRate)
		}
		if !(f.dist[i] < 1e12) {
			f.dist[i] = 1e12
		}
		if !f.use[i] || !partials {
			continue
		}
		cost += add(r[0], p.SigmaRange, &j[0]) + add(r[1], p.SigmaAz, &j[1]) + add(r[2], p.SigmaEl, &j[2])
		if p.SigmaRate > 0 {
			cost += add(r[3], p.SigmaRate, &j[3])
		}
	}
	return cost
}

// compare is a plot less what the flight predicts of it, and the prediction's derivatives.
func (f *fit) compare(p *Plot, fl *flight, r *[4]float64, j *[4][nPar]float64) {
	x := &fl.x
	h2 := max(num.Sq(x[0])+num.Sq(x[1]), 1)
	h := math.Sqrt(h2)
	d := math.Sqrt(h2 + num.Sq(x[2]))
	rate := (num.Mul(x[0], x[3]) + num.Mul(x[1], x[4]) + num.Mul(x[2], x[5])) / d
	sa, ca := num.Sincos(p.Azimuth - f.v[pNorth])
	r[0] = p.Range - d
	r[1] = -num.Atan2(num.Mul(x[0], ca)-num.Mul(x[1], sa), num.Mul(x[0], sa)+num.Mul(x[1], ca))
	r[2] = p.Elevation - num.Atan2(x[2], h)
	r[3] = p.Rate - rate
	if fl.g == nil {
		return
	}
	by := [4][6]float64{
		{x[0] / d, x[1] / d, x[2] / d},
		{x[1] / h2, -x[0] / h2, 0},
		{-float64(x[0]*x[2]/h) / num.Sq(d), -float64(x[1]*x[2]/h) / num.Sq(d), h / num.Sq(d)},
		{0, 0, 0, x[0] / d, x[1] / d, x[2] / d},
	}
	for i := range 3 {
		by[3][i] = (x[i+3] - float64(rate*x[i]/d)) / d
	}
	for m := range 4 {
		for a := range params {
			for i := range 6 {
				j[m][a] += num.Mul(by[m][i], fl.g[i][a])
			}
		}
	}
	j[1][pNorth] = 1
}

func (f *fit) choose(gate float64) {
	for i, d := range f.dist {
		if f.tr.Plots[i].SigmaRate > 0 {
			d = float64(d * 0.88) // 18.47, the quantile of four degrees of freedom
		}
		f.use[i] = d < gate
	}
}

// enough reports whether the plots in use can carry a fix.
func (f *fit) enough() bool {
	n, first, last := 0, -1, -1
	for i, u := range f.use {
		if u {
			if first < 0 {
				first = i
			}
			n, last = n+1, i
		}
	}
	return n >= minPlots && 10*n >= 6*len(f.use) && f.tr.Plots[last].T-f.tr.Plots[first].T >= 1
}

// dof are the degrees of freedom: priors pay for the parameters that they hold.
func (f *fit) dof() float64 {
	n := -6
	for i, u := range f.use {
		if u && f.tr.Plots[i].SigmaRate > 0 {
			n += 4
		} else if u {
			n += 3
		}
	}
	return float64(n)
}
