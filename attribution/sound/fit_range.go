package sound

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
)

// Sensors on one side of an event measure its range only by the curvature of the wavefront, a fraction of a second. The
// error ellipse of the fit then understates the error of the range, for three reasons:
//
//   - Curvature is the inverse of range. A fit that is too near has a small ellipse, though all greater ranges may fit
//     almost as well. Fits tend to be too near, because the search accepts none beyond the sensors' reach.
//   - One or two false arrivals at outlying sensors can set the curvature, and leave no residual.
//   - Sound reaches neighbouring sensors through the same air and over the same terrain, so their errors do not
//     average out.
//
// So such an event is refitted at a series of fixed ranges, which gives the profile likelihood of the range. The
// plausible ranges beyond the fit become one more mode, and so do those short of the fit.

const (
	// rangeStep is the natural logarithm of the ratio of two consecutive ranges.
	rangeStep = 0.2
	// The ranges extend from the fit's range divided by nearestDivisor, to farthestHearings times the hearing range.
	nearestDivisor, farthestHearings = 8, 3
	// oneSidedCos is the cosine of 60 degrees. Sensors are on one side of an event if, seen from the event, half of
	// them lie within that angle of their centre.
	oneSidedCos = 0.5
	// sharedPathM is the distance between two sensors at which their errors have a correlation of one half.
	sharedPathM = 1000
	// An event within minRangeM of the sensors' centre keeps its ellipse, because short paths share few errors.
	minRangeM = 250
	// maxRedundancy limits the number of neighbouring arrivals that count as one, since each also has its own error.
	maxRedundancy = 3
	// falseArrivalCost is the most that one arrival adds to the cost of a range: that of a residual of three sigmas.
	falseArrivalCost = 9
	// A silent sensor counts against a range if its distance is less than this fraction of the range. Real sound skips
	// some sensors, so one that is only slightly nearer than the others proves nothing.
	skippedFraction = 0.75
)

// rangeProfile evaluates the ranges of one fit. A range is a distance from the centre of the fit's sensors.
type rangeProfile struct {
	s           *scene
	c           *cluster
	best        *fit
	east, north float64 // the centre
	redundancy  float64 // the number of arrivals that are worth one independent arrival
}

// splitByRange returns m, the mode of the fit f, followed by the modes at other plausible ranges. Their weights add up
// to that of m. It adds no mode in a leave-out run, which tests only the side, nor if a review finds only MinArrivals
// arrivals. So few fit almost any range, and the prior alone would move the event.
func (s *scene) splitByRange(c *cluster, f *fit, m mode) []mode {
	out := []mode{m}
	if s.query.goal == leaveOutRun || s.query.goal == locateEvent && len(f.picks) <= MinArrivals ||
		m.weight < minModeWeight {
		return out
	}
	p, ok := s.newRangeProfile(c, f)
	if !ok {
		return out
	}
	// Weights are relative to one step of range at the fit's likelihood. A precise fit fills only a part of its step.
	ux, uy, rangeM := p.radial(f)
	variance := float64(ux*ux*f.cov[0][0]) + float64(2*ux*uy*f.cov[0][1]) + float64(uy*uy*f.cov[1][1])
	own := min(1, math.Sqrt(float64(2*math.Pi*variance))/float64(rangeStep*rangeM))
	if !(own > 0) {
		return out
	}
	out[0].weight = own
	for _, step := range [...]float64{rangeStep, -rangeStep} {
		side := mergeModes(p.walk(num.Exp(step), own))
		// A search uses only the arrivals within the sensors' reach, which are too few to overrule its fit. A review
		// uses all within hearing range.
		if s.query.goal == findEvents {
			side.weight = min(side.weight, own)
		}
		if side.weight > float64(minModeWeight*own) {
			out = append(out, side)
		}
	}
	scaleWeights(out, m.weight)
	return out
}

