package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/attribution/sight"
)

// maxSights is how many sights of one nation one fit takes in.
const maxSights = 8

// agreeing are the sights that fit a place and time, with what each nation has of them.
func (s *scene) agreeing(m *mode, impact bool) (out []sight.Line) {
	of := make([]int, len(s.nations))
	for i := range s.sights {
		w := &s.sights[i]
		if of[w.Nation] < maxSights && s.agrees(w, m, impact) {
			of[w.Nation]++
			out = append(out, *w)
		}
	}
	for i := range out {
		out[i].InFit = of[out[i].Nation]
	}
	return out
}

// fitJointly fits the places that arrivals leave open once more, with the sights that agree with each: one
// least-squares fit of everything. A place pays, like for an arrival that it cannot explain, for each sight that agrees
// with another place only: that is how one bearing tells a place from its mirror image.
func (s *scene) fitJointly(fits []fit, cost []float64, impact bool) {
	if len(s.sights) == 0 || s.soundOnly {
		return
	}
	all := map[int]int{} // by evidence: how many of the places it agrees with
	for i := range fits {
		f := &fits[i]
		f.sights = s.agreeing(&mode{v: f.v, cov: f.cov}, impact)
		for k := range f.sights {
			all[f.sights[k].Evidence]++
		}
	}
	for i := range fits {
		if f := &fits[i]; len(f.sights) > 0 {
			alone := *f
			f.res = slices.Clone(f.res)
			if !s.settle(f) {
				*f = alone
				f.sights, f.seen, f.lines = nil, 0, 0
				continue
			}
			cost[i] = s.fixedCost(f) + min(f.seen, float64(num.Sq(tukeyCut)*float64(len(f.sights))))
		}
		cost[i] += float64(num.Sq(tukeyCut) * float64(len(all)-len(fits[i].sights)))
	}
}

// settle runs a fit to its end with its members as they are.
func (s *scene) settle(f *fit) bool {
	for range 12 {
		was := f.v
		if !s.step(f, fullWeight, 0) {
			return false
		}
		if math.Abs(f.v[nX]-was[nX]) < 1e-3 && math.Abs(f.v[nY]-was[nY]) < 1e-3 && math.Abs(f.v[nT]-was[nT]) < 1e-6 {
			break
		}
	}
	return s.finish(f)
}
