package sound

import (
	"math"

	"truceline/attribution/num"
	"truceline/attribution/sight"
)

// Indices into the state vector of a fit. The covariance is computed with one more unknown for each nation's clock
// offset, up to maxDim unknowns in all.
const (
	iEast = iota // metres in the scene's frame, like iNorth and iUp
	iNorth
	iUp
	iTime     // origin time, in seconds since the scene's base time
	iSpeed    // relative deviation of the speed of sound from air.referenceMps
	iWindEast // m/s, like iWindNorth
	iWindNorth
	stateDim
	maxDim = stateDim + 12
)

// fit is a weighted least-squares estimate of an event's position and origin time, and of the speed of sound and wind.
type fit struct {
	state          [stateDim]float64
	heightPriorM   float64 // prior mean of the event's height
	heightSigmaM   float64
	picks          []int // indices into scene.picks: at most one per sensor, in sensor order
	sights         []sight.Line
	residualsS     []float64 // for each arrival: observed minus predicted time
	sigmasS        []float64 // for each arrival: standard deviation of its residual
	cost           float64   // weighted sum of the squared residuals of all measurements and priors
	sightCost      float64   // the part of `cost` that is due to bearings, radar tracks and the like
	sightResiduals int       // number of residuals from those non-acoustic measurements
	misfit         float64   // reduced chi-squared
	noiseScale     float64   // estimated noise variance over the stated variance
	// broadening multiplies cov when the fit is scored. It allows for the heavy-tailed errors of a fit with few
	// arrivals.
	broadening float64
	halfRange  float64       // fraction of a sensor's range at which detection probability halves
	cov        [3][3]float64 // covariance of east, north and origin time
	ok         bool
}

// predict returns the time of arrival at sn for the state v. If d is not nil, it receives the partial derivatives.
func (s *scene) predict(v *[stateDim]float64, sn *sensor, d *[stateDim]float64) float64 {
	dx, dy, dz := sn.at[0]-v[iEast], sn.at[1]-v[iNorth], sn.at[2]-v[iUp]
	r := num.Norm3(dx, dy, dz)
	if r < 1 { // faster than the built-in max, which must also handle NaN
		r = 1
	}
	ux, uy := dx/r, dy/r
	c := num.Mul(s.air.referenceMps, 1+v[iSpeed]) + num.Mul(v[iWindEast], ux) + num.Mul(v[iWindNorth], uy)
	t := r / c
	if d != nil {
		k := -r / num.Sq(c)
		d[iEast], d[iNorth], d[iUp], d[iTime] = -ux/c, -uy/c, -(dz/r)/c, 1
		d[iSpeed], d[iWindEast], d[iWindNorth] = num.Mul(k, s.air.referenceMps), num.Mul(k, ux), num.Mul(k, uy)
	}
	return v[iTime] + t
}

// sigmaAt returns the standard deviation of an arrival's residual in seconds: its timing error combined with the effect
// of turbulence.
func (s *scene) sigmaAt(p *pick, travelS float64) float64 {
	return math.Sqrt(num.Sq(p.sigmaS) + num.Sq(num.Mul(s.p.Turbulence, travelS)))
}

// groundHeight estimates the ground height at (x, y) and its standard deviation, in metres, from the heights of the
// cluster's sensors by inverse-distance weighting.
func (s *scene) groundHeight(c *cluster, x, y float64) (z, sigma float64) {
	var w, sum float64
	soft := num.Sq(c.reachM / 20)
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		k := 1 / (num.Sq(sn.at[0]-x) + num.Sq(sn.at[1]-y) + soft)
		w += k
		sum += num.Mul(k, sn.at[2])
	}
	z = sum / w
	var ss float64
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		k := 1 / (num.Sq(sn.at[0]-x) + num.Sq(sn.at[1]-y) + soft)
		ss += float64(k * num.Sq(sn.at[2]-z))
	}
	return z, max(5, math.Sqrt(ss/w))
}

// initialFit returns a fit at (x, y) with origin time t, and all other unknowns at their prior means.
func (s *scene) initialFit(c *cluster, x, y, t float64) fit {
	f := fit{}
	f.heightPriorM, f.heightSigmaM = s.groundHeight(c, x, y)
	f.state = [stateDim]float64{x, y, f.heightPriorM, t, s.air.speedOffset(), s.air.windMps[0], s.air.windMps[1]}
	return f
}

// tukey returns Tukey's biweight for a residual z, given in units of the cutoff.
func tukey(z float64) float64 {
	if z >= 1 || z <= -1 {
		return 0
	}
	return num.Sq(1 - num.Sq(z))
}

