package events

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"truceline/treaty"
)

var (
	twoParties  = &treaty.Accord{Parties: []treaty.PartyInfo{{Code: "A"}, {Code: "B"}}}
	fourNations = &treaty.Network{F: 1}
)

// barrage adds rounds "g0", "g1" … of A, and their impacts "i0", "i1" ….
func (n *night) barrage(rounds int) {
	for i := range rounds {
		n.gun(fmt.Sprint("g", i), 37*i, 6, "A")
		n.impact(fmt.Sprint("i", i), 37*i+30, -2)
	}
}

// report adds a nation's report of the dead under a verdict.
func (n *night) report(name string, nation treaty.Nation, source treaty.HarmSource, killed uint32) {
	for i := range n.judged {
		if j := &n.judged[i]; j.ID == idOf(name) {
			var said []treaty.SaidHarm
			if j.Reports != nil {
				said = j.Reports.Said
			}
			harm := treaty.Harm{Numbers: treaty.HarmNumbers{Killed: &killed}, Source: source}
			j.SetHarm(fourNations, append(said, treaty.SaidHarm{Nation: nation, Harm: harm}))
		}
	}
}

func TestHarmCountsOnce(t *testing.T) {
	t.Parallel()
	type report struct {
		under  string
		nation treaty.Nation
		killed uint32
	}
	for name, c := range map[string]struct {
		reports                       []report
		confirmed, reported, released int
	}{
		"two nations, two impacts": {[]report{{"i0", "AUT", 5}, {"i2", "BEL", 5}}, 5, 5, 0},
		"four nations, two impacts": {
			[]report{{"i0", "AUT", 5}, {"i2", "BEL", 5}, {"i0", "CZE", 5}, {"i2", "DNK", 5}}, 5, 5, 10,
		},
		"one nation tells craters apart": {[]report{{"i0", "AUT", 2}, {"i1", "AUT", 3}, {"g1", "BEL", 5}}, 5, 5, 0},
		"under the gun and its impact":   {[]report{{"g0", "AUT", 2}, {"i0", "AUT", 2}, {"i1", "BEL", 4}}, 2, 4, 0},
		"one nation confirms nothing":    {[]report{{"i0", "AUT", 9}, {"i1", "AUT", 9}}, 0, 18, 0},
		"a correction":                   {[]report{{"i0", "AUT", 9}, {"i0", "AUT", 1}, {"i1", "BEL", 1}}, 1, 1, 0},
	} {
		var n night
		n.barrage(3)
		for _, r := range c.reports {
			n.report(r.under, r.nation, "own-patrol", r.killed)
		}
		h := Count(twoParties, Join(n.judged)).Harm
		if h.Confirmed.Killed != c.confirmed || h.Reported.Killed != c.reported {
			t.Errorf("%s: %+v, want %d confirmed and %d reported", name, h, c.confirmed, c.reported)
		}
		if got := JoinAsReleased(n.judged)[0].Harm.Confirmed.Killed; got != c.released {
			t.Errorf("%s: released pages confirm %d, want %d", name, got, c.released)
		}
	}
}

// Would catch a stray impact that separates a barrage's landings from its gun, so that the dead count twice.
func TestStrayImpactLeavesABarrageWhole(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ rounds, straySecond int }{{5, 420}, {5, -200}, {1, 300}} {
		var n night
		n.barrage(c.rounds)
		n.impact("stray", c.straySecond, -2)
		for nation, under := range map[treaty.Nation]string{"AUT": "g0", "BEL": "g0", "CZE": "i0", "DNK": "i0"} {
			n.report(under, nation, "own-patrol", 2)
		}
		list := Join(n.judged)
		h, text := Count(twoParties, list).Harm, describe(list)
		if len(list) != 2 || !strings.Contains(text, "stray impact: stray") || h.Confirmed.Killed != 2 {
			t.Errorf("%+v: %d dead in %s", c, h.Confirmed.Killed, text)
		}
		if released := describe(JoinAsReleased(n.judged)); strings.Contains(released, "i0?") {
			t.Errorf("%+v: released pages change: %s", c, released)
		}
	}
}

