package sight

import (
	"slices"

	"truceline/treaty"
)

// A liar can merge two real acts by reporting one between them, or one so fast that it gates with both. Any e+1 nations
// include an honest one, so an event accepts only acts that gate with the acts of e+1 nations.

// narrow returns the acts of group that also gate with the acts of e nations other than first, whose act seeded the
// group. It picks the e acts that keep the most nations, so that a liar cannot split the group.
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

// nationsOf returns the number of nations in a group, whose acts must be ordered by nation.
func nationsOf(as []Act, group []int) (n int) {
	for i, k := range group {
		if i == 0 || as[group[i-1]].Nation != as[k].Nation {
			n++
		}
	}
	return n
}

// withinReach reports whether the sighting m gates with more than half of the acts.
func withinReach(acts []Act, m *sighting) bool {
	same := 0
	for i := range acts {
		if mayBeSame(&acts[i].sighting, m) {
			same++
		}
	}
	return same > len(acts)/2
}
