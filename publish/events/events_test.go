package events

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

// night builds the verdicts of a test. Party A holds the north, and the line runs at kilometre 0.
type night struct{ judged []Judged }

func idOf(name string) (id treaty.Hash) {
	copy(id[:], name)
	return id
}

// add adds a BREACH by a party, or an INCONCLUSIVE if party is empty.
func (n *night) add(name string, second, northKm int, class treaty.EventClass, party treaty.Party) *treaty.Verdict {
	v := &treaty.Verdict{
		Incident: idOf("incident " + name), Outcome: treaty.Inconclusive, Party: party, Class: class, Ground: "A",
		Time: treaty.Time(1e18).Add(time.Duration(second) * time.Second), LedgerTime: treaty.Time(len(n.judged)),
		Position:  treaty.Position{LatE7: 48e7 + int64(northKm)*90_000, LonE7: 38e7},
		Attesters: []treaty.Nation{"AUT", "BEL", "CZE"}, Missing: []treaty.Nation{"DNK"},
	}
	if northKm < 0 {
		v.Ground = "B"
	}
	if party != "" {
		v.Outcome = treaty.Breach
	}
	n.judged = append(n.judged, Judged{ID: idOf(name), Verdict: v})
	return v
}

func (n *night) gun(name string, second, northKm int, party treaty.Party) *treaty.Verdict {
	return n.add(name, second, northKm, treaty.ClassArtillery, party)
}

func (n *night) impact(name string, second, northKm int) {
	n.add(name, second, northKm, treaty.ClassImpact, "")
}

func (n *night) crossing(name string, second int, from, towards treaty.Party) {
	n.add(name, second, 0, treaty.ClassUAV, "").Flight = &treaty.Flight{
		Act: treaty.ActPassage, Kind: treaty.FlightDrone, CameFrom: from, Towards: towards,
	}
}

func (n *night) strike(name string, second int, cites string) {
	v := n.add(name, second, -2, treaty.ClassDroneStrike, "A")
	v.Basis, v.Flight = treaty.BasisPresumed, &treaty.Flight{
		Act: treaty.ActStrike, Kind: treaty.FlightDrone, CameFrom: "A", Towards: "B", Passage: idOf(cites),
	}
}

// hurt reports harm for the last verdict.
func (n *night) hurt(people uint32) {
	numbers := treaty.HarmNumbers{Hurt: &people}
	n.judged[len(n.judged)-1].Harm = &treaty.HarmCount{Confirmed: numbers, Most: numbers}
}