func TestHarmStaysWithABarrageThatLosesARound(t *testing.T) {
	t.Parallel()
	for rounds, wantEvents := range map[int]int{1: 1, 3: 2} {
		var n night
		for i := range rounds {
			n.gun(fmt.Sprint("g", i), 37*i, 6, "A")
		}
		n.report("g0", "AUT", "own-patrol", 4)
		n.report(fmt.Sprint("g", rounds-1), "BEL", "own-patrol", 4)
		cleared := n.gun("q", 0, 6, "")
		cleared.Amends, cleared.Basis = idOf("g0"), treaty.BasisInquiry
		list := Join(n.judged)
		if h := Count(twoParties, list).Harm; len(list) != wantEvents || h.Confirmed.Killed != 4 || h.Reported.Killed != 4 {
			t.Errorf("%d rounds: %+v in %s, want 4 dead", rounds, h, describe(list))
		}
	}
}

// A notice permits the first rounds of a barrage, which are therefore an event of their own. Would catch the reports
// under a withdrawn breach moving to that event, while other reports of the same dead stay with the breach.
func TestHarmDoesNotMoveToPermittedRounds(t *testing.T) {
	t.Parallel()
	var n night
	n.gun("permitted", 0, 6, "").Outcome = treaty.NoBreach
	n.gun("g0", 10, 6, "A")
	n.gun("g1", 40, 6, "A")
	n.report("g0", "AUT", "own-patrol", 2)
	n.report("g1", "BEL", "own-patrol", 2)
	v := n.gun("w", 10, 6, "")
	v.Amends, v.Withdrawn = idOf("g0"), true
	list := Join(n.judged)
	if h := Count(twoParties, list).Harm; h.Confirmed.Killed != 2 || h.Reported.Killed != 2 {
		t.Errorf("%+v in %s, want 2 dead", h, describe(list))
	}
}

// Would catch a withdrawn or cleared round that separates a barrage's landings from its gun, so that the dead count
// twice. Without the first round, the first impact comes before the remaining fire.
func TestImpactsStayWithABarrageThatLosesARound(t *testing.T) {
	t.Parallel()
	for _, lost := range []string{"g0", "g1", "g3"} {
		for _, withdrawn := range []bool{false, true} {
			var n night
			n.barrage(4)
			for nation, under := range map[treaty.Nation]string{"AUT": lost, "BEL": "g2", "CZE": "i0", "DNK": "i3"} {
				n.report(under, nation, "own-patrol", 3)
			}
			v := n.gun("q", 37*int(lost[1]-'0'), 6, "")
			if v.Amends, v.Withdrawn = idOf(lost), withdrawn; !withdrawn {
				v.Basis = treaty.BasisInquiry
			}
			list := Join(n.judged)
			total := Count(twoParties, list)
			if len(list) != 2 || total.Harm.Confirmed.Killed != 3 || total.Harm.Reported.Killed != 3 {
				t.Errorf("without %s: %+v in %s, want 3 dead", lost, total.Harm, describe(list))
			}
			if e := Gravest(list); e.Member(idOf("q")) != nil || e.Size.Rounds != 3 {
				t.Errorf("%s still counts in %s", lost, describe(list))
			}
			day := NewDay(treaty.DayOf(list[0].Time))
			for _, j := range n.judged {
				day.Add(j)
			}
			if got := describe(day.Events()); got != describe(list) {
				t.Errorf("without %s: Day has %s, and Join %s", lost, got, describe(list))
			}
		}
	}
}

// An inquiry that does not confirm a shot's party leaves open who fired. It does not make the impact another occurrence.
func TestHarmOfARoundThatAnInquiryDoubts(t *testing.T) {
	t.Parallel()
	for _, party := range []treaty.Party{"", "B"} {
		var n night
		n.barrage(1)
		for _, nation := range []treaty.Nation{"AUT", "BEL"} {
			n.report("g0", nation, "own-patrol", 3)
			n.report("i0", nation, "own-patrol", 3)
		}
		q := n.gun("q", 0, 6, party)
		q.Amends, q.Basis = idOf("g0"), treaty.BasisInquiry
		if list := Join(n.judged); len(list) != 2 || Count(twoParties, list).Harm.Confirmed.Killed != 3 {
			t.Errorf("%+v in %s, want 3 dead", Count(twoParties, list).Harm, describe(list))
		}
		if released := Count(twoParties, JoinForFormat5(n.judged)).Harm; released.Confirmed.Killed != 6 {
			t.Errorf("released pages change: %+v", released)
		}
	}
}

