package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
)

// mode is one Gaussian component of the posterior distribution of an event's position and origin time.
type mode struct {
	weight float64
	state  [stateDim]float64
	cov    [3][3]float64
}

// maxModes is the most components in an event's posterior mixture.
const maxModes = 4

// modesOf returns the possible locations of an event with their probabilities, most probable first. Besides the event's
// own fit, it tries fits from three other starting points: the event's mirror image across the line along which the
// sensors stand, and two points on the major axis of the error ellipse. It also includes e.rivals, the alternative
// locations that the search found. If the sensors are on one side, it adds other plausible ranges (see fit_range.go).
func (s *scene) modesOf(e *found) []mode {
	best := mode{weight: 1, state: e.fit.state, cov: e.fit.cov}
	out := []mode{best}
	fits := []fit{e.fit}
	cost := []float64{s.clippedCost(&e.fit)}
	for _, st := range s.modeStarts(&e.fit) {
		f := s.initialFit(e.cluster, st[0], st[1], e.fit.state[iTime])
		f.picks, f.halfRange = slices.Clone(e.fit.picks), e.fit.halfRange
		f.residualsS, f.sigmasS = slices.Clone(e.fit.residualsS), slices.Clone(e.fit.sigmasS)
		// Start at the median of the origin times that the arrivals imply for this place.
		var ts []float64
		for _, p := range f.picks {
			k := &s.picks[p]
			ts = append(ts, k.timeS-(s.predict(&f.state, &s.sensors[k.sensor], nil)-f.state[iTime]))
		}
		f.state[iTime] = num.Median(ts)
		good := true
		for i := 0; i < 25 && good; i++ {
			was := f.state
			good = s.step(&f, 1e3, dampingSchedule[min(i, len(dampingSchedule)-1)])
			if i >= len(dampingSchedule) && f.converged(&was) {
				break
			}
		}
		if !good || !s.estimateCovariance(&f) || !s.withinReach(&f) {
			continue
		}
		k := s.clippedCost(&f)
		same := false
		for _, m := range out {
			d := num.Sq(m.state[iEast]-f.state[iEast]) + num.Sq(m.state[iNorth]-f.state[iNorth])
			if d < float64(9*max(m.cov[0][0]+m.cov[1][1], 1)) {
				same = true
			}
		}
		if same || k-cost[0] > float64(2*modeNats*max(1, e.fit.misfit)) || len(out) == maxModes {
			continue
		}
		out = append(out, mode{state: f.state, cov: f.cov})
		fits = append(fits, f)
		cost = append(cost, k)
	}
	for i := range e.rivals {
		r := &e.rivals[i]
		own := cost[0] + float64(2*max(1, e.fit.misfit)*max(0, e.rank-r.rank))
		known := slices.IndexFunc(fits, func(f fit) bool { return f.regionContains(&r.fit) })
		if known >= 0 && e.dense { // the cost of that fit counts the arrivals that fit e by chance
			cost[known] = min(cost[known], own)
		}
		if len(out) == maxModes || known >= 0 {
			continue
		}
		out = append(out, mode{state: r.fit.state, cov: r.fit.cov})
		fits = append(fits, r.fit)
		cost = append(cost, own)
	}
	s.fitJointly(fits, cost, e.impact)
	low := slices.Min(cost)
	sum := 0.0
	for i := range out {
		out[i].weight = num.Exp(-(cost[i] - low) / float64(2*max(1, e.fit.misfit)))
		sum += out[i].weight
	}
	var all []mode
	for i := range out {
		out[i].weight /= sum
		s.widenForFalseArrival(e.cluster, &fits[i])
		out[i].state, out[i].cov = fits[i].state, fits[i].cov
		out[i].cov[0][0] += num.Sq(commonErrorM)
		out[i].cov[1][1] += num.Sq(commonErrorM)
		all = append(all, s.splitByRange(e.cluster, &fits[i], out[i])...)
	}
	slices.SortStableFunc(all, func(a, b mode) int {
		switch {
		case a.weight > b.weight:
			return -1
		case a.weight < b.weight:
			return 1
		}
		return 0
	})
	if len(all) > maxModes {
		all = all[:maxModes]
		scaleWeights(all, 1)
	}
	return all
}

// minModeWeight is the probability below which a 95 % region need not cover a mode.
const minModeWeight = 0.05

