package ballistic

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"truceline/attribution/num"
)

const (
	minPlots  = 4
	maxPlots  = 400
	maxTrackS = 120   // longest time from the first plot to the last
	gateChi2  = 16.27 // 99.9 % quantile of chi-squared with three degrees of freedom
	// unseenArcError is the model's error as a fraction of the extrapolated distance.
	unseenArcError = 0.0025
	// dragShapeSigma is the error of ln K, the logarithm of the drag constant, at Mach numbers that the track did not
	// cover. The error arises because real shells deviate from the standard drag curve G7. For the 155 mm M101 shell,
	// the logarithm of the ratio of the real to the standard drag varies by 0.25, and this sigma is half of that range.
	dragShapeSigma = 0.12
	maxErrorM      = 3000 // largest accepted error of an extrapolated origin or impact
)

// Errors that Locate returns if it cannot estimate a trajectory from a track.
var (
	ErrFewPlots = errors.New("too few plots fit one trajectory: it needs at least four plots over one second, " +
		"and 60 % of all")
	ErrMisfit = errors.New("the plots are not free flight: thrust, lift, or more noise than the radar states")
	ErrVague  = errors.New("the track does not locate the origin within 3 km")
)

// Plot is one radar measurement. Each sigma is one standard deviation. SigmaRate is 0 if the radar measures no Doppler.
type Plot struct {
	T                            float64 // seconds
	Range, Azimuth, Elevation    float64 // metres; radians clockwise from north; radians above the horizon
	Rate                         float64 // range rate, m/s
	SigmaRange, SigmaAz, SigmaEl float64
	SigmaRate                    float64
}

// Track holds the plots of one flight from a radar at the world's origin, and the priors for the fit.
type Track struct {
	Plots       []Plot  // sorted by time
	LogK        float64 // prior mean of ln K (see DragK)
	LogKSigma   float64 // prior sigma of ln K; 0.15 if the type of shell is known
	WindSigma   float64 // sigma of each wind component's deviation from the weather profile, m/s
	NorthSigma  float64 // error of the radar's north alignment, radians
	SurveySigma float64 // error of the radar's position, metres
	// OriginHeight and ImpactHeight are the ground's heights at the trajectory's ends, in metres above the world's
	// origin. GroundSigma is their error.
	OriginHeight float64
	ImpactHeight float64
	GroundSigma  float64
	// VaguestImpact is the largest accepted error of the impact, in metres. 0 selects 3 km, as for the origin.
	VaguestImpact float64
}

// Place is a time and a point on the ground, with the east-north covariance in m².
type Place struct {
	T, East, North float64
	EE, EN, NN     float64
}

// Fix is the trajectory estimated from a track.
type Fix struct {
	Origin, Impact  Place
	First           State   // state at the first plot that the fit used
	Speed           float64 // at the origin, m/s
	Elevation       float64 // at the origin, radians
	LogK, LogKSigma float64
	North           float64 // estimated error of the radar's north alignment, radians
	Misfit          float64 // reduced chi-squared
	Used            []bool  // for each plot, whether the fit used it; false for an outlier
}

const (
	pK     = 6
	pNorth = params
	nPar   = params + 1
)

// fit is the working state of the least-squares fit of one track.
type fit struct {
	w  *World
	tr *Track
	// estimate holds the position and velocity at the first plot, the logarithm of the drag constant, the wind, and the
	// error of the radar's north alignment.
	estimate     [nPar]float64
	used         []bool
	normal       [nPar][nPar]float64
	right        [nPar]float64
	mahalanobis2 []float64 // squared Mahalanobis distance of each plot
}

