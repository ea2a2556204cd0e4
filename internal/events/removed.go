package events

import (
	"iter"
	"slices"

	"truceline/attribution/barrage"
	"truceline/treaty"
)

// isRemovedRound reports whether m is a round whose verdict was withdrawn, or that an inquiry has cleared.
func (m *Member) isRemovedRound() bool {
	return m.sensed != nil && roleOf(m.sensed) == RoleFire && !m.joinable() && m.status() != Unconfirmed
}

// readWithRemovedRounds is like readFire, but includes the removed rounds. It yields nothing if there are none.
func readWithRemovedRounds(members []*Member) iter.Seq[*barrage.Reading] {
	if !slices.ContainsFunc(members, (*Member).isRemovedRound) {
		members = nil
	}
	return readSelected(members, func(m *Member) bool { return m.joinable() || m.isRemovedRound() })
}

// joinDespiteRemovedRounds handles a series of impacts that no longer fits its barrage, because the first or the last
// round was removed. Without this step, the impacts and their gun would form two events, and the same victims could
// count in both. The removed rounds only serve to match the series: they join no event.
func (g *groups) joinDespiteRemovedRounds() {
	hasGun := func(id treaty.Hash) bool { return g.members[g.leadOf(g.at[id])].Role == RoleFire }
	for reading := range readWithRemovedRounds(g.members) {
		lostRound := func(number int) bool {
			return slices.ContainsFunc(g.membersOf(reading.Barrages[number-1].Verdicts), (*Member).isRemovedRound)
		}
		for _, b := range reading.Barrages {
			if isImpacts(&b) && slices.ContainsFunc(b.LandingOf, lostRound) && !slices.ContainsFunc(b.Verdicts, hasGun) {
				g.joinImpacts(reading, &b)
			}
		}
	}
}
