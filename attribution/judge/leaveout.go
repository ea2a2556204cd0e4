package judge

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// A finding that is the same without every possible set of liars is the honest nations' finding, whatever the liars
// sent. A family is a list of sets of nations of which one is surely free of liars, so a finding stands if it holds in
// all runs of any one family.

// maxSubsets bounds the runs of one family: ten nations have 1,023 subsets, a crowd three panels of maxWays at most.
const maxSubsets = 2048

// family calls test with the nations of each of its runs until one fails, and reports whether all passed.
type family func(test func(keep []bool) bool) bool

// leaveOut puts the finding of base into a if it stands without the nations that may lie, and INCONCLUSIVE otherwise.
// Where the runs differ only in the clause, the deepest clause that they share stands.
func (q *inquiry) leaveOut(a *treaty.Assessment, base *outcome) {
	a.Finding, a.Party = base.finding, base.party
	if a.Finding == treaty.Inconclusive {
		return
	}
	test := func(keep []bool) (*outcome, bool) { return q.rerun(base, keep) }
	runs, held := withstand(q, test)
	if held && a.Finding == treaty.Breach {
		a.Clause = base.clause.ID
		for _, c := range runs {
			a.Clause = deepestShared(a.Clause, c.clause.ID)
		}
	}
	if held {
		a.Resilience = uint32(q.watch.Resilience)
	} else {
		a.Resilience = q.partialResilience(base)
	}
	if !held && len(runs) > 0 {
		for _, r := range [...]treaty.Reason{treaty.ReasonMirrorSolution, treaty.ReasonCloseToLine} {
			base.reasons[r] = base.reasons[r] || runs[len(runs)-1].reasons[r]
		}
	}
	if !held || a.Finding == treaty.Breach && a.Clause == "" {
		a.Finding, base.reasons[treaty.ReasonNotResilient] = treaty.Inconclusive, true
	}
}

// partialResilience returns without how many nations a finding still stands that falls without e.
func (q *inquiry) partialResilience(base *outcome) (e uint32) {
	stands := func(keep []bool) bool {
		_, same := q.rerun(base, keep)
		return same
	}
	for size := 1; size < q.watch.Resilience && len(q.nations) <= event.FewNations; size++ {
		if !q.without(panel{deal(q.nations, len(q.nations)), size})(stands) {
			break
		}
		e++
	}
	return e
}

// inEveryRun reports whether a finding stands with a further property.
func (q *inquiry) inEveryRun(base *outcome, has func(*outcome) bool) bool {
	if !has(base) {
		return false
	}
	_, held := withstand(q, func(keep []bool) (*outcome, bool) {
		c, same := q.rerun(base, keep)
		return c, same && has(c)
	})
	return held
}

// withstand reports whether a test passes in all runs of some family. It returns the results of the last family tried.
func withstand[T any](q *inquiry, test func(keep []bool) (T, bool)) (results []T, held bool) {
	for _, runAll := range q.families() {
		results = results[:0]
		held = runAll(func(keep []bool) bool {
			result, passed := test(keep)
			results = append(results, result)
			return passed && len(results) <= maxSubsets
		})
		if held {
			break
		}
	}
	return results, held
}

// families returns the ways to leave the liars out, the cheapest first. Near the edge of an area, any e of its own
// watchers may lie together with some of the neighbours. It is enough if the own watchers need no neighbours at all.
func (q *inquiry) families() []family {
	var own, neighbours []treaty.Nation
	for _, k := range q.nations {
		if slices.Contains(q.watch.Neighbours, k) {
			neighbours = append(neighbours, k)
		} else {
			own = append(own, k)
		}
	}
	home := panel{deal(own, len(own)), min(q.watch.Resilience, len(own))}
	abroad := panel{deal(neighbours, len(neighbours)), min(q.watch.NeighbourResilience, len(neighbours))}
	switch {
	case len(own) > event.FewNations || int(choose(len(own), home.e)*choose(len(neighbours), abroad.e)) > maxWays:
		return q.crowdFamilies(q.watch.Resilience + abroad.e)
	case abroad.e == len(neighbours):
		return []family{q.without(home)}
	}
	return []family{q.without(home), q.without(home, abroad)}
}

// crowdFamilies returns the families for more nations than can be left out in every way. The first leaves out those
// that do most for each ground of the finding, and computes the place from arrivals alone: its sets hold only nations
// that heard the shot, and one camera of another would make a mirror image the right place. Where arrivals do not carry
// the finding, the panels leave out everybody.
func (q *inquiry) crowdFamilies(liars int) (families []family) {
	shot := q.review.Doubted
	if sets := shot.MostSupporting(liars); sets != nil {
		families = append(families, func(test func([]bool) bool) bool {
			q.review.ByEar = true
			defer func() { q.review.ByEar = false }()
			return !slices.ContainsFunc(sets, func(set []treaty.Nation) bool { return !test(q.allBut(q.nations, set)) })
		})
		if !shot.Witnessed() {
			return families
		}
	}
	return append(families, func(test func([]bool) bool) bool {
		return !slices.ContainsFunc(panels(q.nations, liars), func(p panel) bool { return !q.without(p)(test) })
	})
}

