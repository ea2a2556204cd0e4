package sound

import (
	"slices"

	"truceline/attribution/num"
)

// information is what a fit's arrivals and priors say of everything unknown: place, time, air, height and every
// nation's clock; once factored, L of L L^T.
type information struct {
	h    [allCells]float64 // its lower triangle
	dim  int
	slot []int // of a nation's clock, 0: it has none
}

// gather fills in the information of a fit at its present state, and factors it. What is known of the air, the height
// and the clocks counts so many times.
func (m *information) gather(s *scene, f *fit, known float64) bool {
	var g [nBase]float64
	f.cost = s.normal(f, fullWeight, (*[baseCells]float64)(m.h[:]), &g)
	for _, k := range [...]struct {
		a     int
		sigma float64
	}{{nZ, f.zSigma}, {nEps, s.air.speedSigma}, {nWE, s.air.windSigma}, {nWN, s.air.windSigma}} {
		m.h[cell(k.a, k.a)] += float64((known - 1) / num.Sq(k.sigma))
	}
	m.dim, m.slot = nBase, make([]int, len(s.nations))
	var d [nBase]float64
	for i, p := range f.picks {
		sn := &s.sensors[s.picks[p].sensor]
		if m.slot[sn.nation] == 0 {
			if m.dim == maxDim {
				continue
			}
			m.slot[sn.nation] = m.dim
			m.h[cell(m.dim, m.dim)] += known / num.Sq(sn.bias)
			m.dim++
		}
		s.predict(&f.v, sn, &d)
		q := 1 / num.Sq(f.sig[i])
		b := m.slot[sn.nation]
		row := m.h[cell(b, 0):]
		row[b] += q
		for a := range nBase {
			row[a] += num.Mul(q, d[a])
		}
	}
	tiny := 1e-9 // a fit of arrivals lies within 30 km, or nowhere
	if len(f.picks) == 0 {
		tiny = 1e-12
	}
	m.h[cell(nX, nX)] += tiny
	m.h[cell(nY, nY)] += tiny
	return cholesky(m.h[:], m.dim)
}

// times is the covariance times e, which it replaces.
func (m *information) times(e *[maxDim]float64) { solve(m.h[:], e[:m.dim]) }

// wanted are the unknowns that an event's covariance is of.
var wanted = [3]int{nX, nY, nT}

// finish computes the covariance of a converged fit: the inverse information including the air, the height and every
// nation's clock, times the scale of the noise that the residuals show.
func (s *scene) finish(f *fit) bool {
	var m information
	if !m.gather(s, f, 1) {
		return false
	}
	f.misfit, f.scale = 1, 1
	// What people and pixels say is so vague that it would make the microphones' noise look smaller than it is.
	dof, sum, cost := len(f.picks)-3, 0.0, f.cost-f.seen
	if len(f.picks) == 0 {
		dof, sum, cost = f.lines-3, f.seen, f.cost
	}
	if dof > 0 {
		for i := range f.picks {
			sum += num.Sq(f.res[i] / f.sig[i])
		}
		f.misfit = sum / float64(dof)
		f.scale = (scaleDof + cost) / (scaleDof + float64(dof))
	}
	if len(f.picks) == 0 { // few bearings that happen to cross in one point are no surer than they claim
		f.scale = max(1, f.scale)
	}
	f.broad = num.Mul(max(1, f.misfit), 1+2/float64(max(1, dof))) / f.scale
	return m.covariance(f)
}

// covariance is the inverse information times the scale of the noise.
func (m *information) covariance(f *fit) bool {
	for a, c := range wanted {
		var e [maxDim]float64
		e[c] = 1
		m.times(&e)
		for b, r := range wanted {
			f.cov[b][a] = num.Mul(f.scale, e[r])
		}
	}
	f.cov[0][1] = float64((f.cov[0][1] + f.cov[1][0]) / 2)
	f.cov[1][0] = f.cov[0][1]
	f.ok = f.cov[0][0] > 0 && f.cov[1][1] > 0 && f.cov[2][2] > 0
	return f.ok
}

// scaleDof is what the stated sigmas are worth against the residuals, in arrivals: the noise's variance is its stated
// one times a factor whose prior is a scaled inverse chi squared around 1 with so many degrees of freedom (Gelman et
// al., Bayesian Data Analysis, 2.6). A few arrivals that happen to agree, or not, say little; many say whether the
// sigmas are true. It was chosen on the hours that testnet/accuracy measures honesty with, so those are not independent
// test of it.
const scaleDof = 2

// fullWeight is a Tukey cutoff, in units of the final one, that weighs every member fully: of arrivals that are all
// within the final cutoff, the biweight's estimate is within 5 % as good as that of least squares (Beaton and Tukey
// 1974).
const fullWeight = 1e3

// keepAir gives back what finish took from the uncertainty of the air, the height and the clocks where a few arrivals
// happen to agree: they say that their own noise is small, and nothing of what all of them share.
func (s *scene) keepAir(f *fit) {
	if m := (information{}); m.gather(s, f, f.scale) {
		m.covariance(f)
	}
}

// doubt widens a fit's covariance by what it would mean if one of its arrivals, any one, were not the event's: a false
// one that happened to come then. Arrivals that the others pin down would show it in their residuals; one that pins
// down the place itself would not, and the place would be off by much. The posterior is then a mixture of the fit and
// of those without one arrival, by their odds; its second moment around the fit is the covariance. Of many arrivals
// none pins it down alone.
func (s *scene) doubt(c *cluster, f *fit) {
	with, _ := s.score(c, f)
	s.keepAir(f)
	if len(f.picks) >= manyArrivals {
		return
	}
	all, sum := 1.0, f.cov
	for i := range f.picks {
		g, ok := s.without(f, i)
		if !ok {
			continue
		}
		score, _ := s.score(c, &g)
		s.keepAir(&g)
		odds := num.Exp(min(score-with, mostDoubt))
		all += odds
		off := [3]float64{g.v[nX] - f.v[nX], g.v[nY] - f.v[nY], g.v[nT] - f.v[nT]}
		for a := range sum {
			for b := range sum {
				sum[a][b] += num.Mul(odds, g.cov[a][b]+num.Mul(off[a], off[b]))
			}
		}
	}
	for a := range sum {
		for b := range sum {
			f.cov[a][b] = sum[a][b] / all
		}
	}
}

// mostDoubt bounds the log odds that an arrival is false.
const mostDoubt = 5

// without is a fit without its i-th arrival. Three arrivals do not determine a place: it stays, and is as uncertain as
// they leave it.
func (s *scene) without(f *fit, i int) (fit, bool) {
	g := *f
	g.picks = slices.Delete(slices.Clone(f.picks), i, i+1)
	g.sig = slices.Delete(slices.Clone(f.sig), i, i+1)
	g.res = make([]float64, len(g.picks))
	if len(g.picks) < MinArrivals {
		return g, s.finish(&g)
	}
	return g, s.settle(&g)
}