// Locate fits a trajectory to a track, and extrapolates it to the ground at both ends. The covariances include the
// plots' noise; the errors of the drag curve, the wind, the ground's height and the radar's alignment and position; and
// 0.25 % of the extrapolated distance. A poor fit enlarges the covariances, but a good fit never shrinks them.
func (w *World) Locate(tr *Track) (*Fix, error) {
	if err := w.checkTrack(tr); err != nil {
		return nil, err
	}
	f := fit{w: w, tr: tr, used: make([]bool, len(tr.Plots)), mahalanobis2: make([]float64, len(tr.Plots))}
	if !f.start() {
		return nil, ErrFewPlots
	}
	was := make([]bool, len(f.used))
	for i, g := range [...]float64{400, 100, 30, gateChi2, gateChi2, gateChi2} {
		f.linearize()
		copy(was, f.used)
		if f.applyGate(gateChi2); i > 0 && slices.Equal(was, f.used) {
			break // the same plots are outliers as before, so the fit has converged
		}
		f.applyGate(g)
		if !f.enough() {
			return nil, ErrFewPlots
		}
		if !f.solve() {
			return nil, ErrMisfit
		}
	}
	chi := f.linearize()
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
		return fmt.Errorf("a track has at most 400 plots, not %d: thin it out", len(tr.Plots))
	}
	if err := w.check(State{}, Shell{K: num.Exp(tr.LogK)}); err != nil {
		return err
	}
	for _, prior := range [...]struct {
		name          string
		value, lo, hi float64
	}{
		{"LogKSigma", tr.LogKSigma, 0.001, 3},
		{"WindSigma", tr.WindSigma, 0.01, 50},
		{"NorthSigma", tr.NorthSigma, 1e-6, 0.2},
		{"SurveySigma", tr.SurveySigma, 0, 1000},
		{"GroundSigma", tr.GroundSigma, 0, 1000},
		{"OriginHeight", tr.OriginHeight, -2000, 9000},
		{"ImpactHeight", tr.ImpactHeight, -2000, 9000},
	} {
		if !within(prior.value, prior.lo, prior.hi) {
			return fmt.Errorf("the track's %s of %g is out of bounds: use %g to %g",
				prior.name, prior.value, prior.lo, prior.hi)
		}
	}
	for i, p := range tr.Plots {
		switch {
		case !within(p.T, 0, 1e6) || i > 0 && !(p.T > tr.Plots[i-1].T):
			return fmt.Errorf("plot %d is at %g s: plots must be in time order, starting at 0 s or later", i, p.T)
		case !within(p.T-tr.Plots[0].T, 0, maxTrackS):
			return fmt.Errorf("plot %d is more than 120 s after the first: shorten the track", i)
		case !within(p.Range, 10, 150_000) || !within(p.Azimuth, -7, 7) || !within(p.Elevation, -1.5, 1.5) ||
			!within(p.Rate, -5000, 5000):
			return fmt.Errorf("plot %d is out of bounds (range %g m, azimuth %g rad, elevation %g rad, rate %g m/s)",
				i, p.Range, p.Azimuth, p.Elevation, p.Rate)
		case !within(p.SigmaRange, 0.01, 5000) || !within(p.SigmaAz, 1e-6, 0.2) || !within(p.SigmaEl, 1e-6, 0.2) ||
			p.SigmaRate != 0 && !within(p.SigmaRate, 0.001, 1000):
			return fmt.Errorf("plot %d has a sigma out of bounds (range %g m, azimuth %g rad, elevation %g rad, "+
				"rate %g m/s)", i, p.SigmaRange, p.SigmaAz, p.SigmaEl, p.SigmaRate)
		}
	}
	return nil
}

func (p *Plot) point() [3]float64 {
	sa, ca := num.Sincos(p.Azimuth)
	se, ce := num.Sincos(p.Elevation)
	return [3]float64{float64(p.Range * ce * sa), float64(p.Range * ce * ca), num.Mul(p.Range, se)}
}

// start finds an initial estimate, and reports whether it succeeded. It tries trajectories through up to 25 pairs of an
// early and a late plot, and keeps the first trajectory that passes near every plot. If none does, it keeps the
// trajectory with the lowest sum of squared distances, in which each plot's term is capped.
func (f *fit) start() bool {
	n, best, bestV := len(f.tr.Plots), math.Inf(1), f.estimate
	third := max(n/3, 1)
	every := max(third/5, 1)
	for i := 0; i < third && i < 5*every; i += every {
		for j := n - 1; j >= n-third && j >= n-5*every; j -= every {
			if !f.through(&f.tr.Plots[i], &f.tr.Plots[j]) {
				continue
			}
			f.measure(false)
			sum, far := 0.0, 0.0
			for _, d := range f.mahalanobis2 {
				sum, far = sum+min(d, 400), max(far, d)
			}
			if sum < best {
				best, bestV = sum, f.estimate
			}
			if far < 400 {
				return true
			}
		}
	}
	f.estimate = bestV
	return !math.IsInf(best, 1)
}

// through sets the estimate to the trajectory that passes through the plots a and b, and reports whether that
// trajectory is valid. It finds the initial velocity by repeated correction (the shooting method).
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
	f.estimate = [nPar]float64{s.P[0], s.P[1], s.P[2], s.V[0], s.V[1], s.V[2], f.tr.LogK}
	return f.sane()
}

