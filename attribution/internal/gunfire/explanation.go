package gunfire

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// explanation says which site fired at which. Its lists are indexed like model.sites.
type explanation struct {
	aims    []*aim    // each site's aim, or nil
	at      [][]*aim  // the aims at each site
	weights []float64 // the log weight of each site as a target
}

// weight returns the log likelihood of the explanation, relative to the one in which all blasts are unrelated.
func (e *explanation) weight() (sum float64) {
	for _, w := range e.weights {
		sum += w
	}
	return sum
}

// set replaces the aim of a site. `a` may be nil.
func (e *explanation) set(from *site, a *aim) {
	if old := e.aims[from.index]; old != nil {
		t := old.target.index
		e.at[t] = slices.DeleteFunc(e.at[t], func(o *aim) bool { return o == old })
		e.weights[t] = targetWeight(e.at[t])
	}
	if e.aims[from.index] = a; a != nil {
		t := a.target.index
		e.at[t] = append(e.at[t], a)
		e.weights[t] = targetWeight(e.at[t])
	}
}

// search returns a good explanation in which the shot's site has the aim `own`, which may be nil. No site of the party
// aims at `spared`.
func (m *model) search(own *aim, spared *site) *explanation {
	n := len(m.sites)
	e := &explanation{make([]*aim, n), make([][]*aim, n), make([]float64, n)}
	e.set(m.own, own)
	isAllowed := func(a *aim) bool {
		return (a.target != m.own || own == nil) && (a.target != spared || !a.crosses())
	}
	// Every site starts with an aim, however poor, because a target may need all its batteries to be explained.
	var free []*aim
	for _, s := range m.sites {
		if i := slices.IndexFunc(s.aims, isAllowed); i >= 0 && s != m.own {
			e.set(s, s.aims[i])
			free = append(free, s.aims[i])
		}
	}
	slices.SortStableFunc(free, func(a, b *aim) int { return cmp.Compare(a.alone, b.alone) })
	for range revisions {
		changed := false
		for _, first := range free {
			changed = e.revise(first.from, isAllowed) || changed
		}
		if !changed {
			break
		}
	}
	return e
}

// revise gives a site the aim that adds most to the weight, or none. It reports whether the aim has changed.
func (e *explanation) revise(s *site, isAllowed func(*aim) bool) bool {
	old := e.aims[s.index]
	e.set(s, nil)
	var best *aim
	bestGain := 0.0
	for _, a := range s.aims {
		if !isAllowed(a) {
			continue
		}
		gain := a.alone
		if t := a.target.index; len(e.at[t]) > 0 {
			gain = targetWeight(append(e.at[t], a)) - e.weights[t]
		}
		if gain > bestGain {
			best, bestGain = a, gain
		}
	}
	e.set(s, best)
	return best != old
}

// targetWeight returns the log odds that the given aims caused the blasts of their common target, against an unrelated
// site. It asks three questions: about the target's place, the times of its blasts, and their number.
func targetWeight(aims []*aim) float64 {
	if len(aims) == 0 {
		return 0
	}
	target := aims[0].target
	var buffer [64]float64
	rates := append(buffer[:0], make([]float64, len(target.blasts))...)
	rounds, nearest := 0.0, math.Inf(-1)
	for _, a := range aims {
		rounds, nearest = rounds+a.rounds, max(nearest, a.logDensity)
		for l, rate := range a.rates {
			rates[l] += rate
		}
	}
	// The nearest weapon explains the place. Each other one pays only for being farther away.
	place := nearest - num.Log(num.Mul(unrelatedSites, target.spanS))
	for _, a := range aims {
		place += a.logPrior + a.logDensity - nearest
	}
	n := float64(len(rates))
	stray := max(strayShare, 1-rounds/n)
	times := num.Mul(min(1, independentBlasts/n), logProduct(rates, stray, num.Mul(1-stray, target.spanS)/rounds))
	if target.NearDenseFire {
		n = max(n, denseBlasts)
	}
	return place + times + num.Log(numberOdds(n, rounds))
}

// numberOdds compares the probabilities that a target has n blasts after m launches, and that an unrelated site has n.
// The latter is 1/(n(n+1)): most sites have one blast. The former favours an impact for every launch. It falls slowly
// with unheard impacts, and steeply with unheard launches, because the blasts may then all be an unheard weapon's.
func numberOdds(n, m float64) float64 {
	heard := num.Mul(n+1, n+2) / num.Mul(m+1, m+2)
	if n > m {
		heard = num.Mul(doubt, num.Sq(num.Sq(m/n)))
	}
	return num.Mul(num.Mul(3, heard)/(m+3), num.Mul(n, n+1))
}
