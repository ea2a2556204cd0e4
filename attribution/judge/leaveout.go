package judge

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// A finding that stays the same without every possible set of liars is the honest nations' finding, whatever the liars
// sent. A family is a list of leave-out runs of which at least one contains no liar. A finding therefore stands if it
// holds in all runs of any one family.

// maxSubsets bounds the runs of one family. Ten nations have 1,023 subsets, and more nations form at most three panels
// of maxPanelRuns runs each.
const maxSubsets = 2048

// family calls test for each of its leave-out runs until one fails, and reports whether all passed. keep marks the
// nations that the run uses.
type family func(test func(keep []bool) bool) bool

// leaveOut copies the finding of base to a if it passes the leave-out runs, and sets INCONCLUSIVE otherwise. If the
// runs differ only in the clause, it uses their deepest common ancestor in the clause tree.
func (q *examination) leaveOut(a *treaty.Assessment, base *outcome) {
	a.Finding, a.Party = base.finding, base.party
	if a.Finding == treaty.Inconclusive {
		return
	}
	test := func(keep []bool) (*outcome, bool) { return q.rerun(base, keep) }
	runs, held := passesLeaveOut(q, test)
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

// partialResilience returns how many nations can be left out without changing a finding that failed the full test.
func (q *examination) partialResilience(base *outcome) (e uint32) {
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

// inEveryRun reports whether the finding stands, and has is true, in the base run and all runs of some family.
func (q *examination) inEveryRun(base *outcome, has func(*outcome) bool) bool {
	if !has(base) {
		return false
	}
	_, held := passesLeaveOut(q, func(keep []bool) (*outcome, bool) {
		c, same := q.rerun(base, keep)
		return c, same && has(c)
	})
	return held
}

// passesLeaveOut reports whether test passes in all runs of some family. It returns the results of the last family
// tried.
func passesLeaveOut[T any](q *examination, test func(keep []bool) (T, bool)) (results []T, held bool) {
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

// families returns the families of leave-out runs to try, cheapest first. Near the edge of an area, any e of its own
// watchers may lie together with some watchers of neighbouring areas. A finding also stands if the area's own watchers
// support it without any neighbour.
func (q *examination) families() []family {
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
	case len(own) > event.FewNations || int(choose(len(own), home.e)*choose(len(neighbours), abroad.e)) > maxPanelRuns:
		return q.crowdFamilies(q.watch.Resilience + abroad.e)
	case abroad.e == len(neighbours):
		return []family{q.without(home)}
	}
	return []family{q.without(home), q.without(home, abroad)}
}

// crowdFamilies returns the families for when there are too many nations to leave out every subset.
//
// The first family leaves out the nations that most support each part of the finding. It locates the shot from arrivals
// alone, because its sets contain only nations that heard the shot, and one camera of another nation could select the
// mirror solution. The second family, for findings that need more than arrivals, uses panels of all nations.
func (q *examination) crowdFamilies(liars int) (families []family) {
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

// without returns the family whose runs leave out every choice of e teams from each panel. The teams with the most
// detections of the event go first, because a failing finding usually fails without them.
func (q *examination) without(ps ...panel) family {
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
	keep  uint64 // bit i is set if the run uses nation i
	byEar bool
}

// rerun returns the outcome of the leave-out run with the nations in keep, and whether it agrees with base. The run has
// lower thresholds than the base run: see decide and sound.Shot.Disagree. If the one round does not suffice, it tries
// all rounds fired from that place, and then the radar tracks alone (trackedround.go).
//
// Few sensors hear a rifle, so the remaining arrivals may fit a position on each side of the line, and liars could
// select the wrong one. For small arms the run therefore considers every position that fits.
func (q *examination) rerun(base *outcome, keep []bool) (c *outcome, same bool) {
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
	c = new(q.judgeShot(find(keep)))
	if !rifle && !sameFinding(base, c) {
		q.review.Rounds = true
		if all := q.findAndJudge(keep); sameFinding(base, &all) {
			c = &all
		}
		q.review.Rounds = false
	}
	if base.finding == treaty.Breach && q.strike == nil && !key.byEar && !sameFinding(base, c) &&
		len(base.shot.Tracks()) > 0 {
		if traced := q.judgeByTracks(base, keep); sameFinding(base, &traced) {
			c = &traced
		}
	}
	q.runs[key] = c
	return c, sameFinding(base, c)
}

// allBut returns a keep mask that selects the nations in all that are not in set.
func (q *examination) allBut(all, set []treaty.Nation) []bool {
	keep := make([]bool, len(q.review.Nations()))
	for _, n := range all {
		keep[slices.Index(q.review.Nations(), n)] = !slices.Contains(set, n)
	}
	return keep
}

// sameFinding reports whether the leave-out run c reached the finding of base, for a shot at the same place.
func sameFinding(base, c *outcome) bool {
	return c.shot != nil && c.finding == base.finding && c.party == base.party && !c.reasons[treaty.ReasonPoorFit] &&
		base.shot.SamePlace(c.shot)
}

// deepestShared returns the deepest common ancestor of two clauses, which may be one of them, or "" if there is none.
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

// firstSet returns the first k-subset in lexical order: 0 to k-1.
func firstSet(k int) []int {
	s := make([]int, k)
	for i := range s {
		s[i] = i
	}
	return s
}

// nextSet advances s in place to the next subset of 0 to n-1 in lexical order. It returns nil after the last.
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
