package judge

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// A leave-out run recomputes a finding without the evidence of some nations. A family is a list of such runs, chosen so
// that at least one run contains no liar. If a finding holds in all runs of any one family, it is therefore the honest
// nations' finding, whatever the liars sent.

// maxSubsets bounds how many subsets of the nations are tried in one test of a finding. The limit is ample: ten nations
// have 1,023 subsets. More nations are split into at most three groups, and each group needs at most maxPanelRuns
// subsets (see panels.go).
const maxSubsets = 2048

// A family enumerates subsets of the nations, of which at least one contains no liar. It calls `test` for each subset
// until a call fails, and reports whether all calls passed.
type family func(test func(of subset) bool) bool

// leaveOut checks whether the finding of `base`, the outcome with all nations, still holds when nations are left out in
// turn. If so, it copies the finding to the assessment. Otherwise the assessment is INCONCLUSIVE. If the recomputations
// agree on the breach but name different clauses, the assessment names the most specific clause that contains all of
// those clauses.
func (q *examination) leaveOut(a *treaty.Assessment, base *outcome) {
	a.Finding, a.Party = base.finding, base.party
	if a.Finding == treaty.Inconclusive {
		return
	}
	test := func(of subset) (*outcome, bool) { return q.rerun(base, of) }
	runs, held := passesLeaveOut(q, test)
	if held && a.Finding == treaty.Breach {
		a.Clause = base.clause.ID
		for _, c := range runs {
			a.Clause = deepestShared(a.Clause, c.clause.ID)
		}
	}
	if held {
		a.Resilience = uint32(q.watch.Resilience)
	} else if q.context.budget == nil {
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

// partialResilience returns how many nations can be left out without changing a finding. It is called only if the
// finding fails with all e possible liars left out.
func (q *examination) partialResilience(base *outcome) (e uint32) {
	stands := func(of subset) bool {
		_, same := q.rerun(base, of)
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

// inEveryRun reports whether the given predicate is true for `base`, the outcome with all nations, and stays true when
// the possible liars are left out in turn. Each of those recomputations must also reach the same finding as `base`.
func (q *examination) inEveryRun(base *outcome, has func(*outcome) bool) bool {
	if !has(base) {
		return false
	}
	_, held := passesLeaveOut(q, func(of subset) (*outcome, bool) {
		c, same := q.rerun(base, of)
		return c, same && has(c)
	})
	return held
}

// passesLeaveOut reports whether the given test passes with the possible liars left out. There are several ways to
// leave them out, each a list of subsets of the nations (a family). The test must pass for every subset of one such
// list. The results are those for the last list that was tried.
func passesLeaveOut[T any](q *examination, test func(of subset) (T, bool)) (results []T, held bool) {
	if q.context.hopeful {
		return nil, true
	}
	for _, runAll := range q.families() {
		results = results[:0]
		held = runAll(func(of subset) bool {
			result, passed := test(of)
			results = append(results, result)
			return passed && len(results) <= maxSubsets
		})
		if held {
			break
		}
	}
	return results, held
}

// families returns the alternative ways to leave out the possible liars, cheapest first. Each way (a family) is a list
// of subsets of the nations. A finding needs to hold for all subsets of only one list.
//
// Near the edge of a watched area, the watchers of neighbouring areas count too. Some of them may lie, in addition to e
// of the area's own watchers. The first way then uses only the area's own watchers. The second uses both groups, and
// leaves out the possible liars of each.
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

// crowdFamilies returns the ways to leave out the possible liars when there are too many nations to try every subset.
//
// The first way leaves out the nations that most support each part of the finding, such as the position or the weapon.
// It picks them only among the nations that heard the shot, so it must also locate the shot by sound alone. Otherwise a
// nation with just a camera would never be left out, and could decide between two mirror-image positions that fit the
// sounds equally well.
//
// The second way is for findings that need more than sound. It splits all nations into smaller groups, each of which
// must confirm the finding (see panels.go).
func (q *examination) crowdFamilies(liars int) (families []family) {
	shot := q.located
	if sets := shot.MostSupporting(liars); sets != nil {
		families = append(families, func(test func(subset) bool) bool {
			return !slices.ContainsFunc(sets, func(set []treaty.Nation) bool {
				of := q.allBut(q.nations, set)
				of.soundOnly = true
				return !test(of)
			})
		})
		if !shot.Witnessed() {
			return families
		}
	}
	return append(families, func(test func(subset) bool) bool {
		return !slices.ContainsFunc(panels(q.nations, liars), func(p panel) bool { return !q.without(p)(test) })
	})
}

// without returns an enumeration of the subsets of nations with which a finding must be recomputed. Each given panel is
// a group of nations that is divided into teams. A subset omits e teams from each panel, and every such choice occurs.
// The teams with the most detections of the event are left out first, because that usually exposes a failing finding
// soonest.
func (q *examination) without(ps ...panel) family {
	told := q.located.Told()
	weight := func(team []treaty.Nation) (n int) {
		for _, k := range team {
			n += told[k]
		}
		return n
	}
	var runAll func(ps []panel, kept []treaty.Nation, test func(subset) bool) bool
	runAll = func(ps []panel, kept []treaty.Nation, test func(subset) bool) bool {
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
	return func(test func(subset) bool) bool { return runAll(ps, nil, test) }
}

// rerun judges the event again on a subset of the evidence. It returns the new outcome, and whether it agrees with
// `base`, the outcome with all nations. The thresholds are more lenient than with all nations: see [Judge.decide] and
// [sound.Shot.Disagree]. If the shot's own sounds do not confirm the finding, rerun adds the sounds of other shots from
// the same place. If that fails too, it tries the radar tracks alone (see trackedround.go).
//
// Few sensors hear a rifle, so the remaining sounds may fit a position on each side of the line, and liars could select
// the wrong one. For small arms, rerun therefore considers every position that fits.
func (q *examination) rerun(base *outcome, of subset) (c *outcome, same bool) {
	p := base.premise
	p.subset = of
	if known := q.runs[p]; known != nil {
		return known, sameFinding(base, known)
	}
	run, rifle, find := q.runOf(of), base.class == treaty.ClassSmallArms, q.review.Find
	if rifle {
		find = q.review.Whereabouts
	}
	c = new(q.judgeShot(find(run), p))
	if !rifle && !sameFinding(base, c) {
		run.SiblingShots = true
		if all := q.judgeShot(find(run), p); sameFinding(base, &all) {
			c = &all
		}
	}
	if base.finding == treaty.Breach && !p.isStrike() && !p.soundOnly && !sameFinding(base, c) &&
		len(base.shot.Tracks()) > 0 {
		if traced := q.judgeByTracks(base, p); sameFinding(base, &traced) {
			c = &traced
		}
	}
	q.runs[p] = c
	return c, sameFinding(base, c)
}

// allBut returns the subset with the nations of the first list, except those of the second.
func (q *examination) allBut(all, set []treaty.Nation) subset {
	of := subset{someLeftOut: true}
	for _, n := range all {
		if !slices.Contains(set, n) {
			of.nations |= 1 << slices.Index(q.review.Nations(), n)
		}
	}
	return of
}

// sameFinding reports whether c, an outcome with some nations left out, agrees with `base`, the outcome with all
// nations. The finding, the party and the shot's place must be the same.
func sameFinding(base, c *outcome) bool {
	return c.shot != nil && c.finding == base.finding && c.party == base.party && !c.reasons[treaty.ReasonPoorFit] &&
		base.shot.SamePlace(c.shot)
}

// deepestShared returns the most specific clause that equals or contains both a and b, or "" if there is none.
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
