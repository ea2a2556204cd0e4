package events

import (
	"cmp"
	"slices"

	"truceline/attribution/barrage"
	"truceline/internal/wgs84"
	"truceline/treaty"
)

// An occurrence is what physically happened, whatever the verdicts on it find: a barrage with its impacts, or a flight.
// Usually it is one event. It is several if some rounds were permitted, withdrawn, unconfirmed or decided by an
// inquiry. Nations may report the same victims under any of its verdicts, so an occurrence has one toll.

// linkUnconfirmed adds each unconfirmed verdict with harm reports to the occurrence of the nearest round at its place.
// Such verdicts are not read into barrages, because a single nation can cause them.
func (g *groups) linkUnconfirmed() {
	const samePlaceM = 500
	for i, m := range g.members {
		if m.Reports == nil || m.sensed == nil || m.isConfirmed() || m.sensed.Flight != nil {
			continue
		}
		nearest, least := i, barrage.Pause
		for j, o := range g.members {
			if !o.isConfirmed() || o.Role != m.Role {
				continue
			}
			gap := o.sensed.Time.Sub(m.sensed.Time).Abs()
			if gap < least && wgs84.Apart(o.sensed.Position, m.sensed.Position) <= samePlaceM {
				nearest, least = j, gap
			}
		}
		g.occurrences.merge(nearest, i)
	}
}

// poolHarm sets the harm of the events of one occurrence, given with its verdicts that have harm reports. The whole
// toll goes to one event, and the others get none.
func poolHarm(list []*Event, reported []*Member) {
	home := slices.MaxFunc(list, func(a, b *Event) int {
		// A tie goes to the event that accuses least.
		return cmp.Or(cmp.Compare(a.claimToToll(), b.claimToToll()), byWeight(a.Member(a.Lead), b.Member(b.Lead)))
	})
	for _, e := range list {
		e.Harm = nil
	}
	home.reported = reported
	count := home.HarmCount()
	if count == nil {
		return
	}
	likely := slices.ContainsFunc(reported, func(m *Member) bool {
		return m.Harm != nil && (m.Likely || home.Member(m.ID) == nil)
	})
	home.Harm = &Harm{tollOf(count.Confirmed), tollOf(count.Most), likely}
}

// claimToToll returns the number of nations that reported harm under the event's verdicts. It returns -1 for a
// withdrawn event, because totals omit those.
func (e *Event) claimToToll() int {
	if e.Status == Withdrawn {
		return -1
	}
	nations := map[treaty.Nation]bool{}
	for i := range e.Members {
		if r := e.Members[i].Reports; r != nil {
			for _, s := range r.Said {
				nations[s.Nation] = true
			}
		}
	}
	return len(nations)
}
