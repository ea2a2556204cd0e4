package treaty_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

const whole = treaty.Whole

func gun(class treaty.EventClass, mm uint32) []treaty.Hypothesis {
	return []treaty.Hypothesis{{Class: class, Odds: whole, FromMm: mm, ToMm: mm}}
}

// spotOf is a spot that one party holds, at a distance from the line, in some rings.
func spotOf(party int, km int64, rings ...int) []treaty.Spot {
	s := treaty.Spot{Odds: whole, LineMm: km * 1_000_000}
	s.Holds[party] = whole
	for _, r := range rings {
		s.Rings.Add(r)
	}
	return []treaty.Spot{s}
}

func filed(at treaty.Time, n treaty.Notice, by ...treaty.Nation) (out []treaty.Filing) {
	for _, k := range by {
		out = append(out, treaty.Filing{Nation: k, At: at, Notice: n})
	}
	return out
}

const hour = treaty.Time(3600e9)

// acts returns test conducts for ruledAccord(4), in which f is 1 and the zone "range" has index 2.
func acts() []struct {
	name  string
	did   treaty.Conduct
	facts treaty.LedgerFacts
} {
	t := treatytest.Founded + 100*hour
	exercise := treaty.Notice{Kind: treaty.ExceptExercise, Party: "A", Zone: "range", From: t - hour, Until: t + hour}
	answer := treaty.Notice{Kind: treaty.ExceptReturnFire, Party: "A", From: t - hour, Until: t + hour}
	later := t + 2*hour
	fire := func(ws []treaty.Hypothesis, places []treaty.Spot) treaty.Conduct {
		return treaty.Conduct{Act: treaty.ActFire, Time: t, Weapons: ws, Places: places}
	}
	nothing := treaty.LedgerFacts{Through: later}
	two := func(at treaty.Time, n treaty.Notice) treaty.LedgerFacts {
		return treaty.LedgerFacts{Through: later, Filings: filed(at, n, "AUT", "BEL")}
	}
	howitzer := gun(treaty.ClassArtillery, 152)
	flight := treaty.Conduct{Act: treaty.ActFlight, Time: t, Weapons: gun(treaty.ClassUAV, 0), Places: spotOf(0, 1)}
	byB := flight
	byB.Owner[1] = whole
	crossed := treaty.Conduct{
		Act: treaty.ActCrossing, Time: t, Weapons: gun(treaty.ClassVehicle, 0),
		Places: spotOf(0, 1), Owner: [2]treaty.PPB{0, whole},
	}
	home := crossed
	home.Owner = [2]treaty.PPB{whole, 0}
	before := fire(howitzer, spotOf(0, 10))
	before.Time = treatytest.Founded - 1
	return []struct {
		name  string
		did   treaty.Conduct
		facts treaty.LedgerFacts
	}{
		{"howitzer of A, 10 km", fire(howitzer, spotOf(0, 10)), nothing},
		{"howitzer of A, 30 km: beyond A's band", fire(howitzer, spotOf(0, 30)), nothing},
		{"howitzer of B, 30 km: within B's wider band", fire(howitzer, spotOf(1, 30)), nothing},
		{"howitzer of B, 5 km: before B's band begins", fire(howitzer, spotOf(1, 5)), nothing},
		{
			"gun of unknown calibre: tanks and guns are forbidden, and a light gun is not",
			fire(gun(treaty.ClassArtillery, 0), spotOf(0, 10)), nothing,
		},
		{"gun of 85 mm", fire(gun(treaty.ClassArtillery, 85), spotOf(0, 10)), nothing},
		{
			"mortar of 120 mm, the most that the kind includes", fire(gun(treaty.ClassMortar, 120), spotOf(0, 10)),
			nothing,
		},
		{"before the accord", before, nothing},
		{"training, two filed it two hours before", fire(howitzer, spotOf(0, 10, 2)), two(t-2*hour, exercise)},
		{
			"training, one nation alone filed it, twice", fire(howitzer, spotOf(0, 10, 2)),
			treaty.LedgerFacts{Through: later, Filings: filed(t-2*hour, exercise, "AUT", "AUT")},
		},
		{"training, the second filed it too late", fire(howitzer, spotOf(0, 10, 2)), treaty.LedgerFacts{
			Through: later, Filings: append(filed(t-2*hour, exercise, "AUT"), filed(t-hour/2, exercise, "BEL")...),
		}},
		{"training, outside of the range", fire(howitzer, spotOf(0, 10)), two(t-2*hour, exercise)},
		{"training of A, but B holds the place", fire(howitzer, spotOf(1, 20, 2)), two(t-2*hour, exercise)},
		{"return fire, notified", fire(howitzer, spotOf(0, 10)), two(t+30e9, answer)},
		{"return fire, notified too late", fire(howitzer, spotOf(0, 10)), two(t+61e9, answer)},
		{"return fire, may still be notified", fire(howitzer, spotOf(0, 10)), treaty.LedgerFacts{Through: t + 59e9}},
		{"flight of B's over A's ground", byB, nothing},
		{"flight of nobody knows whose", flight, nothing},
		{
			"flight of the observers", byB,
			two(t-2*hour, treaty.Notice{Kind: treaty.ExceptObserverFly, From: t - hour, Until: t + hour}),
		},
		{"mortar of unknown calibre", fire(gun(treaty.ClassMortar, 0), spotOf(0, 10)), nothing},
		{"vehicle of B's on A's ground", crossed, nothing},
		{"vehicle of A's on A's ground", home, nothing},
	}
}

