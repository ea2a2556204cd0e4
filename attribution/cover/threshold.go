package cover

import (
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// leastMicrophones is the number of microphones that must remain near a place after the nations that may lie or be left
// out are discounted (see `lacking`). In simulations, fire was found at least nine times in ten with that many
// microphones, and much less often with fewer.
const leastMicrophones = 6

// lacking returns the least number of microphones that a place still needs, or 0 if it is covered. `counts` holds the
// number of each nation's microphones near the place.
//
// Up to e nations may lie or be silent, and a finding must still hold when any e further nations are left out. So the
// 2e nations with the most microphones are not counted. At least two nations must remain, as for any breach, and
// together they must have leastMicrophones microphones.
func lacking(counts []uint16, e int) int {
	var room [treaty.MaxNations]uint16
	by := room[:0]
	for _, n := range counts {
		if n > 0 {
			by = append(by, n)
		}
	}
	slices.Sort(by)
	rest := max(0, len(by)-2*e)
	have := 0
	for _, n := range by[:rest] {
		have += int(n)
	}
	return max(leastMicrophones-have, event.Backing-rest, 0)
}