// describe writes events oldest first, as "ID status party basis: members". A question mark means likely.
func describe(list []Event) string {
	name := func(id treaty.Hash) string { return strings.TrimRight(string(id[:]), "\x00") }
	mark := map[bool]string{true: "?"}
	var lines []string
	for _, e := range slices.Backward(list) {
		line := name(e.ID) + " " + string(e.Status)
		if e.Party != "" {
			line += fmt.Sprintf(" %s %s", e.Party, e.Basis)
		}
		line += ":"
		for _, m := range e.Members {
			line += " " + name(m.ID) + mark[m.Likely]
		}
		if e.Harm != nil {
			line += fmt.Sprintf(" hurt=%d%s", e.Harm.Confirmed.Hurt, mark[e.Harm.Likely])
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "; ")
}

var histories = []struct {
	name, want string
	play       func(*night)
}{
	{"a barrage whose victims were filed twice", "g1 breach A measured: g1 i1? g2? i2? hurt=5?", func(n *night) {
		n.gun("g1", 0, 6, "A")
		n.hurt(4)
		n.impact("i1", 30, -2)
		n.hurt(2)
		n.add("g2", 47, 6, treaty.ClassMortar, "")
		n.impact("i2", 77, -2)
		n.hurt(3)
	}},
	{"two guns fit an impact", "g breach A measured: g; h undecided: h; i impact: i", func(n *night) {
		n.gun("g", 0, 6, "A")
		n.gun("h", 1, 8, "")
		n.impact("i", 30, -2)
	}},
	{"the victim's gun fits an impact", "g breach B measured: g; i impact: i", func(n *night) {
		n.gun("g", 0, -10, "B")
		n.impact("i", 30, -2)
	}},
	{"a withdrawn gun", "g withdrawn: w; i impact: i", func(n *night) {
		n.gun("g", 0, 6, "A")
		n.impact("i", 30, -2)
		w := n.gun("w", 0, 6, "")
		w.Amends, w.Withdrawn = idOf("g"), true
	}},
	{"an inquiry blames B for a round", "g1 breach B inquiry: q; g2 breach A measured: g2 g3", func(n *night) {
		for i := range 3 {
			n.gun(fmt.Sprint("g", i+1), 20*i, 6, "A")
		}
		q := n.gun("q", 0, 6, "B")
		q.Amends, q.Basis = idOf("g1"), treaty.BasisInquiry
	}},
	{"an inquiry into the crater of a known gun", "g breach A measured: g q?", func(n *night) {
		n.gun("g", 0, 6, "A")
		n.impact("i", 30, -2)
		q := n.gun("q", 30, -2, "A")
		q.Amends, q.Basis = idOf("i"), treaty.BasisInquiry
	}},
	{"a permitted round", "g breach A measured: g; p no_breach: p", func(n *night) {
		n.gun("g", 0, 6, "A")
		n.gun("p", 20, 6, "").Outcome = treaty.NoBreach
	}},
	{"a homecoming", "c breach A presumed: c s hurt=1; out crossing: out; home crossing: home", func(n *night) {
		n.crossing("c", 0, "A", "B")
		n.crossing("out", 5, "A", "B")
		n.strike("s", 90, "c")
		n.hurt(1)
		n.crossing("home", 600, "B", "A")
	}},
	{"a strike that cites no crossing", "s breach A presumed: c? s; d crossing: d", func(n *night) {
		n.strike("s", 90, "")
		n.crossing("c", 0, "A", "B")
		n.crossing("d", 1, "", "B")
	}},
	{"an invented shot", "g breach A measured: g; x unconfirmed: x", func(n *night) {
		n.gun("g", 0, 6, "A")
		n.gun("x", 20, 6, "").Reasons = []treaty.Reason{treaty.ReasonNotConfirmed}
	}},
	{"an amendment that fails", "g breach A measured: g", func(n *night) {
		first := n.gun("g", 0, 6, "A")
		n.gun("y", 0, 9, "").Case = first.Incident
	}},
	{"two accords judge one act", "s breach A presumed: s", func(n *night) {
		n.strike("s", 0, "")
		n.strike("t", 0, "")
		n.judged[1].Accord = idOf("earlier")
	}},
}

// Would catch a wrong join, a likely link that reads as proven, and a total that counts an event twice or not at all.
func TestHistories(t *testing.T) {
	t.Parallel()
	var all []Event
	for _, h := range histories {
		var n night
		h.play(&n)
		list := Join(n.judged)
		if got := describe(list); got != h.want {
			t.Errorf("%s:\n got %s\nwant %s", h.name, got, h.want)
		}
		all = append(all, list...)
	}
	want := Totals{
		Parties: [2]PartyTotals{
			{Party: "A", Measured: 7, Presumed: 3, Crossings: 1}, {Party: "B", Measured: 1, Inquiry: 1, Crossings: 1},
		},
		OtherCrossings: 1, NoBreach: 1, Undecided: 1, Impacts: 3, Unconfirmed: 1,
		Harm: Harm{Confirmed: Toll{Hurt: 6}, Reported: Toll{Hurt: 6}},
	}
	if got := Count(&treaty.Accord{Parties: []treaty.PartyInfo{{Code: "A"}, {Code: "B"}}}, all); got != want {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
}

// Would catch a verdict that is lost or doubled, a breach under another party's name, and a dependence on the order.
func TestRandomNights(t *testing.T) {
	t.Parallel()
	for seed := range uint64(100) {
		rng, n := rand.New(rand.NewPCG(seed, 0)), new(night)
		for i := range 40 {
			name, second, km := fmt.Sprint(i), rng.IntN(900), 4*rng.IntN(4)-6
			party := []treaty.Party{"A", "B", ""}[rng.IntN(3)]
			switch kind := rng.IntN(6); {
			case kind == 0:
				n.impact(name, second, km)
			case kind == 1:
				n.crossing(name, second, "A", "B")
			case kind == 2:
				n.strike(name, second, fmt.Sprint(rng.IntN(40)))
			case kind == 3 && i > 0:
				v := n.gun(name, second, km, party)
				v.Amends, v.Basis, v.Withdrawn = n.judged[i-1].ID, treaty.BasisInquiry, party == ""
			default:
				n.gun(name, second, km, party)
			}
		}
		list := Join(n.judged)
		for _, j := range n.judged {
			holders := slices.DeleteFunc(slices.Clone(list), func(e Event) bool { return e.Member(j.ID) == nil })
			if len(holders) != 1 {
				t.Fatalf("seed %d: a verdict is in %d events", seed, len(holders))
			}
			e, m := holders[0], holders[0].Member(j.ID)
			excused := m.Verdict.Party == "" && (m.Likely || m.Role == RoleCrossing)
			if m.Verdict.Party != e.Party && !excused {
				t.Fatalf("seed %d: an event accuses beyond its verdicts: %s", seed, describe(holders))
			}
		}
		rng.Shuffle(len(n.judged), reflect.Swapper(n.judged))
		if !reflect.DeepEqual(list, Join(append(n.judged, n.judged[0]))) {
			t.Fatalf("seed %d: the order of the verdicts matters", seed)
		}
	}
}
