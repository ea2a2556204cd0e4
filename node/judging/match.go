package judging

import (
	"truceline/attribution"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// memberships are the events that each detection is a member of: there may be thousands of incidents to match after
// each search.
type memberships map[treaty.Ref][]int

func membersOf(events []attribution.Event) memberships {
	m := memberships{}
	for i := range events {
		for _, r := range events[i].Members {
			m[r] = append(m[r], i)
		}
	}
	return m
}

// match finds the one event of our own that an incident is about: the one that more than half of its citations belong
// to, which is also when the tally takes a second incident for the same (SAME_EVENT); or, where it cites what we do not
// have, one that it names more than half of, and no other nearly as much of. What it names only a part of is not its
// subject: or an incident of scraps of several events would keep them all from being proposed.
func (m memberships) match(events []attribution.Event, cites treaty.Cites) int {
	count := make([]int, len(events))
	for r := range cites.All() {
		for _, i := range m[r] {
			count[i]++
		}
	}
	best, most, second := -1, 0, 0
	for i, shared := range count {
		switch {
		case shared > most:
			best, most, second = i, shared, most
		case shared > second:
			second = shared
		}
	}
	if best < 0 || most < sameshot.Majority(cites.Len()) &&
		(most < sameshot.Majority(len(events[best].Members)) || second >= sameshot.Majority(most)) {
		return -1
	}
	return best
}

// sharedCites is how many of an event's arrivals are cited.
func sharedCites(cites treaty.Cites, e *attribution.Event) (n int) {
	members := make(map[treaty.Ref]bool, len(e.Members))
	for _, r := range e.Members {
		members[r] = true
	}
	for r := range cites.All() {
		if members[r] {
			n++
		}
	}
	return n
}
