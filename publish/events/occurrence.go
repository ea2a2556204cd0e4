package events

import (
	"cmp"
	"slices"

	"truceline/internal/wgs84"
	"truceline/publish/barrage"
	"truceline/publish/standing"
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

// poolHarm sets the harm of the events of one occurrence, given with its verdicts that have harm reports. Each event
// keeps its own toll if those add up to the occurrence's. Otherwise the whole toll goes to one event.
func poolHarm(list []*Event, reported []*Member) {
	if len(list) > 1 && !list[0].released && splitHarm(list, reported) {
		return
	}
	home := slices.MaxFunc(list, func(a, b *Event) int {
		// A tie goes to the event that accuses least.
		return cmp.Or(cmp.Compare(a.claimToToll(), b.claimToToll()), byWeight(a.Member(a.Lead), b.Member(b.Lead)))
	})
	for _, e := range list {
		e.setHarm(nil)
	}
	home.setHarm(reported)
}

// splitHarm gives each event the harm that was reported under its own verdicts. It reports whether that neither repeats
// nor loses a victim.
func splitHarm(list []*Event, reported []*Member) bool {
	var sum Harm
	for _, e := range list {
		e.setHarm(slices.DeleteFunc(slices.Clone(reported), func(m *Member) bool { return e.Member(m.ID) == nil }))
		if e.Harm != nil {
			sum.add(e.Harm.Confirmed, e.Harm.Reported)
		}
	}
	whole := countHarm(reported)
	return whole != nil && sum.Confirmed == tollOf(whole.Confirmed) && sum.Reported == tollOf(whole.Most)
}

// setHarm makes the reports under the given verdicts count in e.
func (e *Event) setHarm(reported []*Member) {
	count := countHarm(reported)
	e.Harm, e.Background.Harm, e.Background.Reported, e.reported = nil, count, standing.Entry{}, nil
	if count == nil {
		return
	}
	e.Background.Reported, e.reported = standing.Entry{ID: reported[0].ID, Verdict: reported[0].Verdict}, reported
	likely := slices.ContainsFunc(reported, func(m *Member) bool {
		own := e.Member(m.ID)
		return m.Harm != nil && (own == nil || own.Likely)
	})
	e.Harm = &Harm{tollOf(count.Confirmed), tollOf(count.Most), likely}
}

// claimToToll returns the number of nations that reported harm under the event's verdicts. It returns -1 for an
// event whose harm the totals omit. An inquiry that found no breach yields to a later one into the same strike, if
// enough nations report harm there too.
func (e *Event) claimToToll() int {
	if !e.countsHarm() {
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
	if lead := e.Member(e.Lead); lead.repeatsHarm && lead.Reports != nil {
		return min(len(nations), lead.Reports.Net.F)
	}
	return len(nations)
}