// Would catch any change in how the clauses apply to an act. A person must review the golden file's difference.
func TestExplainGolden(t *testing.T) {
	r := treaty.NewRules(ruledAccord(4))
	var b bytes.Buffer
	for _, c := range acts() {
		fmt.Fprintf(&b, "## %s\n", c.name)
		for _, s := range r.Explain(&c.did, r.Weigh(&c.did, &c.facts)) {
			fmt.Fprintln(&b, s)
		}
		fmt.Fprintln(&b)
	}
	const file = "testdata/explain.text"
	if *rewrite {
		if err := os.WriteFile(file, b.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil || !bytes.Equal(want, b.Bytes()) {
		t.Errorf("%v; what changed, if it was meant: go test ./treaty -run ExplainGolden -rewrite\n%s", err, b.String())
	}
}

// Would catch a plain-words description that leaves out a part of a clause.
func TestDescribe(t *testing.T) {
	a := ruledAccord(4)
	got := strings.Join(a.Describe(&a.Clauses[3]), "\n")
	for _, want := range []string{
		"Forbidden: presence of artillery of 100 mm and more (ARTILLERY, from 100 mm), mortars up to 120 mm (MORTAR, below 121 mm), tanks (TANK)",
		"0 to 25 km from the line in force; binds A", "10 to 35 km from the line in force; binds B",
		"announced training is allowed, only in Range (exercise; binds A)",
		"1h0m0s before", "return fire may be claimed", "within 1m0s", "When: from 1999-12-31T00:00:00Z",
		"Severity: 3 of 5",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}

// weighSlowly is a reference for Weigh with one certain spot and weapon. It follows the accord's text literally.
func weighSlowly(a *treaty.Accord, id treaty.ClauseID, c *treaty.Conduct) (binds [2]bool) {
	for x := range binds {
		ok := true
		for up := id; up != ""; up = up.Parent() {
			i := slices.IndexFunc(a.Clauses, func(k treaty.Clause) bool { return k.ID == up })
			k := &a.Clauses[i]
			if len(k.Zones) == 0 {
				ok = ok && (k.WithinMm == 0 || c.Places[0].LineMm <= k.WithinMm)
				continue
			}
			in := false
			for n, z := range a.Zones {
				if !slices.Contains(k.Zones, z.ID) || z.Party != "" && z.Party != a.Parties[x].Code {
					continue
				}
				if z.Band == nil {
					in = in || c.Places[0].Rings.Has(n)
				} else if c.Time >= z.From && (z.Until == 0 || c.Time < z.Until) {
					in = in || c.Places[0].LineMm >= z.Band.FromMm && c.Places[0].LineMm < z.Band.ToMm
				}
			}
			ok = ok && in
		}
		binds[x] = ok && c.Places[0].Holds[x] == whole
	}
	return binds
}

// Would catch a zone, band or width that holds elsewhere than it says, a child that holds where its parent does not,
// and odds that do not add up.
func TestWeighAgainstTwin(t *testing.T) {
	seed := rand.Uint64()
	rnd := rand.New(rand.NewPCG(seed, 1))
	a := ruledAccord(4)
	a.Clauses = append(a.Clauses, a.Clauses[3])
	a.Clauses[len(a.Clauses)-1].ID = "2.1"
	a.Clauses[len(a.Clauses)-1].Zones = []string{"range"}
	slices.SortFunc(a.Clauses, func(x, y treaty.Clause) int { return strings.Compare(string(x.ID), string(y.ID)) })
	for i := range a.Clauses {
		a.Clauses[i].Exceptions = nil
	}
	if err := a.Check(); err != nil {
		t.Fatal(err)
	}
	r := treaty.NewRules(a)
	for range 20_000 {
		c := treaty.Conduct{
			Act: treaty.ActFire, Time: a.Founded + treaty.Time(rnd.Int64N(6e18)),
			Weapons: gun(treaty.ClassArtillery, 152),
		}
		c.Places = spotOf(rnd.IntN(2), rnd.Int64N(50))
		c.Places[0].LineMm += rnd.Int64N(3) - 1
		c.Places[0].LineMm = max(0, c.Places[0].LineMm)
		if rnd.IntN(2) == 0 {
			c.Places[0].Rings.Add(2)
		}
		by := map[treaty.ClauseID]treaty.Charge{}
		for _, ch := range r.Weigh(&c, &treaty.LedgerFacts{}) {
			by[ch.Clause.ID] = ch
			if ch.Inapplicable != 0 {
				continue
			}
			want := weighSlowly(a, ch.Clause.ID, &c)
			for x := range want {
				if (ch.Place[x] == whole) != want[x] || !want[x] && ch.Place[x] != 0 {
					t.Fatalf("seed %d: clause %s, party %d: %v, the twin says %v; %+v", seed, ch.Clause.ID, x, ch.Place,
						want, c)
				}
			}
			if up, ok := by[ch.Clause.ID.Parent()]; ok && (ch.Area > up.Area || ch.Class+ch.Maybe > up.Class+up.Maybe) {
				t.Fatalf("seed %d: clause %s holds where the one above does not: %+v, %+v", seed, ch.Clause.ID, ch, up)
			}
			if ch.Place[0]+ch.Place[1]+ch.Exempt+ch.Claimed != ch.Area {
				t.Fatalf("seed %d: %+v does not add up", seed, ch)
			}
		}
	}
}

// Would catch mergeSpots merging spots that a clause distinguishes. Weighing all together must equal the sum of each.
func TestWeighSums(t *testing.T) {
	seed := rand.Uint64()
	rnd := rand.New(rand.NewPCG(seed, 2))
	a := ruledAccord(4)
	r := treaty.NewRules(a)
	var marks []int64
	for _, k := range a.Clauses {
		marks = append(marks, k.WithinMm)
	}
	for _, z := range a.Zones {
		if z.Band != nil {
			marks = append(marks, z.Band.FromMm, z.Band.ToMm)
		}
	}
	spoke := 0
	for range 2000 {
		c := treaty.Conduct{
			Act: treaty.ActFire, Time: a.Founded + treaty.Time(rnd.Int64N(6e18)),
			Weapons: gun(treaty.ClassArtillery, 152),
		}
		sums := make([]treaty.Charge, len(a.Clauses))
		add := func(to, ch *treaty.Charge) {
			to.Area, to.Exempt, to.Claimed = to.Area+ch.Area, to.Exempt+ch.Exempt, to.Claimed+ch.Claimed
			to.Place[0], to.Place[1] = to.Place[0]+ch.Place[0], to.Place[1]+ch.Place[1]
		}
		for range 8 {
			s := spotOf(rnd.IntN(2), rnd.Int64N(50))[0]
			s.Odds = whole / 8
			s.Rings = treaty.ZoneSet{}
			for i := range a.Zones {
				if rnd.IntN(6) == 0 {
					s.Rings.Add(i)
				}
			}
			s.LineMm = rnd.Int64N(30_000_000) - 1
			if n := len(marks); rnd.IntN(2) == 0 {
				s.LineMm = marks[rnd.IntN(n)] + rnd.Int64N(3) - 1
			}
			c.Places = append(c.Places, s)
			one := c
			one.Places = []treaty.Spot{s}
			for i, ch := range r.Weigh(&one, &treaty.LedgerFacts{}) {
				add(&sums[i], &ch)
			}
		}
		for i, ch := range r.Weigh(&c, &treaty.LedgerFacts{}) {
			got := treaty.Charge{}
			add(&got, &ch)
			if got != sums[i] {
				t.Fatalf("seed %d: clause %s: %+v, each alone %+v", seed, ch.Clause.ID, got, sums[i])
			}
			if got.Area > 0 && got.Area < whole {
				spoke++
			}
		}
	}
	if spoke < 1000 {
		t.Errorf("%d clauses spoke of some spots only: this compares nothing", spoke)
	}
}

// Would catch nations that consider different notices for one act, wait although no clause asks for notices, or wait
// for ever.
func TestNoticesUntil(t *testing.T) {
	a := ruledAccord(4)
	at := treatytest.Founded.Add(time.Hour)
	ask := func(after ...time.Duration) {
		a.Clauses[3].Exceptions = nil
		for _, d := range after {
			a.Clauses[3].Exceptions = append(a.Clauses[3].Exceptions,
				treaty.Exception{Kind: treaty.ExceptReturnFire, AfterNs: int64(d)})
		}
	}
	for i := range a.Clauses {
		a.Clauses[i].Exceptions = nil
	}
	if _, asked := a.NoticesUntil(at); asked {
		t.Error("no clause asks for notices")
	}
	ask(0)
	if by, asked := a.NoticesUntil(at); !asked || by < at || by.Sub(at) > time.Minute {
		t.Errorf("notices ahead alone: %v, %s after the act", asked, by.Sub(at))
	}
	ask(time.Second, time.Minute, 2*time.Second)
	if by, _ := a.NoticesUntil(at); by.Sub(at) <= time.Minute || by.Sub(at) > treaty.NoticeWait {
		t.Errorf("notices a minute after: weighed through %s after the act", by.Sub(at))
	}
	ask(30 * 24 * time.Hour)
	if by, _ := a.NoticesUntil(at); by.Sub(at) > 2*treaty.NoticeWait {
		t.Errorf("an act is judged %s later", by.Sub(at))
	}
}

// Would catch a duty officer who is told that a notice covers an act that it came too late for.
func TestNoticeCovers(t *testing.T) {
	a := ruledAccord(4)
	for i := range a.Clauses {
		a.Clauses[i].Exceptions = nil
	}
	a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptExercise, AheadNs: int64(24 * time.Hour)}}
	a.Clauses[3].Exceptions = []treaty.Exception{
		{Kind: treaty.ExceptExercise, AheadNs: int64(2 * time.Hour)},
		{Kind: treaty.ExceptReturnFire, AfterNs: int64(time.Minute)},
	}
	from := treatytest.Founded.Add(48 * time.Hour)
	for _, c := range []struct {
		kind  treaty.ExceptionKind
		since time.Duration // after from
		want  time.Duration
		none  bool
	}{
		{treaty.ExceptExercise, -3 * time.Hour, 0, false},
		{treaty.ExceptExercise, -time.Hour, time.Hour, false},
		{treaty.ExceptExercise, time.Hour, 0, true},
		{treaty.ExceptReturnFire, 30 * time.Second, 0, false},
		{treaty.ExceptReturnFire, time.Hour, time.Hour - time.Minute, false},
		{treaty.ExceptReturnFire, 4 * time.Hour, 0, true},
	} {
		n := treaty.Notice{Kind: c.kind, Party: "A", From: from, Until: from.Add(3 * time.Hour)}
		got, asked := a.NoticeCovers(&n, from.Add(c.since))
		if !asked || (got == 0) != c.none || !c.none && got != from.Add(c.want) {
			t.Errorf("%s that counts since %s after its begin: covers from %s on", c.kind, c.since, got.Sub(from))
		}
	}
	if _, asked := a.NoticeCovers(&treaty.Notice{Kind: treaty.ExceptObserverFly, From: from, Until: from + 1}, from); asked {
		t.Error("no clause excepts flights")
	}
}

// Would catch a nation that displaces others' notices with a flood of its own, or that counts as two filers.
func TestNoticeFlood(t *testing.T) {
	c := acts()[8]
	for i := range 500 {
		n := treaty.Notice{
			Kind: treaty.ExceptExercise, Party: "A", From: c.did.Time - hour - treaty.Time(i),
			Until: c.did.Time + hour,
		}
		c.facts.Filings = append(c.facts.Filings, filed(1, n, "AUT")...)
	}
	r := treaty.NewRules(ruledAccord(4))
	for _, ch := range r.Weigh(&c.did, &c.facts) {
		if ch.Clause.ID == "2" && ch.Exempt != 0 {
			t.Errorf("one nation has flooded its own quota, and its notice still counts: %+v", ch)
		}
	}
	c.facts.Filings = append(c.facts.Filings, filed(c.did.Time-2*hour, acts()[8].facts.Filings[0].Notice, "CZE")...)
	for _, ch := range r.Weigh(&c.did, &c.facts) {
		if ch.Clause.ID == "2" && ch.Exempt != whole {
			t.Errorf("one nation's flood hides what two others filed: %+v", ch)
		}
	}
}

// Would catch the acceptance of an accord whose clauses, weapons or exceptions are invalid.
func TestRefusesRules(t *testing.T) {
	for want, change := range map[string]func(a *treaty.Accord){
		"ring and a band":           func(a *treaty.Accord) { a.Zones[0].Ring = a.Zones[2].Ring },
		"a band goes from":          func(a *treaty.Accord) { a.Zones[0].Band.FromMm = 25_000_000 },
		"unknown weapon":            func(a *treaty.Accord) { a.Clauses[3].Weapons[0] = "cannons" },
		"from comes before":         func(a *treaty.Accord) { a.Weapons[0].BelowMm = 100 },
		"not in ascending order at": func(a *treaty.Accord) { a.Weapons[0].ID = "z" },
		"classes must be set":       func(a *treaty.Accord) { a.Weapons[0].Classes = nil },
		"classes or weapons":        func(a *treaty.Accord) { a.Clauses[3].Weapons = nil },
		"unknown class":             func(a *treaty.Accord) { a.Weapons[0].Classes[0] = 99 },
		"keep one of each kind":     func(a *treaty.Accord) { a.Clauses[3].Exceptions[1] = a.Clauses[3].Exceptions[0] },
		"names unknown zone":        func(a *treaty.Accord) { a.Clauses[3].Exceptions[0].Zones[0] = "moon" },
		"either notice_ahead":       func(a *treaty.Accord) { a.Clauses[3].Exceptions[0].AfterNs = 1 },
		"give notice_after": func(a *treaty.Accord) {
			a.Clauses[3].Exceptions[1] = treaty.Exception{Kind: treaty.ExceptReturnFire, AheadNs: 1}
		},
		"30 days before": func(a *treaty.Accord) { a.Clauses[3].Exceptions[0].AheadNs = 1 << 62 },
		"has no kind":    func(a *treaty.Accord) { a.Clauses[3].Exceptions[0].Kind = 0 },
	} {
		a := ruledAccord(4)
		change(a)
		if err := a.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", want, err)
		}
	}
	for name, n := range map[string]treaty.Notice{
		"no kind":    {Party: "A", From: 1, Until: 2},
		"no span":    {Kind: treaty.ExceptExercise, Party: "A", From: 2, Until: 2},
		"for ever":   {Kind: treaty.ExceptExercise, Party: "A", From: 1, Until: 1 << 62},
		"of nobody":  {Kind: treaty.ExceptReturnFire, From: 1, Until: 2},
		"long party": {Kind: treaty.ExceptExercise, Party: treaty.Party(strings.Repeat("A", 65)), From: 1, Until: 2},
	} {
		if _, err := treaty.DecodeNotice(treaty.Encode(&n)); err == nil {
			t.Errorf("notice with %s was accepted", name)
		}
	}
	if _, err := treaty.DecodeNotice(make([]byte, treaty.MaxNotice+1)); err == nil {
		t.Error("a notice of any size was accepted")
	}
}