// newRangeProfile returns the profile of f. ok is false unless f's sensors are far away and on one side.
func (s *scene) newRangeProfile(c *cluster, f *fit) (p rangeProfile, ok bool) {
	// All nations have equal weight, so that one nation's many sensors do not decide.
	median := func(of func(at ground.Vec) float64) float64 {
		byNation := make([][]float64, len(s.nations))
		for _, k := range f.picks {
			sn := &s.sensors[s.picks[k].sensor]
			byNation[sn.nation] = append(byNation[sn.nation], of(sn.at))
		}
		return medianOfNations(byNation)
	}
	p = rangeProfile{s: s, c: c, best: f}
	p.east = median(func(at ground.Vec) float64 { return at[0] })
	p.north = median(func(at ground.Vec) float64 { return at[1] })
	ux, uy, rangeM := p.radial(f)
	cos := func(at ground.Vec) float64 {
		dx, dy := f.state[iEast]-at[0], f.state[iNorth]-at[1]
		return (num.Mul(dx, ux) + num.Mul(dy, uy)) / max(1, num.Norm3(dx, dy, 0))
	}
	if rangeM < minRangeM || median(cos) < oneSidedCos {
		return p, false
	}
	// The variance of a mean of correlated errors grows by the sum of one error's correlations with all.
	p.redundancy = min(maxRedundancy, median(func(at ground.Vec) (sum float64) {
		for _, k := range f.picks {
			sum += 1 / (1 + num.Sq(distance(at, s.sensors[s.picks[k].sensor].at)/sharedPathM))
		}
		return sum
	}))
	return p, true
}

// radial returns the unit vector from the sensors' centre towards f, and f's range.
func (p *rangeProfile) radial(f *fit) (ux, uy, rangeM float64) {
	dx, dy := f.state[iEast]-p.east, f.state[iNorth]-p.north
	rangeM = max(1, num.Norm3(dx, dy, 0))
	return dx / rangeM, dy / rangeM, rangeM
}

// walk multiplies the best fit's range by `factor` repeatedly, and returns a mode for each range. It stops at the first
// range that too few arrivals fit, or whose weight is negligible beside `own`, the weight of the best fit.
func (p *rangeProfile) walk(factor, own float64) (out []mode) {
	g := *p.best
	g.residualsS, g.sigmasS = slices.Clone(g.residualsS), slices.Clone(g.sigmasS)
	bestNats, _ := p.logPosterior(&g)
	_, _, from := p.radial(&g)
	nearest, farthest := from/nearestDivisor, float64(farthestHearings*p.s.p.HearingRange)
	for r := num.Mul(from, factor); r > nearest && r < farthest && p.fitAt(&g, r); r = num.Mul(r, factor) {
		nats, fitting := p.logPosterior(&g)
		if fitting < MinArrivals || !(nats-bestNats > num.Log(own)-modeNats) {
			break
		}
		const maxNats = 30 // keeps the weight finite
		out = append(out, mode{weight: num.Exp(min(maxNats, nats-bestNats)), state: g.state, cov: g.cov})
	}
	return out
}

// fitAt moves g to the given range, and refits its other unknowns robustly. It sets g.cov to cover one step of range.
// It reports false if the system is singular.
func (p *rangeProfile) fitAt(g *fit, rangeM float64) bool {
	s := p.s
	ux, uy, _ := p.radial(g)
	g.state[iEast], g.state[iNorth] = p.east+num.Mul(ux, rangeM), p.north+num.Mul(uy, rangeM)
	origins := make([]float64, len(g.picks))
	for i, index := range g.picks {
		k := &s.picks[index]
		travelS := s.predict(&g.state, &s.sensors[k.sensor], nil) - g.state[iTime]
		origins[i], g.sigmasS[i] = k.timeS-travelS, s.sigmaAt(k, travelS)
	}
	g.state[iTime] = num.Median(origins)
	var h [packedLen]float64
	for _, widening := range [...]float64{2, 1.5, 1} {
		var step [stateDim]float64
		clear(h[:])
		s.normalEquations(g, widening, &h, &step)
		// A measurement of the range with a sigma of 1 m holds the range fixed.
		ux, uy, now := p.radial(g)
		addMeasurement(&h, &step, &[stateDim]float64{iEast: ux, iNorth: uy}, 1, rangeM-now)
		if !cholesky(h[:], stateDim) {
			return false
		}
		solve(h[:], step[:])
		for a := range step {
			g.state[a] += step[a]
		}
	}
	along := [3]float64{ux, uy, -1 / s.air.speedMps}   // the change of east, north and time per metre of range
	variance := num.Sq(float64(rangeStep*rangeM)) / 12 // of a uniform distribution over one step
	for a, x := range covAxes {
		var e [stateDim]float64
		e[x] = 1
		solve(h[:], e[:])
		for b, y := range covAxes {
			g.cov[a][b] = num.Mul(p.redundancy, e[y]) + float64(along[a]*along[b]*variance)
		}
	}
	return true
}