// While two accords run, one may withdraw a verdict that an inquiry of the other supersedes.
func TestVerdictThatTwoAccordsSuperseded(t *testing.T) {
	t.Parallel()
	var n night
	n.barrage(1)
	n.report("g0", "AUT", "own-patrol", 2)
	n.report("g0", "BEL", "own-patrol", 2)
	w := n.gun("w", 0, 6, "")
	w.Amends, w.Withdrawn = idOf("g0"), true
	q := n.gun("q", 0, 6, n.judged[0].Verdict.Party)
	q.Amends, q.Basis = idOf("g0"), treaty.BasisInquiry
	if list := Join(n.judged); len(list) != 1 || Count(twoParties, list).Harm.Confirmed.Killed != 2 {
		t.Errorf("%+v in %s, want 2 dead in one event", Count(twoParties, list).Harm, describe(list))
	}
}

func TestHarmOfAnActThatTwoAccordsJudged(t *testing.T) {
	t.Parallel()
	var n night
	n.strike("s", 0, "")
	n.strike("t", 0, "")
	n.report("s", "AUT", "own-medics", 2)
	n.report("t", "BEL", "own-medics", 2)
	n.judged[1].Accord, n.judged[1].Reports.Net = idOf("earlier"), &treaty.Network{F: 1}
	if h := Join(n.judged)[0].Harm; h.Confirmed.Killed != 2 {
		t.Errorf("%+v", h)
	}
}

func TestSizes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		want Size
		play func(*night)
	}{
		"impacts add no rounds": {Size{Rounds: 4}, func(n *night) { n.barrage(4) }},
		"an undecided round accuses nobody": {Size{Rounds: 2}, func(n *night) {
			n.barrage(2)
			n.gun("u", 90, 6, "")
		}},
		"a crossing and its strike both break the accord": {Size{Strikes: 1}, func(n *night) {
			n.crossing("c", 0, "A", "B")
			n.judged[0].Verdict.Outcome, n.judged[0].Verdict.Party = treaty.Breach, "A"
			n.strike("s", 90, "c")
		}},
		"an inquiry into a missile": {Size{Strikes: 1}, func(n *night) {
			n.add("q", 0, -100, treaty.ClassMissile, "A").Basis = treaty.BasisInquiry
		}},
		"demolitions": {Size{Blasts: 2}, func(n *night) {
			n.gun("d", 0, 6, "").Reasons = []treaty.Reason{treaty.ReasonAirDefence}
			n.gun("e", 60, 6, "")
		}},
		"a round on contested ground": {Size{Rounds: 1}, func(n *night) {
			n.gun("g", 0, 6, "").Reasons = []treaty.Reason{treaty.ReasonContestedGround}
			if got := JoinForFormat6(n.judged)[0].Size; got != (Size{Blasts: 1}) {
				t.Errorf("a released page changes to %+v", got)
			}
		}},
		"a tracked round": {Size{Rounds: 1}, func(n *night) {
			n.gun("g", 0, 6, "").Modalities = []treaty.Modality{treaty.ModalityWeaponRadar}
		}},
	} {
		var n night
		c.play(&n)
		list := Join(n.judged)
		sums := Measure(twoParties, list)
		if len(list) != 1 || list[0].Size != c.want || sums.Parties[0].Plus(sums.Sizes.Undecided) != c.want {
			t.Errorf("%s: %+v in %s, want %+v", name, sums, describe(list), c.want)
		} else if list[0].IsBlast() != (c.want.Blasts > 0) {
			t.Errorf("%s: IsBlast is %v", name, list[0].IsBlast())
		}
	}
}

