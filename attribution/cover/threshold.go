package cover

import (
	"slices"

	"truceline/attribution/event"
	"truceline/treaty"
)

// leastMicrophones must remain near a place. In made-up nights fire was found there nine times in ten or more, with
// fewer of them much less often.
const leastMicrophones = 6

// lacking is how many microphones a place lacks at least, 0 when it is covered, from how many each nation has near it.
//
// Of these nations e may lie or be silent, and the judge wants a finding to stand without any other e. So the 2e that have
// most microphones are left out. Of the rest, two nations must remain, as any breach needs them, with enough
// microphones together.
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
