package events

import (
	"cmp"
	"slices"

	"truceline/publish/standing"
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

// A Correction says that the nations no longer hold a party responsible for some acts of an occurrence.
type Correction struct {
	Party  treaty.Party    `json:"party"`
	Size   Size            `json:"size"`
	Change standing.Change `json:"change"`
	// Verdict is the last of the breaches to fall, By the verdict that took its place, and At the time of that.
	Verdict treaty.Hash `json:"verdict"`
	By      treaty.Hash `json:"changed_by"`
	At      treaty.Time `json:"changed_at"`
	// Rest counts the occurrence's acts of which the party is still accused, and RestLead is the main verdict of one of
	// their events. Only Join sets them.
	Rest     Size        `json:"still_accused_of,omitzero"`
	RestLead treaty.Hash `json:"still_accused_in,omitzero"`
}

// fallenBreaches returns the last breach of each party that the act's verdicts have accused, and no longer do.
func (m *Member) fallenBreaches() (fallen []standing.Result) {
	if len(m.earlier) == 0 {
		return nil
	}
	var set standing.Set
	set.Add(m.ID, m.Verdict)
	seen := []treaty.Party{"", m.Verdict.Party}
	for _, e := range slices.Backward(m.earlier) {
		if set.Add(e.ID, e.Verdict); !slices.Contains(seen, e.Verdict.Party) {
			seen, fallen = append(seen, e.Verdict.Party), append(fallen, set.Of(e.ID))
		}
	}
	return fallen
}

// shareCorrections gives each event the corrections of its occurrence, and names the other parts. g groups the events'
// verdicts as they were originally judged.
func (g *groups) shareCorrections(list []Event) {
	whole := forest{g.members, slices.Clone(g.occurrences.parent)}
	rootOf := func(id treaty.Hash) int { return whole.leadOf(g.at[id]) }
	for i := range list {
		for _, m := range list[i].Members {
			whole.parent[rootOf(m.ID)] = rootOf(list[i].Lead)
		}
	}
	parts, fallen := map[int][]*Event{}, map[int][]standing.Result{}
	for i := range slices.Backward(list) {
		root := rootOf(list[i].Lead)
		parts[root] = append(parts[root], &list[i])
		for _, m := range list[i].Members {
			if results := m.fallenBreaches(); results != nil {
				fallen[root] = append(fallen[root], results...)
			}
		}
	}
	for root, results := range fallen { // occurrences share no event, so their order does not matter
		correct(parts[root], results)
	}
}

// correct adds an occurrence's fallen breaches to its events.
func correct(parts []*Event, fallen []standing.Result) {
	corrections, breaches := CorrectionsOf(fallen...), make([]*treaty.Verdict, len(fallen))
	for i, r := range fallen {
		breaches[i] = r.Verdict
	}
	for _, e := range parts {
		e.Corrections, e.Background.Fallen = corrections, breaches
		for i := range corrections {
			if c := &corrections[i]; c.Party == e.Party {
				c.Rest, c.RestLead = c.Rest.Plus(e.Size), cmp.Or(c.RestLead, e.Lead)
			}
		}
		for _, other := range parts {
			if other != e {
				e.OtherParts = append(e.OtherParts, other.Lead)
			}
		}
	}
}

// CorrectionsOf summarizes the breaches that have fallen by party and kind of change, oldest first. It ignores all
// other findings. Every reader learns of corrections through this function.
func CorrectionsOf(findings ...standing.Result) (list []Correction) {
	fallen := slices.DeleteFunc(slices.Clone(findings), func(r standing.Result) bool {
		return r.Verdict.Outcome != treaty.Breach || r.Change.Stands() || r.Later.Verdict == nil
	})
	slices.SortFunc(fallen, func(a, b standing.Result) int {
		return cmp.Or(cmp.Compare(a.Later.Verdict.LedgerTime, b.Later.Verdict.LedgerTime), treaty.CompareHash(a.ID, b.ID))
	})
	var acts [][]*Member
	counted := map[Correction]bool{}
	for _, r := range fallen {
		// A breach and the verdict that confirms it concern one act, and fall by the same verdict.
		act := Correction{Party: r.Verdict.Party, By: r.Later.ID}
		if counted[act] {
			continue
		}
		counted[act] = true
		i := slices.IndexFunc(list, func(c Correction) bool { return c.Party == r.Verdict.Party && c.Change == r.Change })
		if i < 0 {
			i, list, acts = len(list), append(list, Correction{}), append(acts, nil)
		}
		acts[i] = append(acts[i], &Member{Judged: Judged{Verdict: r.Verdict}, Role: roleOf(r.Verdict)})
		list[i] = Correction{
			Party: r.Verdict.Party, Change: r.Change, Verdict: r.ID, By: r.Later.ID, At: r.Later.Verdict.LedgerTime,
		}
	}
	for i := range list {
		list[i].Size = sizeOf(acts[i], acts[i][0])
	}
	return list
}

func verdictsOf(entries []standing.Entry) (list []*treaty.Verdict) {
	for _, e := range entries {
		list = append(list, e.Verdict)
	}
	return list
}
