package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/attribution/sight"
)

// maxFitSights limits the sight lines (bearings, radar tracks and the like) that one fit uses from each nation.
const maxFitSights = 8

// agreeingSights returns the sight lines (bearings, radar tracks and the like) that agree with the location m, at most
// maxFitSights per nation. `impact` is true if m is an impact and not a launch. In each returned line, the field InFit
// is set to the number of returned lines from the same nation.
func (s *scene) agreeingSights(m *mode, impact bool) (out []sight.Line) {
	perNation := make([]int, len(s.nations))
	for i := range s.sights {
		w := &s.sights[i]
		if perNation[w.Nation] < maxFitSights && s.agrees(w, m, impact) {
			perNation[w.Nation]++
			out = append(out, *w)
		}
	}
	for i := range out {
		out[i].InFit = perNation[out[i].Nation]
	}
	return out
}

// fitJointly refits each alternative location of an event, using both its arrivals and the sight lines (bearings, radar
// tracks and the like) that agree with the location. It updates cost[i], the sum of squared residuals of fits[i]. A
// sight line that agrees only with other locations is counted as an outlier, which raises the cost. In this way a
// single bearing can decide between a location and its mirror image.
func (s *scene) fitJointly(fits []fit, cost []float64, impact bool) {
	if len(s.sights) == 0 || s.query.arrivalsOnly {
		return
	}
	agreements := map[int]int{} // by evidence index: how many locations agree with that detection
	for i := range fits {
		f := &fits[i]
		f.sights = s.agreeingSights(&mode{state: f.state, cov: f.cov}, impact)
		for k := range f.sights {
			agreements[f.sights[k].Evidence]++
		}
	}
	for i := range fits {
		if f := &fits[i]; len(f.sights) > 0 {
			alone := *f
			f.residualsS = slices.Clone(f.residualsS)
			if !s.converge(f) {
				*f = alone
				f.sights, f.sightCost, f.sightResiduals = nil, 0, 0
				continue
			}
			cost[i] = s.clippedCost(f) + min(f.sightCost, float64(num.Sq(tukeyCut)*float64(len(f.sights))))
		}
		cost[i] += float64(num.Sq(tukeyCut) * float64(len(agreements)-len(fits[i].sights)))
	}
}

// converge iterates f to convergence without changing its measurements, and estimates its covariance. It reports
// whether both succeeded.
func (s *scene) converge(f *fit) bool {
	for range 12 {
		was := f.state
		if !s.step(f, fullWeight, 0) {
			return false
		}
		if math.Abs(f.state[iEast]-was[iEast]) < 1e-3 && math.Abs(f.state[iNorth]-was[iNorth]) < 1e-3 &&
			math.Abs(f.state[iTime]-was[iTime]) < 1e-6 {
			break
		}
	}
	return s.estimateCovariance(f)
}
