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
func Join(judged []Judged) []Event {
	members := mergeTwins(standingMembers(judged), haveOneOrigin)
	originals := originalsOf(members)
	now := joinWithCorrections(members, currentMethod)
	if originals == nil {
		return now.listWithTolls()
	}
	before := joinWithCorrections(originals, currentMethod)
	before.adoptOccurrences(now)
	list := now.listWithTolls()
	before.shareCorrections(list)
	keepTolls(list, before.listWithTolls())
	return list
}

// listWithTolls is like list, but first links the occurrences that may have the same victims. An event without impacts
// of its own has its toll at those of its occurrence.
func (g *groups) listWithTolls() []Event {
	unlinked := forest{g.members, slices.Clone(g.occurrences.parent)}
	g.linkAreas()
	g.linkBatteries()
	list, hits := g.list(), map[int]*End{}
	for i := range list {
		if e := &list[i]; e.Hit != nil {
			hits[unlinked.leadOf(g.at[e.Lead])] = e.Hit
		}
	}
	for i := range list {
		if e := &list[i]; e.reported != nil {
			at, known := e.PlaceHit()
			if hit := hits[unlinked.leadOf(g.at[e.Lead])]; hit != nil && !known {
				at, known = hit.Position, true
			}
			e.HarmAt, e.Background.HarmAtOrigin = &at, !known
		}
	}
	return list
}

// JoinForFormat6 is like Join, but counts victims once for each inquiry into their area, and for each barrage of a
// dispersed battery, can give a corrected gun the victims of a neighbour, and can divide a weapon's rounds between two
// events, as version 1.3.0 did. Use it only for case pages.
func JoinForFormat6(judged []Judged) []Event {
	return joinWithCorrections(mergeTwins(format6Members(judged), haveOneOrigin), releasedMethod).list()
}

func format6Members(judged []Judged) []*Member {
	members := standingMembers(judged)
	for _, m := range members {
		m.upToFormat6 = true
	}
	return members
}

// method holds the rules for fire in which Join differs from the released case pages.
type method struct {
	match        matcher
	joinsWeapons bool
}

var (
	currentMethod  = method{match: (*groups).sharesOccurrence, joinsWeapons: true}
	releasedMethod = method{match: (*groups).leadsEvent}
)

func joinWithCorrections(members []*Member, m method) *groups {
	g := join(members, m)
	g.joinCorrected()
	return g
}

// JoinForFormat5 is like Join, but returns the events as version 1.2 did, which can count the victims of a round twice
// after an inquiry, and omits those of a withdrawn event. Use it only to reproduce exported case pages.
func JoinForFormat5(judged []Judged) []Event {
	return join(releasedMembers(judged), releasedMethod).list()
}

func releasedMembers(judged []Judged) []*Member {
	members := format6Members(judged)
	for _, m := range members {
		m.doubtedShot, m.released = false, true
	}
	return members
}

func join(members []*Member, m method) *groups {
	g := newGroups(members)
	g.joinFlights()
	// Withdrawn and cleared rounds join no event, but without them the impacts might no longer fit their barrage.
	for reading := range readFire(g.members, (*Member).isConfirmed) {
		if m.joinsWeapons {
			g.joinWeapons(reading)
		}
		for _, impacts := range g.joinGuns(reading) {
			impacts.Verdicts = g.joinRuns(reading, impacts, m.match)
			g.joinRounds(impacts)
			g.joinImpacts(reading, impacts)
		}
	}
	g.linkUnconfirmed()
	return g
}

// JoinAsReleased is like Join, but returns the events and the harm that version 1.1 computed, which can count a victim
// twice. Use it only to reproduce the exported case pages of released versions.
func JoinAsReleased(judged []Judged) []Event {
	judged = slices.Clone(judged)
	for i := range judged {
		judged[i].Reports = nil
	}
	g := newGroups(releasedMembers(judged))
	g.joinFlights()
	for reading := range readFire(g.members, (*Member).joinable) {
		for _, impacts := range g.joinGuns(reading) {
			g.joinRounds(impacts)
			g.joinImpacts(reading, impacts)
		}
	}
	return g.list()
}