// associate selects the arrivals of f: from each sensor, the arrival with the smallest residual, if that residual is at
// most `cut` sigmas. `set` lists the arrivals to choose from, as indices into s.picks, grouped by sensor.
func (s *scene) associate(f *fit, set []int, cut float64) {
	var room [usualRays]ray
	s.selectRays(f, s.newRays(room[:], set), cut)
}

// selectRays is associate for the arrivals of the given rays. It traces them from f's state, and marks those selected.
func (s *scene) selectRays(f *fit, rays []ray, cut float64) {
	if n := len(rays); cap(f.picks) < n {
		both := make([]float64, n+n)
		f.picks, f.residualsS, f.sigmasS = make([]int, n), both[:n:n], both[n:]
	}
	s.trace(&f.state, rays)
	picks, residualsS, sigmasS := f.picks[:0], f.residualsS[:0], f.sigmasS[:0]
	var last *ray // the last one selected
	for i := range rays {
		y := &rays[i]
		y.selected = false
		if math.Abs(y.residualS) > float64(cut*y.sigmaS) {
			continue
		}
		if last != nil && last.sensor == y.sensor {
			if !(math.Abs(y.residualS) < math.Abs(last.residualS)) {
				continue
			}
			n := len(picks) - 1
			last.selected, picks, residualsS, sigmasS = false, picks[:n], residualsS[:n], sigmasS[:n]
		}
		y.selected, last = true, y
		picks, residualsS, sigmasS = append(picks, y.pick), append(residualsS, y.residualS), append(sigmasS, y.sigmaS)
	}
	f.picks, f.residualsS, f.sigmasS = picks, residualsS, sigmasS
}

// tukeyCut is the outlier cutoff of Tukey's biweight, in sigmas, which gives 95 % efficiency for Gaussian noise.
// lateCut is a tighter cutoff for arrivals that are later than predicted, because obstacles can delay a sound but never
// advance it. lateCut does not apply when a finding is tested with some nations left out. Such a fit has few arrivals
// to spare, and needs to find only the side of the contact line, not the exact place.
const tukeyCut, lateCut = 4.685, 3.2

// costWithoutLate returns the degrees of freedom and the sum of squared normalized residuals of the arrivals that are
// less than lateCut sigmas late.
func (f *fit) costWithoutLate() (dof int, sum float64) {
	dof = -3
	for i := range f.picks {
		if z := f.residualsS[i] / f.sigmasS[i]; z < lateCut {
			sum += num.Sq(z)
			dof++
		}
	}
	return dof, sum
}

// anneal fits f by Gauss-Newton iterations with a shrinking outlier cutoff. The Tukey cutoff starts at firstWidening
// times its final value. Before each step, f's arrivals are selected anew from those in `set`. anneal reports whether
// at least MinArrivals arrivals remain.
func (s *scene) anneal(f *fit, set []int, firstWidening float64, steps int) bool {
	widening := firstWidening
	shrink := num.Exp(-num.Log(firstWidening) / float64(max(1, steps-4)))
	var room [usualRays]ray
	rays := s.newRays(room[:], set)
	for range steps {
		s.selectRays(f, rays, float64(tukeyCut*widening))
		if len(f.picks) < MinArrivals {
			return false
		}
		was := f.state
		var h [packedLen]float64
		var g [stateDim]float64
		f.cost = s.addOtherEquations(f, s.addRays(rays, widening, 0, &h, &g), &h, &g)
		if !f.move(&h, &g, 0) {
			return false
		}
		if widening == 1 && f.converged(&was) { // the set of arrivals can no longer change
			break
		}
		widening = max(1, num.Mul(widening, shrink))
	}
	s.selectRays(f, rays, tukeyCut)
	return len(f.picks) >= MinArrivals
}

// converged reports whether f has moved less than a millimetre and a microsecond from the given earlier state.
func (f *fit) converged(was *[stateDim]float64) bool {
	return math.Abs(f.state[iEast]-was[iEast]) < 1e-3 && math.Abs(f.state[iNorth]-was[iNorth]) < 1e-3 &&
		math.Abs(f.state[iTime]-was[iTime]) < 1e-6
}

// normalEquations adds the weighted normal equations at f's current state to the matrix h (a packed lower triangle) and
// the right-hand side g. It updates f's residuals, and returns the weighted sum of squared residuals. The Tukey outlier
// cutoff is multiplied by `widening`.
func (s *scene) normalEquations(f *fit, widening float64, h *[packedLen]float64, g *[stateDim]float64) float64 {
	cost := 0.0
	var room [8]ray
	for first := 0; first < len(f.picks); first += len(room) { // in portions, so that a large fit allocates nothing
		rays := s.newRays(room[:], f.picks[first:min(first+len(room), len(f.picks))])
		s.trace(&f.state, rays)
		for i := range rays {
			y := &rays[i]
			y.selected, y.sigmaS, f.residualsS[first+i] = true, f.sigmasS[first+i], y.residualS
		}
		cost = s.addRays(rays, widening, cost, h, g)
	}
	return s.addOtherEquations(f, cost, h, g)
}