// without returns the family that keeps the nations of some panels, but for any e teams of each. The teams that told
// most of the event are left out first, since a finding that falls mostly falls without them.
func (q *inquiry) without(ps ...panel) family {
	told := q.review.Doubted.Told()
	weight := func(team []treaty.Nation) (n int) {
		for _, k := range team {
			n += told[k]
		}
		return n
	}
	var runAll func(ps []panel, kept []treaty.Nation, test func([]bool) bool) bool
	runAll = func(ps []panel, kept []treaty.Nation, test func([]bool) bool) bool {
		if len(ps) == 0 {
			return len(kept) > 0 && test(q.allBut(kept, nil))
		}
		teams := slices.Clone(ps[0].teams)
		slices.SortStableFunc(teams, func(a, b []treaty.Nation) int { return cmp.Compare(weight(b), weight(a)) })
		for set := firstSet(min(ps[0].e, len(teams))); set != nil; set = nextSet(set, len(teams)) {
			rest := slices.Clone(kept)
			for i, team := range teams {
				if !slices.Contains(set, i) {
					rest = append(rest, team...)
				}
			}
			if !runAll(ps[1:], rest, test) {
				return false
			}
		}
		return true
	}
	return func(test func([]bool) bool) bool { return runAll(ps, nil, test) }
}

// runKey identifies a leave-out run.
type runKey struct {
	keep  uint64 // a bit for each nation
	byEar bool
}

// rerun returns what some nations alone come to, and whether it is the finding of base. They need not be as sure of it
// as all are together: see decide and sound.Shot.Disagree. Where one round is too little for them, they are asked about
// all rounds, and then about the radars' tracks alone (traced.go).
//
// Few hear a rifle, and what is left without some of them may fit two places, on either side of the line: liars would
// name the wrong one. So they are asked for all places that fit.
func (q *inquiry) rerun(base *outcome, keep []bool) (c *outcome, same bool) {
	key := runKey{byEar: q.review.ByEar}
	for i, kept := range keep {
		if kept {
			key.keep |= 1 << i
		}
	}
	if known := q.runs[key]; known != nil {
		return known, sameFinding(base, known)
	}
	rifle, find := base.class == treaty.ClassSmallArms, q.review.Find
	if rifle {
		find = q.review.Whereabouts
	}
	c = new(q.weigh(find(keep)))
	if !rifle && !sameFinding(base, c) {
		q.review.Rounds = true
		if all := q.hear(keep); sameFinding(base, &all) {
			c = &all
		}
		q.review.Rounds = false
	}
	if base.finding == treaty.Breach && q.strike == nil && !key.byEar && !sameFinding(base, c) && len(base.shot.Tracks()) > 0 {
		if traced := q.traced(base, keep); sameFinding(base, &traced) {
			c = &traced
		}
	}
	q.runs[key] = c
	return c, sameFinding(base, c)
}

// allBut keeps some nations, but for a few of them.
func (q *inquiry) allBut(all, set []treaty.Nation) []bool {
	keep := make([]bool, len(q.review.Nations()))
	for _, n := range all {
		keep[slices.Index(q.review.Nations(), n)] = !slices.Contains(set, n)
	}
	return keep
}

// sameFinding reports whether a run without some nations came to the same finding, about the same shot.
func sameFinding(base, c *outcome) bool {
	return c.shot != nil && c.finding == base.finding && c.party == base.party && !c.reasons[treaty.ReasonPoorFit] &&
		base.shot.SamePlace(c.shot)
}

// deepestShared is the deepest clause that is, or lies above, both.
func deepestShared(a, b treaty.ClauseID) treaty.ClauseID {
	for x := a; x != ""; x = x.Parent() {
		for y := b; y != ""; y = y.Parent() {
			if x == y {
				return x
			}
		}
	}
	return ""
}

// firstSet and nextSet count through the k-subsets of n in lexical order.
func firstSet(k int) []int {
	s := make([]int, k)
	for i := range s {
		s[i] = i
	}
	return s
}

func nextSet(s []int, n int) []int {
	for i := len(s) - 1; i >= 0; i-- {
		if s[i] < n-len(s)+i {
			s[i]++
			for k := i + 1; k < len(s); k++ {
				s[k] = s[k-1] + 1
			}
			return s
		}
	}
	return nil
}
