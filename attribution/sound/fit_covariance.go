package sound

import (
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// information is the Fisher information matrix of a fit's measurements and priors. Its unknowns are the state vector
// and the nations' clock offsets.
type information struct {
	h          [maxPackedLen]float64 // packed lower triangle; `factor` overwrites it with the Cholesky factor
	dim        int
	clockIndex [treaty.MaxNations]int // by nation: the row of its clock offset, or 0 if it has none
}

// factor computes the information matrix at f's current state, and its Cholesky factor. priorWeight multiplies the
// information from the priors of atmosphere, height and clocks. It reports whether the matrix is positive definite.
func (m *information) factor(s *scene, f *fit, priorWeight float64) bool {
	var g [stateDim]float64
	f.cost = s.normalEquations(f, fullWeight, (*[packedLen]float64)(m.h[:]), &g)
	for _, k := range [...]struct {
		a     int
		sigma float64
	}{
		{iUp, f.heightSigmaM},
		{iSpeed, s.air.speedSigma},
		{iWindEast, s.air.windSigmaMps},
		{iWindNorth, s.air.windSigmaMps},
	} {
		m.h[packedIndex(k.a, k.a)] += float64((priorWeight - 1) / num.Sq(k.sigma))
	}
	m.dim, m.clockIndex = stateDim, [treaty.MaxNations]int{}
	var d [stateDim]float64
	for i, p := range f.picks {
		sn := &s.sensors[s.picks[p].sensor]
		if m.clockIndex[sn.nation] == 0 {
			if m.dim == maxDim {
				continue
			}
			m.clockIndex[sn.nation] = m.dim
			m.h[packedIndex(m.dim, m.dim)] += priorWeight / num.Sq(sn.clockSigmaS)
			m.dim++
		}
		s.predict(&f.state, sn, &d)
		q := 1 / num.Sq(f.sigmasS[i])
		b := m.clockIndex[sn.nation]
		row := m.h[packedIndex(b, 0):]
		row[b] += q
		for a := range stateDim {
			row[a] += num.Mul(q, d[a])
		}
	}
	ridge := 1e-9 // a weak prior on the position, with a sigma of about 30 km for an acoustic fit
	if len(f.picks) == 0 {
		ridge = 1e-12
	}
	m.h[packedIndex(iEast, iEast)] += ridge
	m.h[packedIndex(iNorth, iNorth)] += ridge
	return cholesky(m.h[:], m.dim)
}

// applyCovariance multiplies e in place by the covariance matrix, the inverse of the information matrix.
func (m *information) applyCovariance(e *[maxDim]float64) { solve(m.h[:], e[:m.dim]) }

// covAxes lists the state indices that correspond to the rows and columns of fit.cov.
var covAxes = [3]int{iEast, iNorth, iTime}

// estimateCovariance sets the misfit, noise scale and covariance of a converged fit, and reports whether it succeeded.
// The covariance is marginalized over atmosphere, height and clocks, and scaled by the noise that the residuals show.
func (s *scene) estimateCovariance(f *fit) bool {
	var m information
	if !m.factor(s, f, 1) {
		return false
	}
	f.misfit, f.noiseScale = 1, 1
	// If the fit has acoustic arrivals, the noise is estimated from them alone. Bearings, radar tracks and the like
	// have large stated errors, so including them would make the acoustic noise seem too small.
	dof, sum, cost := len(f.picks)-3, 0.0, f.cost-f.sightCost
	if len(f.picks) == 0 {
		dof, sum, cost = f.sightResiduals-3, f.sightCost, f.cost
	}
	if dof > 0 {
		for i := range f.picks {
			sum += num.Sq(f.residualsS[i] / f.sigmasS[i])
		}
		f.misfit = sum / float64(dof)
		f.noiseScale = (scaleDof + cost) / (scaleDof + float64(dof))
	}
	// Without acoustic arrivals, never scale the stated errors down. Bearings may cross in one point by chance, so
	// small residuals do not prove that they are precise.
	if len(f.picks) == 0 {
		f.noiseScale = max(1, f.noiseScale)
	}
	f.broadening = num.Mul(max(1, f.misfit), 1+2/float64(max(1, dof))) / f.noiseScale
	return m.covariance(f)
}

// covariance sets f.cov to the inverse of the information matrix, multiplied by f.noiseScale. It reports whether all
// variances are positive.
func (m *information) covariance(f *fit) bool {
	for a, c := range covAxes {
		var e [maxDim]float64
		e[c] = 1
		m.applyCovariance(&e)
		for b, r := range covAxes {
			f.cov[b][a] = num.Mul(f.noiseScale, e[r])
		}
	}
	f.cov[0][1] = float64((f.cov[0][1] + f.cov[1][0]) / 2)
	f.cov[1][0] = f.cov[0][1]
	f.ok = f.cov[0][0] > 0 && f.cov[1][1] > 0 && f.cov[2][2] > 0
	return f.ok
}

// scaleDof says how many degrees of freedom of observed residuals weigh as much as the errors that the sensors state. A
// fit estimates its noise variance as the stated variance times a scale factor. The prior of that factor is a scaled
// inverse chi-squared distribution around 1 (Gelman et al., Bayesian Data Analysis, 2.6). So the factor stays near 1 if
// there are few residuals, and follows the residuals if there are many.
//
// The value was chosen on the same data that testnet/accuracy uses to check the error ellipses, so that check is not
// independent.
const scaleDof = 2

// fullWeight disables outlier rejection when it is passed as the multiplier of the Tukey cutoff. The cutoff is then so
// large that every measurement gets full weight, as in plain least squares. If a fit has no outliers, this changes
// little: the two estimators differ in efficiency by 5 % (Beaton and Tukey 1974).
const fullWeight = 1e3

// restorePriorVariance recomputes f.cov so that f.noiseScale scales only the errors of the measurements, and not the
// prior variances of atmosphere, height and clocks. Small residuals show that each sensor's own noise is small, but say
// nothing about errors that the sensors share.
func (s *scene) restorePriorVariance(f *fit) {
	if m := (information{}); m.factor(s, f, f.noiseScale) {
		m.covariance(f)
	}
}

// widenForFalseArrival widens f.cov for the possibility that one of f's arrivals is a false alarm. A fit to few
// arrivals can move towards a false arrival so far that no large residual reveals it. So f is refitted without each
// arrival in turn. The new covariance is the spread of f and of all those fits around f's position, with each fit
// weighted by its odds. A fit with at least manyArrivals arrivals is not widened, because no single arrival can move it
// much.
func (s *scene) widenForFalseArrival(c *cluster, f *fit) {
	fullScore, _ := s.score(c, f)
	s.restorePriorVariance(f)
	if len(f.picks) >= manyArrivals {
		return
	}
	totalOdds, sum := 1.0, f.cov
	for i := range f.picks {
		g, ok := s.refitWithout(f, i)
		if !ok {
			continue
		}
		score, _ := s.score(c, &g)
		s.restorePriorVariance(&g)
		odds := num.Exp(min(score-fullScore, maxFalseArrivalNats))
		totalOdds += odds
		off := [3]float64{
			g.state[iEast] - f.state[iEast], g.state[iNorth] - f.state[iNorth],
			g.state[iTime] - f.state[iTime],
		}
		for a := range sum {
			for b := range sum {
				sum[a][b] += num.Mul(odds, g.cov[a][b]+num.Mul(off[a], off[b]))
			}
		}
	}
	for a := range sum {
		for b := range sum {
			f.cov[a][b] = sum[a][b] / totalOdds
		}
	}
}

// maxFalseArrivalNats caps the log odds that an arrival is a false alarm.
const maxFalseArrivalNats = 5

// refitWithout returns f refitted without its i-th arrival, and whether that succeeded. If only three arrivals remain,
// they do not determine a position, so only the covariance is updated.
func (s *scene) refitWithout(f *fit, i int) (fit, bool) {
	g := *f
	g.picks = slices.Delete(slices.Clone(f.picks), i, i+1)
	g.sigmasS = slices.Delete(slices.Clone(f.sigmasS), i, i+1)
	g.residualsS = make([]float64, len(g.picks))
	if len(g.picks) < MinArrivals {
		return g, s.estimateCovariance(&g)
	}
	return g, s.converge(&g)
}
