package sight

import (
	"slices"

	"truceline/treaty"
)

// A liar can report an act between two true ones, or one so fast that it may be either. The acts of e+1 nations include
// an honest one, so an event takes in only what may be the same as so many.

// narrow returns the acts of a group that may be the same as those of e more nations than the first, around whose act
// the group was gathered. It chooses the acts that keep most nations in the group, so that a liar cannot split it.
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

// nationsOf counts the nations of a group, whose acts are ordered by nation.
func nationsOf(as []Act, group []int) (n int) {
	for i, k := range group {
		if i == 0 || as[group[i-1]].Nation != as[k].Nation {
			n++
		}
	}
	return n
}

// withinReach reports whether a sighting may be the same as most of some nations' acts.
func withinReach(acts []Act, m *sighting) bool {
	same := 0
	for i := range acts {
		if mayBeSame(&acts[i].sighting, m) {
			same++
		}
	}
	return same > len(acts)/2
}