// logPosterior returns the log probability of the step of range at g, up to a constant, and the number of arrivals that
// fit there. The prior is uniform per unit area, like Params.EventRate, and falls off beyond the hearing range.
func (p *rangeProfile) logPosterior(g *fit) (nats float64, fitting int) {
	s := p.s
	cost := s.priorCost(g)
	for i, index := range g.picks {
		k := &s.picks[index]
		z := (k.timeS - s.predict(&g.state, &s.sensors[k.sensor], nil)) / g.sigmasS[i]
		// The logarithm normalizes the density. Without it, distant places would gain by their larger sigmas.
		own := num.Sq(z)/max(1, p.best.misfit) + float64(2*num.Log(g.sigmasS[i]/p.best.sigmasS[i]))
		if cost += min(own, falseArrivalCost); own < falseArrivalCost {
			fitting++
		}
	}
	cost = cost/p.redundancy + clippedSightCost(g)
	_, _, rangeM := p.radial(g)
	prior := num.Log(num.Sq(rangeM) / (1 + num.Sq(num.Sq(rangeM/s.p.HearingRange))))
	return prior - float64(cost/2) - p.silenceNats(g, float64(skippedFraction*rangeM)), fitting
}

// clippedSightCost returns the sum of the squared normalized residuals of f's sight lines (bearings, radar tracks and
// the like), each clipped at the Tukey cutoff.
func clippedSightCost(f *fit) (sum float64) {
	at := guessOf(&f.state)
	var ls [sight.MaxResiduals]sight.Residual
	for i := range f.sights {
		own := 0.0
		for k := range f.sights[i].Residuals(&at, &ls) {
			own += num.Sq(ls[k].R / ls[k].Sigma)
		}
		sum += min(own, num.Sq(tukeyCut))
	}
	return sum
}

// silenceNats returns the evidence against g's place from the sensors within radiusM that heard nothing near the
// predicted time. Each counts one nat, and a nation counts at most QuietCap.
func (p *rangeProfile) silenceNats(g *fit, radiusM float64) (nats float64) {
	s := p.s
	silent := make([]float64, len(s.nations))
	for _, i := range p.c.sensors {
		sn := &s.sensors[i]
		if s.distanceTo(sn, g) > radiusM || sn.movedAway || !s.covers(sn, g) || s.inputLost(sn, g) {
			continue
		}
		t := s.predict(&g.state, sn, nil)
		if lowerBound(sn.times, t-echoTimeS) == lowerBound(sn.times, t+echoTimeS) {
			silent[sn.nation]++
		}
	}
	for _, n := range silent {
		nats += min(n, s.p.QuietCap)
	}
	return nats
}

// mergeModes returns one mode with the total weight, the mean and the covariance of the given mixture.
func mergeModes(ms []mode) (out mode) {
	for i := range ms {
		out.weight += ms[i].weight
	}
	scaleWeights(ms, 1)
	for i := range ms {
		for a, v := range ms[i].state {
			out.state[a] += num.Mul(ms[i].weight, v)
		}
	}
	for i := range ms {
		m := &ms[i]
		for a, x := range covAxes {
			for b, y := range covAxes {
				spread := num.Mul(m.state[x]-out.state[x], m.state[y]-out.state[y])
				out.cov[a][b] += num.Mul(m.weight, m.cov[a][b]+spread)
			}
		}
	}
	return out
}

// scaleWeights scales the modes' weights so that they add up to `total`.
func scaleWeights(ms []mode, total float64) {
	sum := 0.0
	for i := range ms {
		sum += ms[i].weight
	}
	for i := range ms {
		ms[i].weight = num.Mul(total, ms[i].weight/sum)
	}
}
