package events

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// Join groups verdicts into events, newest first. Every verdict that is still valid belongs to exactly one event.
//
// The verdicts may be in any order, and should include the superseded ones. To get the events of a period, also pass
// the verdicts of the day before and the day after, and keep the events whose Time is in the period.
func Join(judged []Judged) []Event { return join(judged, true) }

// join implements Join. If withRuns is set, it also splits a series of impacts at long pauses, and matches each part to
// its gun (joinRuns), and keeps impacts with a barrage that has lost a round. Version 1.1 lacks those steps.
func join(judged []Judged, withRuns bool) []Event {
	g := newGroups(standingMembers(judged))
	keepHarmWithBarrage(g.members)
	g.joinFlights()
	g.joinFire(withRuns)
	if withRuns {
		g.joinDespiteRemovedRounds()
	}
	all, place := [][]*Member{}, map[int]int{}
	for i, m := range g.members {
		lead := g.leadOf(i)
		if _, known := place[lead]; !known {
			place[lead], all = len(all), append(all, nil)
		}
		all[place[lead]] = append(all[place[lead]], m)
	}
	list := make([]Event, 0, len(all))
	for _, members := range slices.Backward(all) {
		list = append(list, newEvent(members))
	}
	return list
}

// JoinAsReleased is like Join, but returns the events and the harm that version 1.1 computed, which can count a victim
// twice. Use it only to reproduce the exported case pages of released versions.
func JoinAsReleased(judged []Judged) []Event {
	judged = slices.Clone(judged)
	for i := range judged {
		judged[i].Reports = nil
	}
	return join(judged, false)
}

// groups is a disjoint-set forest of verdicts. Each tree is an event, and its root is the event's main verdict
// (Event.Lead).
type groups struct {
	members []*Member
	at      map[treaty.Hash]int
	parent  []int
}

func newGroups(members []*Member) *groups {
	g := &groups{members, indexByVerdict(members), make([]int, len(members))}
	for i := range g.parent {
		g.parent[i] = i
	}
	return g
}

func (g *groups) leadOf(i int) int {
	for g.parent[i] != i {
		i = g.parent[i]
	}
	return i
}

// merge joins the groups of two verdicts, unless the groups' main verdicts accuse different parties. It reports whether
// it joined them.
func (g *groups) merge(i, j int) bool {
	i, j = g.leadOf(i), g.leadOf(j)
	if contradict(g.members[i], g.members[j]) {
		return false
	}
	if byWeight(g.members[j], g.members[i]) < 0 {
		i, j = j, i
	}
	g.parent[j] = i
	return true
}

// contradict reports whether two verdicts accuse different parties.
func contradict(a, b *Member) bool {
	return a.Verdict.Party != "" && b.Verdict.Party != "" && a.Verdict.Party != b.Verdict.Party
}

// joinable reports whether m may be in one event with other verdicts. An act whose verdict was withdrawn, or that an
// inquiry has cleared, must not reappear in an event that accuses a party.
func (m *Member) joinable() bool {
	status := m.status()
	cleared := m.Verdict.Basis == treaty.BasisInquiry && status != Breach
	return m.sensed != nil && status != Withdrawn && status != Unconfirmed && !cleared
}

var (
	basesByWeight = []treaty.Basis{treaty.BasisMeasured, treaty.BasisInquiry, treaty.BasisPresumed}
	rolesByWeight = []Role{RoleStrike, RoleFire, RoleCrossing, RoleImpact, RoleOther}
)

// byWeight orders verdicts so that the first becomes the event's main verdict (Event.Lead). Breaches come first, those
// with the strongest basis leading. Ties are decided by [Role], and then by time.
func byWeight(a, b *Member) int {
	proof := func(m *Member) int {
		if m.Verdict.Outcome != treaty.Breach {
			return len(basesByWeight)
		}
		return slices.Index(basesByWeight, m.Verdict.Basis)
	}
	role := slices.Index(rolesByWeight, a.Role) - slices.Index(rolesByWeight, b.Role)
	return cmp.Or(proof(a)-proof(b), role, byAct(a.Judged, b.Judged))
}

func newEvent(members []*Member) Event {
	lead := slices.MinFunc(members, byWeight)
	v := lead.Verdict
	e := Event{
		ID:     slices.MinFunc(members, func(a, b *Member) int { return byDecision(a.first, b.first) }).first.ID,
		Status: lead.status(), Lead: lead.ID, Party: v.Party, Basis: v.Basis, Class: v.Class, Position: v.Position,
		Origin: OriginOf(v), Time: members[0].Verdict.Time, Last: members[len(members)-1].Verdict.Time,
	}
	for _, m := range members {
		m.Likely = !isCertain(m, lead)
		e.Members = append(e.Members, *m)
	}
	e.From, e.Hit = endOf(members, RoleFire, RoleCrossing), endOf(members, RoleImpact, RoleStrike)
	e.Size, e.Harm = sizeOf(members, lead), harmOf(members)
	return e
}

// isCertain reports whether signed verdicts, and not just time and place, link the verdict m to its event's main
// verdict, `lead`. A strike counts as certainly linked only if it is itself a BREACH. A breach by its crossing is not
// enough, because the nations did not find the strike proven.
func isCertain(m, lead *Member) bool {
	switch {
	case m == lead:
		return true
	case m.Role == RoleCrossing:
		return cites(lead, m)
	case m.Role == RoleStrike:
		return cites(m, lead) && m.Verdict.Outcome == treaty.Breach
	}
	return m.Role == lead.Role && m.Verdict.Outcome == lead.Verdict.Outcome
}

func cites(strike, crossing *Member) bool {
	f := strike.sensed.Flight
	return f != nil && (f.Passage == crossing.ID || slices.Contains(crossing.Replaces, f.Passage))
}

// endOf summarizes the verdicts that have one of the given roles, or returns nil if there are none. For the position it
// prefers a verdict that is certainly part of the event, and then a verdict with reported harm.
func endOf(members []*Member, roles ...Role) *End {
	var best *Member
	n := 0
	for _, m := range members {
		if !slices.Contains(roles, m.Role) {
			continue
		}
		n++
		if best == nil || best.Likely && !m.Likely || best.Likely == m.Likely && best.Harm == nil && m.Harm != nil {
			best = m
		}
	}
	if best == nil {
		return nil
	}
	return &End{best.Verdict.Position, n, best.ID, best.Likely}
}
