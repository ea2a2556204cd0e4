package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
)

// mode is one component of a posterior: a place and time with a Gaussian around it.
type mode struct {
	weight float64
	v      [nBase]float64
	cov    [3][3]float64
}

// maxModes bounds a mixture.
const maxModes = 4

// modesOf finds the other places that fit an event nearly as well: the mirror image across the line of its sensors,
// and what lies along its longest axis. Each is fitted again to the same arrivals.
func (s *scene) modesOf(e *found) []mode {
	best := mode{weight: 1, v: e.fit.v, cov: e.fit.cov}
	out := []mode{best}
	fits := []fit{e.fit}
	cost := []float64{s.fixedCost(&e.fit)}
	for _, st := range s.mirrors(&e.fit) {
		f := s.start(e.cluster, st[0], st[1], e.fit.v[nT])
		f.picks, f.halfHeardAt = slices.Clone(e.fit.picks), e.fit.halfHeardAt
		f.res, f.sig = slices.Clone(e.fit.res), slices.Clone(e.fit.sig)
		// The origin time that fits that place best.
		var ts []float64
		for _, p := range f.picks {
			k := &s.picks[p]
			ts = append(ts, k.t-(s.predict(&f.v, &s.sensors[k.sensor], nil)-f.v[nT]))
		}
		f.v[nT] = num.Median(ts)
		good := true
		for i := 0; i < 25 && good; i++ {
			was := f.v
			good = s.step(&f, 1e3, lambdas[min(i, len(lambdas)-1)])
			if i >= len(lambdas) && f.at(&was) {
				break
			}
		}
		if !good || !s.finish(&f) || !s.withinReach(&f) {
			continue
		}
		k := s.fixedCost(&f)
		same := false
		for _, m := range out {
			d := num.Sq(m.v[nX]-f.v[nX]) + num.Sq(m.v[nY]-f.v[nY])
			if d < float64(9*max(m.cov[0][0]+m.cov[1][1], 1)) {
				same = true
			}
		}
		if same || k-cost[0] > float64(2*modeNats*max(1, e.fit.misfit)) || len(out) == maxModes {
			continue
		}
		out = append(out, mode{v: f.v, cov: f.cov})
		fits = append(fits, f)
		cost = append(cost, k)
	}
	for i := range e.rivals {
		r := &e.rivals[i]
		if len(out) == maxModes || slices.ContainsFunc(fits, func(f fit) bool { return f.holds(&r.fit) }) {
			continue
		}
		out = append(out, mode{v: r.fit.v, cov: r.fit.cov})
		fits = append(fits, r.fit)
		cost = append(cost, cost[0]+float64(2*max(1, e.fit.misfit)*max(0, e.rank-r.rank)))
	}
	s.fitJointly(fits, cost, e.impact)
	low := slices.Min(cost)
	sum := 0.0
	for i := range out {
		out[i].weight = num.Exp(-(cost[i] - low) / float64(2*max(1, e.fit.misfit)))
		sum += out[i].weight
	}
	for i := range out {
		out[i].weight /= sum
		s.doubt(e.cluster, &fits[i])
		out[i].v, out[i].cov = fits[i].v, fits[i].cov
		out[i].cov[0][0] += num.Sq(allOff)
		out[i].cov[1][1] += num.Sq(allOff)
	}
	slices.SortStableFunc(out, func(a, b mode) int {
		switch {
		case a.weight > b.weight:
			return -1
		case a.weight < b.weight:
			return 1
		}
		return 0
	})
	return out
}

// region is the covariance of an event around the first of the places that it may have been at. Its 95 % ellipse holds
// the others, too, unless they are too unlikely to count.
func region(modes []mode, arrivals int) [3][3]float64 {
	const counts, chi2at95 = 0.05, 5.991
	top := &modes[0]
	sum := top.cov
	for i := 1; i < len(modes); i++ {
		m := &modes[i]
		if m.weight < counts {
			continue
		}
		off := [3]float64{m.v[nX] - top.v[nX], m.v[nY] - top.v[nY], m.v[nT] - top.v[nT]}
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

// regionScale is how many times as large the covariance of a region is because there are few arrivals. Four or five
// hardly show how large their own noise is, so the place has a Student's t distribution with scaleDof+1 or scaleDof+2
// degrees of freedom, whose 95 % ellipse is this much larger than a Gaussian's. From six on the stated sigmas, which are
// rather large, make up for it.
func regionScale(arrivals int) float64 {
	switch arrivals {
	case 4:
		return 3.19
	case 5:
		return 2.32
	}
	return 1
}

// allOff is how far all sensors together are off, metres east and north, one sigma: by their survey, and by what stands
// between them and where shots come from. No number of arrivals shows it. It is the error left at the live-fire
// positions FP1 to FP3, where each has 30 or more.
const allOff = 2.5

// modeNats is how much worse, in nats, another place may fit and still be part of the posterior.
const modeNats = 6

// lambdas damp the first steps of a far start.
var lambdas = [...]float64{10, 3, 1, 0.3, 0.1, 0.03, 0.01, 0}

// fixedCost is the sum of squares, with priors, over a fit's arrivals, every one clipped at the Tukey cutoff.
func (s *scene) fixedCost(f *fit) float64 {
	sum := 0.0
	for i, p := range f.picks {
		k := &s.picks[p]
		r := (k.t - s.predict(&f.v, &s.sensors[k.sensor], nil)) / f.sig[i]
		sum += min(num.Sq(r), num.Sq(tukeyCut))
	}
	return sum + s.strain(f)
}

// mirrors are the starts for other modes: the place reflected across the sensors' principal axis, and two places up
// and down its own long axis.
func (s *scene) mirrors(f *fit) [][2]float64 {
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
	ax, ay := principal(xx, xy, yy)
	px, py := f.v[nX]-mx, f.v[nY]-my
	along := num.Mul(px, ax) + num.Mul(py, ay)
	out := [][2]float64{{mx + num.Mul(along+along, ax) - px, my + num.Mul(along+along, ay) - py}}
	lx, ly := principal(f.cov[0][0], f.cov[0][1], f.cov[1][1])
	long := float64(4 * math.Sqrt(f.cov[0][0]+f.cov[1][1]))
	out = append(out, [2]float64{f.v[nX] + num.Mul(long, lx), f.v[nY] + num.Mul(long, ly)},
		[2]float64{f.v[nX] - num.Mul(long, lx), f.v[nY] - num.Mul(long, ly)})
	return out
}

// principal is the unit vector of the longer axis of a symmetric 2x2 matrix.
func principal(xx, xy, yy float64) (x, y float64) {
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