// groups partitions verdicts in two ways: into events, and into the occurrences over which harm is counted.
type groups struct {
	members             []*Member
	at                  map[treaty.Hash]int
	events, occurrences forest
}

func newGroups(members []*Member) *groups {
	return &groups{members, indexByVerdict(members), newForest(members), newForest(members)}
}

// merge joins the events of two verdicts, unless they accuse different parties. It reports whether it joined them.
func (g *groups) merge(i, j int) bool {
	merged := g.events.merge(i, j)
	if merged {
		g.occurrences.merge(i, j)
	}
	return merged
}

// list returns the events, newest first.
func (g *groups) list() []Event {
	var leads []int
	members, reported := map[int][]*Member{}, map[int][]*Member{}
	for i, m := range g.members {
		lead := g.events.leadOf(i)
		if members[lead] = append(members[lead], m); len(members[lead]) == 1 {
			leads = append(leads, lead)
		}
		if m.Reports != nil {
			occurrence := g.occurrences.leadOf(lead)
			reported[occurrence] = append(reported[occurrence], m)
		}
	}
	slices.Reverse(leads)
	list, parts := make([]Event, len(leads)), map[int][]*Event{}
	for i, lead := range leads {
		list[i] = newEvent(members[lead])
		if occurrence := g.occurrences.leadOf(lead); reported[occurrence] != nil {
			parts[occurrence] = append(parts[occurrence], &list[i])
		}
	}
	for occurrence, events := range parts { // occurrences share no event, so their order does not matter
		poolHarm(events, reported[occurrence])
	}
	return list
}

// forest is a disjoint-set forest of verdicts. The root of each tree is its main verdict (see byWeight).
type forest struct {
	members []*Member
	parent  []int
}

func newForest(members []*Member) forest {
	f := forest{members, make([]int, len(members))}
	for i := range f.parent {
		f.parent[i] = i
	}
	return f
}

func (f forest) leadOf(i int) int {
	for f.parent[i] != i {
		i = f.parent[i]
	}
	return i
}

// merge joins the trees of two verdicts, unless their main verdicts accuse different parties. It reports whether it
// joined them.
func (f forest) merge(i, j int) bool {
	i, j = f.leadOf(i), f.leadOf(j)
	if contradict(f.members[i], f.members[j]) {
		return false
	}
	if byWeight(f.members[j], f.members[i]) < 0 {
		i, j = j, i
	}
	f.parent[j] = i
	return true
}

// contradict reports whether two verdicts accuse different parties.
func contradict(a, b *Member) bool {
	return a.Verdict.Party != "" && b.Verdict.Party != "" && a.Verdict.Party != b.Verdict.Party
}

// isConfirmed reports whether the nations' sensors found the act, whatever later verdicts made of it.
func (m *Member) isConfirmed() bool { return m.sensed != nil && m.status() != Unconfirmed }

// joinable reports whether m may be in one event with any other verdict. An act whose verdict was withdrawn, or
// that an inquiry has cleared, must not reappear in an event that accuses a party.
func (m *Member) joinable() bool { return m.isConfirmed() && !m.isCorrected() && !m.isGround() }

var (
	basesByWeight = []treaty.Basis{treaty.BasisMeasured, treaty.BasisInquiry, treaty.BasisPresumed}
	rolesByWeight = append([]Role{RoleStrike, RoleFire, RoleCrossing, RoleImpact, RoleOther}, GroundRoles...)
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
		Status: lead.status(), Lead: lead.ID, Party: v.Party, Basis: v.Basis, Class: lead.class(), Position: v.Position,
		Origin: OriginOf(v), Time: members[0].Verdict.Time, Last: members[len(members)-1].Verdict.Time,
		Background: Background{Former: verdictsOf(lead.earlier)}, released: lead.released,
	}
	for _, m := range members {
		m.Likely = !isCertain(m, lead)
		e.Members = append(e.Members, *m)
	}
	e.From, e.Hit = endOf(members, RoleFire, RoleCrossing), endOf(members, RoleImpact, RoleStrike)
	e.Size, e.Harm = sizeOf(members, lead), harmByVerdict(members)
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