// addRays adds the selected rays to the normal equations, and returns `cost` plus their cost. The Tukey outlier cutoff
// is multiplied by `widening`.
func (s *scene) addRays(rays []ray, widening, cost float64, h *[packedLen]float64, g *[stateDim]float64) float64 {
	cut := float64(tukeyCut * widening)
	cuts := [2]float64{cut, cut} // for early and for late arrivals
	if widening == 1 && s.query.goal != leaveOutRun {
		cuts[1] = lateCut
	}
	var d [stateDim]float64
	for i := range rays {
		if y := &rays[i]; y.selected {
			z := y.residualS / y.sigmaS
			w := tukey(z / cuts[oneIf(z > 0)])
			cost += float64(w * z * z)
			y.derive(s.air.referenceMps, &d)
			addMeasurement(h, g, &d, w/num.Sq(y.sigmaS), y.residualS)
		}
	}
	return cost
}

// addOtherEquations adds f's sight lines and priors to the normal equations, and returns `cost` plus their cost.
func (s *scene) addOtherEquations(f *fit, cost float64, h *[packedLen]float64, g *[stateDim]float64) float64 {
	if len(f.sights) > 0 {
		cost += s.addSightEquations(f, h, g)
	}
	prior := func(a int, mean, sigma float64) {
		q := 1 / num.Sq(sigma)
		h[packedIndex(a, a)] += q
		g[a] += num.Mul(q, mean-f.state[a])
		cost += num.Mul(q, num.Sq(mean-f.state[a]))
	}
	prior(iUp, f.heightPriorM, f.heightSigmaM)
	prior(iSpeed, s.air.speedOffset(), s.air.speedSigma)
	prior(iWindEast, s.air.windMps[0], s.air.windSigmaMps)
	prior(iWindNorth, s.air.windMps[1], s.air.windSigmaMps)
	return cost
}

// addSightEquations adds f's sight lines (bearings, radar tracks and the like) to the normal equations, and returns
// their cost. An outlier among them is down-weighted with the same Tukey cutoff as an arrival.
func (s *scene) addSightEquations(f *fit, h *[packedLen]float64, g *[stateDim]float64) float64 {
	f.sightCost, f.sightResiduals = 0, 0
	at := guessOf(&f.state)
	var ls [sight.MaxResiduals]sight.Residual
	for i := range f.sights {
		n := f.sights[i].Residuals(&at, &ls)
		z2 := 0.0
		for k := range n {
			z2 += num.Sq(ls[k].R / ls[k].Sigma)
		}
		weight := tukey(math.Sqrt(z2/float64(n)) / tukeyCut)
		f.sightCost += num.Mul(weight, z2)
		f.sightResiduals += n
		for k := range n {
			l := &ls[k]
			d := [stateDim]float64{
				iEast: l.By.At[0], iNorth: l.By.At[1], iUp: l.By.At[2], iTime: l.By.T, iWindEast: l.By.East,
				iWindNorth: l.By.North,
			}
			addMeasurement(h, g, &d, weight/num.Sq(l.Sigma), l.R)
		}
	}
	return f.sightCost
}

// step takes one damped Gauss-Newton step of at most 3 km. It reports false if the system is singular or diverges.
func (s *scene) step(f *fit, widening, damping float64) bool {
	var h [packedLen]float64
	var g [stateDim]float64
	f.cost = s.normalEquations(f, widening, &h, &g)
	return f.move(&h, &g, damping)
}

// move is scene.step for normal equations that are already built. It overwrites them.
func (f *fit) move(h *[packedLen]float64, g *[stateDim]float64, damping float64) bool {
	for a := range stateDim {
		h[packedIndex(a, a)] += num.Mul(damping, h[packedIndex(a, a)])
	}
	h[packedIndex(iEast, iEast)] += 1e-9
	h[packedIndex(iNorth, iNorth)] += 1e-9
	h[packedIndex(iTime, iTime)] += 1e-3
	if !solveState(h, g) {
		return false
	}
	if n := math.Sqrt(num.Sq(g[iEast]) + num.Sq(g[iNorth])); n > 3000 {
		for a := range stateDim {
			g[a] = float64(g[a] * 3000 / n)
		}
	}
	for a := range stateDim {
		f.state[a] += g[a]
	}
	return !math.IsNaN(f.state[iEast]) && math.Abs(f.state[iEast]) < 1e7 && math.Abs(f.state[iNorth]) < 1e7
}
