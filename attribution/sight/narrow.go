package sight

import (
	"slices"

	"truceline/treaty"
)

// A liar could merge two real acts into one event, by reporting an object that lies between them, or that moves so fast
// that it matches both. Any e+1 nations include an honest one, so an event accepts only acts that match the acts of e+1
// nations.

// narrow removes from a group of acts those that only a liar's report may have linked to it. `group` holds indices into
// the slice `as`, and was formed around an act of the nation `first`.
//
// narrow picks one act from each of e further nations, so that at least one of the e+1 nations is honest. It keeps only
// the acts that match every picked act. Each time, it picks the act that keeps the most nations in the group, so that a
// liar cannot split the group.
func narrow(as []Act, group []int, first treaty.Nation, e int) []int {
	asked := []treaty.Nation{first}
	for range e {
		var best []int
		var by treaty.Nation
		for _, k := range group {
			if len(best) == len(group) || slices.Contains(asked, as[k].Nation) {
				continue
			}
			same := slices.DeleteFunc(slices.Clone(group), func(o int) bool {
				return !mayBeSame(&as[k].sighting, &as[o].sighting)
			})
			more := nationsOf(as, same) - nationsOf(as, best)
			if more > 0 || more == 0 && len(same) > len(best) {
				best, by = same, as[k].Nation
			}
		}
		if best == nil {
			break
		}
		group, asked = best, append(asked, by)
	}
	return group
}

// nationsOf returns the number of nations among the acts that `group` indexes. Those acts must be ordered by nation.
func nationsOf(as []Act, group []int) (n int) {
	for i, k := range group {
		if i == 0 || as[group[i-1]].Nation != as[k].Nation {
			n++
		}
	}
	return n
}

// withinReach reports whether the sighting m may show the same object as more than half of the acts.
func withinReach(acts []Act, m *sighting) bool {
	same := 0
	for i := range acts {
		if mayBeSame(&acts[i].sighting, m) {
			same++
		}
	}
	return same > len(acts)/2
}
