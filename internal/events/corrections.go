package events

import (
	"cmp"
	"slices"

	"truceline/internal/standing"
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
}

// fallenBreaches returns the last breach of each party that the act's verdicts have accused, and no longer do.
func (m *Member) fallenBreaches() (fallen []standing.Result) {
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

// shareCorrections gives each verdict the fallen breaches of its occurrence.
func (g *groups) shareCorrections() {
	fallen := map[int][]standing.Result{}
	for i, m := range g.members {
		if len(m.earlier) > 0 {
			occurrence := g.occurrences.leadOf(i)
			fallen[occurrence] = append(fallen[occurrence], m.fallenBreaches()...)
		}
	}
	for i, m := range g.members {
		m.fallen = fallen[g.occurrences.leadOf(i)]
	}
}

// CorrectionOf returns the correction of a single verdict, or nil unless it is a breach that has fallen.
func CorrectionOf(r standing.Result) *Correction {
	if r.Verdict.Outcome != treaty.Breach || r.Change.Stands() {
		return nil
	}
	return &correctionsOf([]standing.Result{r})[0]
}

// correctionsOf summarizes fallen breaches by party and kind of change, oldest first.
func correctionsOf(fallen []standing.Result) (list []Correction) {
	fallen = slices.SortedFunc(slices.Values(fallen), func(a, b standing.Result) int {
		return cmp.Or(cmp.Compare(a.Later.Verdict.LedgerTime, b.Later.Verdict.LedgerTime), treaty.CompareHash(a.ID, b.ID))
	})
	var acts [][]*Member
	for _, r := range fallen {
		i := slices.IndexFunc(list, func(c Correction) bool { return c.Party == r.Verdict.Party && c.Change == r.Change })
		if i < 0 {
			i, list, acts = len(list), append(list, Correction{}), append(acts, nil)
		}
		acts[i] = append(acts[i], &Member{Judged: Judged{Verdict: r.Verdict}, Role: roleOf(r.Verdict)})
		list[i] = Correction{r.Verdict.Party, Size{}, r.Change, r.ID, r.Later.ID, r.Later.Verdict.LedgerTime}
	}
	for i := range list {
		list[i].Size = sizeOf(acts[i], acts[i][0])
	}
	return list
}

// Formerly yields the superseded verdicts by which readers may know the event, each with the status that it gave: the
// predecessors of its main verdict, and the fallen breaches of its occurrence.
func (e *Event) Formerly(yield func(*treaty.Verdict, Status) bool) {
	for _, v := range e.Background.Former {
		if !yield(v, (&Member{Judged: Judged{Verdict: v}, Role: roleOf(v)}).status()) {
			return
		}
	}
}

func (m *Member) former() (list []*treaty.Verdict) {
	for _, e := range m.earlier {
		list = append(list, e.Verdict)
	}
	for _, r := range m.fallen {
		list = append(list, r.Verdict)
	}
	return list
}
