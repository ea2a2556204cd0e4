package events

import (
	"slices"

	"truceline/treaty"
)

// joinCorrected keeps an occurrence together after its verdicts were withdrawn or cleared. Otherwise a cleared barrage
// would be one event for each round, and a flight's victims could count under both its crossing and its strike.
func (g *groups) joinCorrected() {
	g.pairFlights((*Member).isConfirmed, g.occurrences.merge)
	type correction struct {
		occurrence int
		outcome    treaty.Finding
		withdrawn  bool
	}
	first := map[correction]int{}
	for i, m := range g.members {
		if !m.isCorrected() {
			continue
		}
		c := correction{g.occurrences.leadOf(i), m.Verdict.Outcome, m.Verdict.Withdrawn}
		if _, known := first[c]; !known {
			first[c] = i
		}
		g.merge(first[c], i)
	}
}

// isCorrected reports whether the verdict is a withdrawal, or an inquiry's finding that names no party.
func (m *Member) isCorrected() bool {
	return m.Verdict.Withdrawn || m.Verdict.Basis == treaty.BasisInquiry && m.Verdict.Outcome != treaty.Breach
}

// Unsourced reports whether one of the event's breaches has lost its sources.
func (e *Event) Unsourced() bool {
	return slices.ContainsFunc(e.Members, func(m Member) bool { return m.Unsourced })
}