// region returns one covariance for all possible locations (modes) of an event, centred on the first location. Its 95 %
// ellipse also covers the other locations, except those with a probability below 5 %.
func region(modes []mode, arrivals int) [3][3]float64 {
	const chi2at95 = 5.991
	top := &modes[0]
	sum := top.cov
	for i := 1; i < len(modes); i++ {
		m := &modes[i]
		if m.weight < minModeWeight {
			continue
		}
		off := [3]float64{
			m.state[iEast] - top.state[iEast], m.state[iNorth] - top.state[iNorth],
			m.state[iTime] - top.state[iTime],
		}
		for a := range sum {
			for b := range sum {
				sum[a][b] += num.Mul(m.weight, m.cov[a][b]-top.cov[a][b]) +
					float64(max(m.weight, 1/chi2at95)*off[a]*off[b])
			}
		}
	}
	scale := regionScale(arrivals)
	for a := range sum {
		for b := range sum[a] {
			sum[a][b] = float64(sum[a][b] * scale)
		}
	}
	return sum
}

// regionScale returns the factor by which a covariance is inflated if a fit has few arrivals. Four or five arrivals say
// little about the noise variance. The position error then follows a Student's t distribution, with scaleDof+1 or
// scaleDof+2 degrees of freedom, and not a Gaussian. The factor enlarges the Gaussian's 95 % ellipse to that of the t
// distribution. Six or more arrivals need no inflation, because the sensors' stated errors are conservative.
func regionScale(arrivals int) float64 {
	switch arrivals {
	case 4:
		return 3.19
	case 5:
		return 2.32
	}
	return 1
}

// commonErrorM is the standard deviation, east and north, of the position error that all sensors share because of
// survey errors and terrain. No number of arrivals reduces it. The value is the error that remained in the live-fire
// test at firing positions FP1 to FP3, whose shots have 30 or more arrivals.
const commonErrorM = 2.5

// modeNats is the most by which an alternative location's log-likelihood may fall below the best one's.
const modeNats = 6

// dampingSchedule lists the Levenberg-Marquardt damping factors for the first steps from a distant start.
var dampingSchedule = [...]float64{10, 3, 1, 0.3, 0.1, 0.03, 0.01, 0}

// clippedCost returns the sum of f's squared normalized residuals, each clipped at the Tukey cutoff, plus priorCost.
func (s *scene) clippedCost(f *fit) float64 {
	sum := 0.0
	for i, p := range f.picks {
		k := &s.picks[p]
		r := (k.timeS - s.predict(&f.state, &s.sensors[k.sensor], nil)) / f.sigmasS[i]
		sum += min(num.Sq(r), num.Sq(tukeyCut))
	}
	return sum + s.priorCost(f)
}

// modeStarts returns starting points for fits that look for other possible locations of f. The first is f's position
// reflected across the principal axis of its sensors. The other two lie four sigmas to either side of f, along the
// major axis of its error ellipse.
func (s *scene) modeStarts(f *fit) [][2]float64 {
	var mx, my float64
	n := float64(len(f.picks))
	for _, p := range f.picks {
		a := s.sensors[s.picks[p].sensor].at
		mx, my = mx+a[0]/n, my+a[1]/n
	}
	var xx, xy, yy float64
	for _, p := range f.picks {
		a := s.sensors[s.picks[p].sensor].at
		xx += num.Sq(a[0] - mx)
		xy += num.Mul(a[0]-mx, a[1]-my)
		yy += num.Sq(a[1] - my)
	}
	ax, ay := principalAxis(xx, xy, yy)
	px, py := f.state[iEast]-mx, f.state[iNorth]-my
	along := num.Mul(px, ax) + num.Mul(py, ay)
	out := [][2]float64{{mx + num.Mul(along+along, ax) - px, my + num.Mul(along+along, ay) - py}}
	lx, ly := principalAxis(f.cov[0][0], f.cov[0][1], f.cov[1][1])
	long := float64(4 * math.Sqrt(f.cov[0][0]+f.cov[1][1]))
	out = append(out, [2]float64{f.state[iEast] + num.Mul(long, lx), f.state[iNorth] + num.Mul(long, ly)},
		[2]float64{f.state[iEast] - num.Mul(long, lx), f.state[iNorth] - num.Mul(long, ly)})
	return out
}

// principalAxis returns the unit eigenvector for the larger eigenvalue of a symmetric 2×2 matrix.
func principalAxis(xx, xy, yy float64) (x, y float64) {
	half := float64((xx - yy) / 2)
	root := math.Sqrt(num.Sq(half) + num.Sq(xy))
	x, y = half+root, xy
	if half < 0 {
		x, y = xy, root-half
	}
	n := math.Sqrt(num.Sq(x) + num.Sq(y))
	if n == 0 {
		return 1, 0
	}
	return x / n, y / n
}
