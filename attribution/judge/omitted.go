package judge

import (
	"cmp"
	"iter"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/sight"
	"truceline/treaty"
)

const (
	// maxAbsences bounds the sets of watchers that are omitted in turn. Ten watchers have 55 sets of up to two.
	maxAbsences = 64
	// A barrage counts as judged once its findings hold judgedPerOpen reports of fire for each that they lack, or
	// once they lack fewer than minDenseReports, which one round in dense fire needs.
	judgedPerOpen, minDenseReports = 4, 9
)

// absences yields the sets of watchers to omit at a site, smallest first.
func (h *secondSearcher) absences(at *site) iter.Seq[[]treaty.Nation] {
	nations := nationsOf(at.near, at.watch)
	if slices.ContainsFunc(h.Events, func(e event.Event) bool {
		return e.Dense && !e.Impact && h.isAudible(&e) && at.isNear(e.Position) && h.isJudged(&e)
	}) {
		return h.absencesInBarrage(at, nations)
	}
	var sets [][]treaty.Nation
	for size := 1; size <= min(len(nations), at.watch.Resilience+at.watch.NeighbourResilience); size++ {
		var more [][]treaty.Nation
		for set := firstSet(size); set != nil && len(more) <= maxAbsences; set = nextSet(set, len(nations)) {
			if absent := pickNations(nations, set); at.watch.Honest(absent) == 0 {
				more = append(more, absent)
			}
		}
		if len(sets)+len(more) > maxAbsences {
			break
		}
		sets = append(sets, more...)
	}
	return slices.Values(sets)
}

// absencesInBarrage is like absences, for a barrage whose party is already named. Every search of it finds a few rounds
// that the others miss, and costs as much as the first. So it begins with the e watchers that have contributed least to
// the breaches. Further sets follow only while many reports of fire lack a finding, and include all neighbours.
func (h *secondSearcher) absencesInBarrage(at *site, nations []treaty.Nation) iter.Seq[[]treaty.Nation] {
	cited := countByNation(at.near, func(x *event.Evidence) bool { return h.judged[x.Ref] })
	own := slices.DeleteFunc(nations, func(k treaty.Nation) bool { return slices.Contains(at.watch.Neighbours, k) })
	slices.SortStableFunc(own, func(a, b treaty.Nation) int { return cmp.Compare(cited[a], cited[b]) })
	return func(yield func([]treaty.Nation) bool) {
		set := firstSet(min(len(own), at.watch.Resilience))
		if !yield(pickNations(own, set)) {
			return
		}
		if len(at.watch.Neighbours) == 0 {
			set = nextSet(set, len(own))
		}
		for n := 1; set != nil && n < maxAbsences && !h.isBarrageJudged(at); n, set = n+1, nextSet(set, len(own)) {
			if !yield(union(pickNations(own, set), at.watch.Neighbours)) {
				return
			}
		}
	}
}

// isBarrageJudged reports whether most reports of fire at a site, in the period, belong to findings. Liars can neither
// raise the number of those that do, nor lower that of the others.
func (h *secondSearcher) isBarrageJudged(at *site) bool {
	isNear := Within(at.region(earshotM))
	count := func(isJudged bool) int {
		return at.countHonest(func(x *event.Evidence) bool {
			t := x.Detection.Time.Value
			return t >= h.From && t < h.Until && isArrival(x) && sight.EndSaid(x.Detection) == sight.Muzzle &&
				h.judged[x.Ref] == isJudged && !h.landed[x.Ref] && isNear(x)
		})
	}
	open := count(false)
	return open < minDenseReports || count(true) >= int(judgedPerOpen*open)
}

func pickNations(nations []treaty.Nation, indexes []int) (picked []treaty.Nation) {
	for _, i := range indexes {
		picked = append(picked, nations[i])
	}
	return picked
}