func TestGravest(t *testing.T) {
	t.Parallel()
	var n night
	expect := func(name string) {
		t.Helper()
		if e := Gravest(Join(n.judged)); (e == nil) != (name == "") || e != nil && e.Member(idOf(name)) == nil {
			t.Errorf("%+v, want the event of %q", e, name)
		}
	}
	n.impact("blast", 9000, -2)
	expect("")
	n.barrage(3)
	n.gun("single", 5000, -6, "B")
	expect("g0")
	n.report("blast", "AUT", "own-patrol", 1)
	expect("g0")
	n.report("blast", "BEL", "own-patrol", 1)
	expect("blast")
}

// Would catch victims who count in several events of one barrage.
func TestOneTollForEachOccurrence(t *testing.T) {
	t.Parallel()
	amend := func(n *night, name string, party treaty.Party) *treaty.Verdict {
		old := n.judged[slices.IndexFunc(n.judged, func(j Judged) bool { return j.ID == idOf(name) })].Verdict
		v := n.gun("q", 0, 0, party)
		v.Amends, v.Basis, v.Time, v.Position = idOf(name), treaty.BasisInquiry, old.Time, old.Position
		return v
	}
	permit := func(n *night) {
		n.barrage(4)
		n.judged[0].Verdict.Outcome, n.judged[0].Verdict.Party = treaty.NoBreach, ""
	}
	for name, c := range map[string]struct {
		play func(*night)
		// Five nations each report 3 dead, under these verdicts. The toll belongs to the event of `with`.
		under, with string
	}{
		"a permitted round, and the impacts": {permit, "g1 g2 i0 i1 i3", "i0"},
		"a permitted round, and a breach":    {permit, "g0 g0 g1 g2 g3", "g1"},
		"one nation cannot move the toll":    {permit, "g0 g1 g1 g1 g1", "g1"},
		"a tie adds nothing to a breach":     {permit, "g0 g0 g1 g1 i0", "g0"},
		"an inquiry into one crater": {func(n *night) {
			n.impact("i0", 0, -2)
			n.impact("i1", 30, -2)
			amend(n, "i0", "A")
		}, "i0 i0 i0 i1 i1", "q"},
		"an inquiry clears the deadly blast": {func(n *night) {
			n.barrage(3)
			amend(n, "g1", "")
		}, "g1 g1 g1 g0 g0", "q"},
		"the only round is withdrawn": {func(n *night) {
			n.barrage(1)
			v := amend(n, "g0", "")
			v.Basis, v.Withdrawn = treaty.BasisMeasured, true
		}, "g0 g0 g0 g0 i0", "i0"},
		"an unconfirmed round": {func(n *night) {
			n.barrage(3)
			n.gun("u", 50, 6, "").Reasons = []treaty.Reason{treaty.ReasonNotConfirmed}
		}, "u u g0 g1 i2", "g0"},
	} {
		var n night
		c.play(&n)
		for i, under := range strings.Fields(c.under) {
			n.report(under, []treaty.Nation{"AUT", "BEL", "CZE", "DNK", "EST"}[i], "own-patrol", 3)
		}
		list := Join(n.judged)
		if h := Count(twoParties, list).Harm; h.Confirmed.Killed != 3 || h.Reported.Killed != 3 {
			t.Errorf("%s: %+v in %s, want 3 dead", name, h, describe(list))
		}
		for _, e := range list {
			if (e.Harm != nil) != (e.Member(idOf(c.with)) != nil) {
				t.Errorf("%s: %s, want the toll with %s", name, describe(list), c.with)
			}
		}
	}
}

// Would catch the victims of one party that are added to the other party's breach.
func TestTollsOfBothPartiesStayApart(t *testing.T) {
	t.Parallel()
	var n night
	n.barrage(3)
	v := n.gun("q", 37, 6, "B")
	v.Amends, v.Basis = idOf("g1"), treaty.BasisInquiry
	for _, nation := range []treaty.Nation{"AUT", "BEL"} {
		n.report("g0", nation, "own-patrol", 2)
		n.report("g1", nation, "own-patrol", 5)
	}
	dead := map[treaty.Party]int{}
	for _, e := range Join(n.judged) {
		if e.Harm != nil {
			dead[e.Party] += e.Harm.Confirmed.Killed
		}
	}
	if dead["A"] != 2 || dead["B"] != 5 {
		t.Errorf("the dead by party are %v, want 2 for A and 5 for B", dead)
	}
}
