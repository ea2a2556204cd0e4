package judge

import (
	"cmp"
	"maps"
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// maxSubsets bounds the runs of one assessment: ten nations have 1,023 subsets, a crowd three panels of maxWays at
// most.
const maxSubsets = 2048

// leaveOut computes the finding again without every set of e nations. It must stay the same; where only the
// clause differs, the deepest clause that all runs share stands. The reason: if the
// finding is the same without any e nations, it is the same without the liars, so it is the honest nations' finding,
// whatever the liars sent. In a crowd there are too many such sets: see sound.Shot.MostSupporting and panels.
func (q *inquiry) leaveOut(a *treaty.Assessment, base *outcome, all []treaty.Nation, need int) {
	sets := base.mostSupporting(all, need)
	held := sets != nil && q.standsBySound(a, base, all, sets)
	if !held && (sets == nil || base.shot.Witnessed()) {
		held = q.inPanels(a, base, panels(all, need))
	}
	if held {
		a.Resilience = uint32(need)
	}
	if !held || a.Finding == treaty.Breach && a.Clause == "" {
		base.reasons[treaty.ReasonNotResilient] = true
		a.Finding = treaty.Inconclusive
	}
}

// standsBySound reports whether a finding stands without each of some sets, its place computed from arrivals alone:
// for where it was, the sets hold only nations that heard it, and one camera of another would make a mirror image the
// right place. Where arrivals do not carry the finding, the panels are asked, which leave out everybody.
func (q *inquiry) standsBySound(a *treaty.Assessment, base *outcome, all []treaty.Nation, sets [][]treaty.Nation) bool {
	clause, why := a.Clause, maps.Clone(base.reasons)
	q.review.ByEar = true
	defer func() { q.review.ByEar = false }()
	held := true
	for _, set := range sets {
		held = held && q.stands(a, base, q.allBut(all, set))
	}
	held = held && (a.Finding != treaty.Breach || a.Clause != "")
	if !held && base.shot.Witnessed() { // what the panels say counts alone
		a.Clause, base.reasons = clause, why
	}
	return held
}

// mostSupporting are the sets of nations that need be left out of a crowd; nil: all sets, or panels.
func (c *outcome) mostSupporting(all []treaty.Nation, need int) [][]treaty.Nation {
	if len(all) <= event.FewNations {
		return nil
	}
	return c.shot.MostSupporting(need)
}

// stands reports whether some nations alone come to the same finding, and keeps the clause that they share. They need not
// be as sure of it as all are together: see decide and sound.Shot.Disagree. Where one round is too little for them,
// they are asked about all rounds.
//
// Few hear a rifle, and what is left without some of them may fit two places, on either side of the line: liars would
// name the wrong one. So they are asked for all places that fit.
func (q *inquiry) stands(a *treaty.Assessment, base *outcome, keep []bool) bool {
	rifle := base.class == treaty.ClassSmallArms
	find := q.review.Find
	if rifle {
		find = q.review.Whereabouts
	}
	c := q.weigh(find(keep))
	clause, same := sameFinding(base, &c)
	if !same && !rifle {
		q.review.Rounds = true
		all := q.hear(keep)
		q.review.Rounds = false
		clause, same = sameFinding(base, &all)
	}
	if !same {
		for _, r := range [...]treaty.Reason{treaty.ReasonMirrorSolution, treaty.ReasonCloseToLine} {
			if c.shot != nil && c.reasons[r] {
				base.reasons[r] = true
			}
		}
		return false
	}
	if clause != nil {
		a.Clause = deepestShared(a.Clause, clause.ID)
	}
	return true
}

// inPanels reports whether a finding stands in every panel without any e of its teams. Fewer liars are always among e
// nations that are left out, so without fewer teams the finding would say nothing new.
func (q *inquiry) inPanels(a *treaty.Assessment, base *outcome, ps []panel) bool {
	runs, told := 0, base.shot.Told()
	for i := range ps {
		if !q.standsWithout(a, base, &ps[i], ps[i].e, told, &runs) {
			for size := 1; len(ps) == 1 && size < ps[0].e && q.standsWithout(a, base, &ps[0], size, told, &runs); size++ {
				a.Resilience = uint32(size)
			}
			return false
		}
	}
	return true
}

// standsWithout reports whether a finding stands without any so many of a panel's teams. told is how much each nation has
// told of the event: who told most is left out first, as a finding that falls mostly falls with them. runs counts those
// of all panels.
func (q *inquiry) standsWithout(
	a *treaty.Assessment, base *outcome, p *panel, size int, told map[treaty.Nation]int, runs *int,
) bool {
	if size >= len(p.teams) {
		return false
	}
	weight := func(team []treaty.Nation) (n int) {
		for _, k := range team {
			n += told[k]
		}
		return n
	}
	teams := slices.Clone(p.teams)
	slices.SortStableFunc(teams, func(a, b []treaty.Nation) int { return cmp.Compare(weight(b), weight(a)) })
	for set := firstSet(size); set != nil; set = nextSet(set, len(teams)) {
		var without []treaty.Nation
		for _, k := range set {
			without = append(without, teams[k]...)
		}
		if *runs++; *runs > maxSubsets || !q.stands(a, base, q.allBut(slices.Concat(teams...), without)) {
			return false
		}
	}
	return true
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
func sameFinding(base, c *outcome) (*treaty.Clause, bool) {
	if c.shot == nil || c.finding != base.finding || c.party != base.party || c.reasons[treaty.ReasonPoorFit] {
		return nil, false
	}
	return c.clause, base.shot.SamePlace(c.shot)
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

// need returns how many liars a finding must withstand.
func (q *inquiry) need(contributors int) int { return q.review.Resilience(contributors) }
