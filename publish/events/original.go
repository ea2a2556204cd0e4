package events

import (
	"slices"

	"truceline/internal/wgs84"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Join groups corrected verdicts a second time, as they were before their accusations changed. That grouping says which
// events belong together, and where, when and how many people were harmed.

// originalIn returns the index of the verdict that best says what happened, in a chain of verdicts on one act. A later
// verdict that only changes the accusation does not.
func originalIn(chain []standing.Entry) (original int) {
	const samePlaceM = 300
	for i, e := range chain {
		switch old, v := chain[original].Verdict, e.Verdict; {
		case v.Withdrawn:
		case v.Basis == treaty.BasisInquiry:
			if isUnconfirmed(old) || old.Basis == treaty.BasisInquiry && old.Outcome != treaty.Breach {
				original = i
			}
		case old.Outcome != treaty.Breach || roleOf(old) != roleOf(v) ||
			wgs84.Apart(old.Position, v.Position) > samePlaceM:
			original = i
		}
	}
	return original
}

// originalsOf returns copies of the members as they were originally judged, but with their present ids and reports of
// harm. It returns nil if that can change neither a correction nor a toll.
func originalsOf(members []*Member) []*Member {
	has := func(test func(*Member) bool) bool { return slices.ContainsFunc(members, test) }
	mayMoveHarm := has(func(m *Member) bool { return m.original != nil }) &&
		has(func(m *Member) bool { return m.Reports != nil })
	if !mayMoveHarm && !has(func(m *Member) bool { return m.fallenBreaches() != nil }) {
		return nil
	}
	originals := make([]*Member, len(members))
	for i, m := range members {
		originals[i] = new(*m)
		// A breach that was found again stays corrected, or its victims would count under two breaches.
		isFoundAgain := func(o *Member) bool { return findsAgain(o, m) }
		if o, was := originals[i], m.original; was != nil && !(isOnArea(m.first.Verdict) && has(isFoundAgain)) {
			o.Verdict, o.sensed, o.Role, o.doubtedShot = was.Verdict, was.sensed, was.Role, was.doubtedShot
		}
	}
	slices.SortFunc(originals, func(a, b *Member) int { return byAct(a.Judged, b.Judged) })
	return originals
}

// adoptOccurrences also links the acts that belong to one occurrence now. A verdict that the sensors have since amended
// may have parted a round from its barrage, whose victims would then count twice.
func (g *groups) adoptOccurrences(now *groups) {
	rootOf := func(m *Member) int { return g.occurrences.leadOf(g.at[m.ID]) }
	for i, m := range now.members {
		g.occurrences.parent[rootOf(m)] = rootOf(now.members[now.occurrences.leadOf(i)])
	}
}

// keepTolls replaces the tolls of the events by those of the original events.
func keepTolls(list, originals []Event) {
	eventOf := map[treaty.Hash]*Event{}
	for i := range list {
		e := &list[i]
		if e.reported != nil {
			e.setHarm(nil)
			e.HarmAt, e.Background.HarmAtOrigin = nil, false
		}
		for _, m := range e.Members {
			eventOf[m.ID] = e
		}
	}
	for i := range originals {
		was := &originals[i]
		if was.reported == nil {
			continue
		}
		heirs := heirsOf(was, eventOf)
		shares := make([]*Event, len(heirs)) // copies, because an heir may have another original's toll already
		for k, e := range heirs {
			shares[k] = new(*e)
		}
		poolHarm(shares, was.reported)
		for k, e := range heirs {
			if shares[k].reported != nil {
				e.setHarm(slices.Concat(e.reported, shares[k].reported))
				e.HarmAt, e.Background.HarmAtOrigin = was.HarmAt, was.Background.HarmAtOrigin
			}
		}
	}
}

// heirsOf returns the parts of an original event that can take its toll: those that began on its day. (None did if an
// inquiry has dated the act to another day.) If no such part accuses a party, the toll belongs to the impacts.
func heirsOf(was *Event, eventOf map[treaty.Hash]*Event) []*Event {
	var all, sameDay []*Event
	for _, m := range was.Members {
		if e := eventOf[m.ID]; !slices.Contains(all, e) {
			if all = append(all, e); treaty.DayOf(e.Time) == treaty.DayOf(was.Time) {
				sameDay = append(sameDay, e)
			}
		}
	}
	if sameDay != nil {
		all = sameDay
	}
	accuses := slices.ContainsFunc(all, func(e *Event) bool { return e.Status == Breach })
	if was.Hit != nil && !accuses && slices.Contains(all, eventOf[was.Hit.Verdict]) {
		return []*Event{eventOf[was.Hit.Verdict]}
	}
	return all
}
