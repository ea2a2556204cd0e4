package events

import (
	"cmp"
	"math"
	"slices"

	"truceline/treaty"
)

// Toll is a number of people killed and hurt, and of buildings destroyed.
type Toll struct {
	Killed    int `json:"killed"`
	Hurt      int `json:"hurt"`
	Buildings int `json:"buildings"`
}

// Harm is the harm that nations have reported. No verdict depends on it.
type Harm struct {
	// Confirmed is the toll that enough nations report at first hand to include at least one honest nation.
	Confirmed Toll `json:"confirmed"`
	// Reported is the highest figure from any source.
	Reported Toll `json:"reported"`
	// Likely is true if some of the harm was reported for a verdict that only time and place link to the event.
	Likely bool `json:"likely,omitempty"`
}

func tollOf(n treaty.HarmNumbers) Toll {
	value := func(p *uint32) int {
		if p == nil {
			return 0
		}
		return int(*p)
	}
	return Toll{value(n.Killed), value(n.Hurt), value(n.Buildings)}
}

func (t Toll) plus(u Toll) Toll {
	return Toll{t.Killed + u.Killed, t.Hurt + u.Hurt, t.Buildings + u.Buildings}
}

func (t Toll) atLeast(u Toll) Toll {
	return Toll{max(t.Killed, u.Killed), max(t.Hurt, u.Hurt), max(t.Buildings, u.Buildings)}
}

func (h *Harm) add(confirmed, reported Toll) {
	h.Confirmed, h.Reported = h.Confirmed.plus(confirmed), h.Reported.plus(reported)
}

// Reports are the nations' statements on the harm that one act caused. They are never modified.
type Reports struct {
	Net  *treaty.Network   // the network whose ledger holds the statements
	Said []treaty.SaidHarm // oldest first
}

// SetHarm sets Harm and Reports from the nations' statements on the act that the verdict concerns. The statements must
// be ordered oldest first.
func (j *Judged) SetHarm(net *treaty.Network, said []treaty.SaidHarm) {
	j.Harm, j.Reports = net.CountHarm(said), nil
	if len(said) > 0 {
		j.Reports = &Reports{net, said}
	}
}

// followedBy combines the harm reports r with later reports on the same act. Reports from two accords' ledgers are
// concatenated. If both come from the same ledger, only `later` is returned. Either r or `later` may be nil.
func (r *Reports) followedBy(later *Reports) *Reports {
	if r == nil || later == nil || r.Net == later.Net {
		return cmp.Or(later, r)
	}
	return &Reports{stricter(r.Net, later.Net), slices.Concat(r.Said, later.Said)}
}

// stricter returns the network that needs more nations to confirm harm. The first argument may be nil.
func stricter(a, b *treaty.Network) *treaty.Network {
	if a == nil || b.F > a.F {
		return b
	}
	return a
}

// countsHarm reports whether the event's harm belongs in totals. A withdrawal retracts only the accusation, but released
// case pages omit the harm too.
func (e *Event) countsHarm() bool { return !e.released || e.Status != Withdrawn }

// HasReports reports whether a nation has reported harm under one of the event's verdicts. That harm may count in
// another event of the same occurrence.
func (e *Event) HasReports() bool {
	return slices.ContainsFunc(e.Members, func(m Member) bool { return m.Harm != nil })
}

// PlaceHit returns where an event did its harm, and whether that is known. An event with neither origin nor impact,
// such as a strike that an inquiry has found, lies at that place itself.
func (e *Event) PlaceHit() (treaty.Position, bool) {
	switch {
	case e.HarmAt != nil:
		return *e.HarmAt, !e.Background.HarmAtOrigin
	case e.Hit != nil:
		return e.Hit.Position, true
	}
	return e.Position, e.From == nil && !IsAttack(e.LeadVerdict())
}

// PartedHit returns the place of the event's harm, and reports whether a correction has parted the event from the
// impacts there.
func (e *Event) PartedHit() (treaty.Position, bool) {
	at, known := e.PlaceHit()
	return at, known && e.Hit == nil && len(e.OtherParts) > 0 && at != e.Position
}

// countHarm returns the harm of verdicts that have Reports. It first adds up each nation's reports over all
// verdicts, separately for each source of information. Only then does it compare the nations' sums to find the
// confirmed figures. The order matters because it is unknown which round of a barrage caused a death, so different
// nations may report the same victims under different verdicts.
func countHarm(members []*Member) *treaty.HarmCount {
	type witness struct {
		nation treaty.Nation
		source treaty.HarmSource
	}
	var net *treaty.Network
	sums := map[witness][2]treaty.HarmNumbers{}
	for _, m := range members {
		latest := map[witness]treaty.HarmNumbers{}
		for _, s := range m.Reports.Said {
			latest[witness{s.Nation, s.Source}] = s.Numbers
		}
		for w, numbers := range latest {
			ends := sums[w]
			if m.repeatsHarm { // an area has no shots, so their sum is free
				ends[0] = combine(ends[0], numbers, func(x, y int64) int64 { return max(x, y) })
			} else {
				ends[m.end()] = combine(ends[m.end()], numbers, func(a, b int64) int64 { return a + b })
			}
			sums[w] = ends
		}
		net = stricter(net, m.Reports.Net)
	}
	if net == nil {
		return nil
	}
	var said []treaty.SaidHarm // the order of different nations and sources does not matter to CountHarm
	for w, ends := range sums {
		larger := combine(ends[0], ends[1], func(a, b int64) int64 { return max(a, b) })
		said = append(said, treaty.SaidHarm{Nation: w.nation, Harm: treaty.Harm{Numbers: larger, Source: w.source}})
	}
	return net.CountHarm(said)
}

// combine applies the given operation to each kind of harm that both a and b state. A figure that only one of them
// states is kept as it is.
func combine(a, b treaty.HarmNumbers, operation func(a, b int64) int64) treaty.HarmNumbers {
	one := func(x, y *uint32) *uint32 {
		if x == nil || y == nil {
			return cmp.Or(x, y)
		}
		return new(uint32(min(operation(int64(*x), int64(*y)), math.MaxInt32)))
	}
	return treaty.HarmNumbers{
		Killed: one(a.Killed, b.Killed), Hurt: one(a.Hurt, b.Hurt), Buildings: one(a.Buildings, b.Buildings),
	}
}

// end returns 0 if the verdict concerns the start of its event (fire or a crossing), and 1 otherwise, as for an impact.
// Callers add up the harm separately for these two groups and use the larger sum, because a nation may report the same
// victims both under a shot and under its impact.
func (m *Member) end() int {
	if m.isShot() || m.Role == RoleCrossing {
		return 0
	}
	return 1
}

// harmByVerdict adds up the harm that was confirmed for each verdict separately, as version 1.1 did.
func harmByVerdict(members []*Member) *Harm {
	var ends [2]Harm
	reported, likely := false, false
	for _, m := range members {
		if m.Harm != nil {
			ends[m.end()].add(tollOf(m.Harm.Confirmed), tollOf(m.Harm.Most))
			reported, likely = true, likely || m.Likely
		}
	}
	if !reported {
		return nil
	}
	return &Harm{ends[0].Confirmed.atLeast(ends[1].Confirmed), ends[0].Reported.atLeast(ends[1].Reported), likely}
}