func (f *fit) shell() Shell {
	return Shell{K: num.Exp(f.estimate[pK]), WindEast: f.estimate[7], WindNorth: f.estimate[8]}
}

func (f *fit) state() State {
	return State{T: f.tr.Plots[0].T, P: [3]float64(f.estimate[:3]), V: [3]float64(f.estimate[3:6])}
}

func (f *fit) sane() bool { return f.w.check(f.state(), f.shell()) == nil }

// launch returns the integrator's state at the first plot, with its partial derivatives initialized.
func (f *fit) launch() flight {
	fl := f.state().flight()
	fl.g = &[6][params]float64{}
	for i := range 6 {
		fl.g[i][i] = 1
	}
	return fl
}

// linearize builds the least-squares normal equations from the priors and the plots that are not outliers. It returns
// the chi-squared of the current estimate.
func (f *fit) linearize() float64 { return f.measure(true) }

// measure computes every plot's Mahalanobis distance from the estimated trajectory. If `partials` is true, it also
// builds the normal equations, and returns the chi-squared.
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
		cost += add(p.mean-f.estimate[p.i], p.sigma, &j)
	}
	fl, b := f.launch(), f.shell()
	if !partials {
		fl.g = nil
	}
	for i := range f.tr.Plots {
		p := &f.tr.Plots[i]
		if p.T > fl.t {
			f.w.advanceTo(&fl, b, p.T)
		}
		var r [4]float64
		var j [4][nPar]float64
		f.residuals(p, &fl, &r, &j)
		f.mahalanobis2[i] = num.Sq(r[0]/p.SigmaRange) + num.Sq(r[1]/p.SigmaAz) + num.Sq(r[2]/p.SigmaEl)
		if p.SigmaRate > 0 {
			f.mahalanobis2[i] += num.Sq(r[3] / p.SigmaRate)
		}
		if !(f.mahalanobis2[i] < 1e12) {
			f.mahalanobis2[i] = 1e12
		}
		if !f.used[i] || !partials {
			continue
		}
		cost += add(r[0], p.SigmaRange, &j[0]) + add(r[1], p.SigmaAz, &j[1]) + add(r[2], p.SigmaEl, &j[2])
		if p.SigmaRate > 0 {
			cost += add(r[3], p.SigmaRate, &j[3])
		}
	}
	return cost
}

// residuals stores the plot's residuals of range, azimuth, elevation and range rate in r, and their Jacobian in j.
func (f *fit) residuals(p *Plot, fl *flight, r *[4]float64, j *[4][nPar]float64) {
	x := &fl.x
	h2 := max(num.Sq(x[0])+num.Sq(x[1]), 1)
	h := math.Sqrt(h2)
	d := math.Sqrt(h2 + num.Sq(x[2]))
	rate := (num.Mul(x[0], x[3]) + num.Mul(x[1], x[4]) + num.Mul(x[2], x[5])) / d
	sa, ca := num.Sincos(p.Azimuth - f.estimate[pNorth])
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

func (f *fit) applyGate(gate float64) {
	for i, d := range f.mahalanobis2 {
		if f.tr.Plots[i].SigmaRate > 0 {
			// A range rate adds a fourth degree of freedom. Scale by 16.27/18.47, the ratio of the chi-squared
			// quantiles for three and four degrees of freedom, so that the same threshold applies.
			d = float64(d * 0.88)
		}
		f.used[i] = d < gate
	}
}

// enough reports whether the used plots suffice for an estimate. They must number at least minPlots, make up 60 % of
// the track, and span one second.
func (f *fit) enough() bool {
	n, first, last := 0, -1, -1
	for i, u := range f.used {
		if u {
			if first < 0 {
				first = i
			}
			n, last = n+1, i
		}
	}
	return n >= minPlots && 10*n >= 6*len(f.used) && f.tr.Plots[last].T-f.tr.Plots[first].T >= 1
}

// dof returns the fit's degrees of freedom: the number of measured values, minus six for the position and velocity. The
// other parameters are not subtracted, because each has a prior, which counts as one more measured value.
func (f *fit) dof() float64 {
	n := -6
	for i, u := range f.used {
		if u && f.tr.Plots[i].SigmaRate > 0 {
			n += 4
		} else if u {
			n += 3
		}
	}
	return float64(n)
}
