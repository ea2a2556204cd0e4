package lint

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// good returns an accord without problems. It forbids fire within 20 km and guns within 15 km, except for training.
func good(change func(a *treaty.Accord)) *treaty.Accord {
	return treatytest.Accord(4, func(a *treaty.Accord) {
		at := a.Founded
		a.Weapons = []treaty.Weapon{
			{ID: "guns", Name: "guns", Classes: []treaty.EventClass{treaty.ClassArtillery}, FromMm: 100},
			{ID: "light", Name: "light guns", Classes: []treaty.EventClass{treaty.ClassArtillery}, BelowMm: 100},
		}
		a.Zones = []treaty.Zone{
			{
				ID: "range", Name: "Range", Kind: treaty.ZoneExercise, Party: "A", From: at,
				Ring: box(480.5e6, 481e6, 375e6, 380e6),
			},
			{ID: "strip", Name: "Strip", Kind: treaty.ZoneWithdrawal, From: at, Band: &treaty.Band{ToMm: 15_000_000}},
		}
		a.Clauses = append(a.Clauses, treaty.Clause{
			ID: "2", Text: "No guns.", Act: treaty.ActPresence, Weapons: []string{"guns", "light"},
			Zones: []string{"strip"}, Severity: 3, From: at,
			Exceptions: []treaty.Exception{{Kind: treaty.ExceptExercise, Zones: []string{"range"}, AheadNs: 3600e9}},
		})
		if change != nil {
			change(a)
		}
	})
}

func name(a *treaty.Accord, first, second string) {
	a.Parties[0].Name, a.Parties[1].Name = first, second
}

func box(s, n, w, e int64) []treaty.Position {
	return []treaty.Position{
		{LatE7: s, LonE7: w},
		{LatE7: s, LonE7: e},
		{LatE7: n, LonE7: e},
		{LatE7: n, LonE7: w},
		{LatE7: s, LonE7: w},
	}
}

// Would catch a missing check, and a false alarm on a sound accord.
func TestRules(t *testing.T) {
	day := treaty.Time(86_400e9)
	for name, c := range map[string]struct {
		change func(a *treaty.Accord)
		want   []string // level, code, and where it is
	}{
		"good": {nil, nil},
		"triggers": {func(a *treaty.Accord) {
			treatytest.Consulting(a)
			a.Triggers = append(a.Triggers,
				treaty.Trigger{ID: "rare", Clauses: []treaty.ClauseID{"1"}, Quarters: 5, WithinNs: 3600e9},
				treaty.Trigger{
					ID: "wide", Clauses: []treaty.ClauseID{"1"}, Quarters: 2, WithinNs: 3600e9,
					Stretches: 3,
				})
			a.Stretches = append(a.Stretches, treaty.Stretch{ID: "sea", FromMm: 160_000_000, ToMm: 170_000_000})
			a.Triggers[2].Stretches, a.Triggers[3].Stretches = 0, 4
		}, []string{
			"error trigger-never trigger rare", "error trigger-never trigger wide",
			"warning stretch-beyond stretch sea", "warning trigger-single trigger grave",
		}},
		"consultations without triggers": {func(a *treaty.Accord) {
			treatytest.Consulting(a)
			a.Triggers = nil
		}, []string{"warning trigger-none triggers"}},
		"never in force with its parent": {func(a *treaty.Accord) {
			a.Clauses[0].Until = a.Founded + day
			a.Clauses[1].From = a.Founded + day
		}, []string{"error never-applies clause 1.1"}},
		"over before the accord": {func(a *treaty.Accord) {
			a.Clauses[3].From, a.Clauses[3].Until = a.Founded-2*day, a.Founded-day
		}, []string{"error never-applies clause 2"}},
		"an act that its parent is not": {func(a *treaty.Accord) {
			a.Clauses[1].Act = treaty.ActPresence
		}, []string{"error never-applies clause 1.1"}},
		"weapons that its parent does not forbid": {func(a *treaty.Accord) {
			a.Clauses[1].Classes = []treaty.EventClass{treaty.ClassDroneStrike}
			a.Clauses[0].Classes = []treaty.EventClass{treaty.ClassArtillery}
		}, []string{"error never-applies clause 1.1", "warning not-concluded clause 1.1"}},
		"zone never in force with it": {func(a *treaty.Accord) {
			a.Zones[1].Until = a.Founded + day
			a.Clauses[3].From = a.Founded + day
		}, []string{"error never-applies clause 2"}},
		"zone ends before it": {func(a *treaty.Accord) {
			a.Zones[1].Until = a.Founded + day
		}, []string{"warning zone-gap clause 2"}},
		"line in loops": {func(a *treaty.Accord) {
			a.Lines[0].Vertices = []treaty.Position{
				{LatE7: 480e6, LonE7: 370e6},
				{LatE7: 480e6, LonE7: 390e6},
				{LatE7: 481e6, LonE7: 390e6},
				{LatE7: 479e6, LonE7: 380e6},
			}
		}, []string{"error line-crosses-itself line 1"}},
		"lines that cross": {func(a *treaty.Accord) {
			a.Lines = append(a.Lines, treaty.Line{
				From: a.Founded, SigmaMm: 1,
				Vertices: []treaty.Position{{LatE7: 479e6, LonE7: 385e6}, {LatE7: 481e6, LonE7: 385e6}},
			})
		}, []string{"error lines-cross line 2"}},
		"lines one after the other": {func(a *treaty.Accord) {
			next := a.Lines[0]
			a.Lines[0].Until, next.From = a.Founded+day, a.Founded+day
			a.Lines = append(a.Lines, next)
		}, nil},
		"a day without a line": {func(a *treaty.Accord) {
			next := a.Lines[0]
			a.Lines[0].Until, next.From = a.Founded+day, a.Founded+2*day
			a.Lines = append(a.Lines, next)
		}, []string{"error line-gap lines"}},
		"ring in a figure of eight": {func(a *treaty.Accord) {
			r := a.Zones[0].Ring
			r[1], r[2] = r[2], r[1]
		}, []string{"error ring-crosses-itself zone range"}},
		"longitude and latitude mixed up": {func(a *treaty.Accord) {
			a.Zones[0].Ring = box(375e6, 380e6, 480.5e6, 481e6)
		}, []string{"warning out-of-reach zone range"}},
		"zone of A on B's side": {func(a *treaty.Accord) {
			a.Zones[0].Ring = box(479.3e6, 479.5e6, 375e6, 380e6)
		}, []string{"warning wrong-side zone range"}},
		"longitude and latitude of the line mixed up": {func(a *treaty.Accord) {
			a.Lines[0].Vertices = swapLatLon(a.Lines[0].Vertices)
		}, []string{"warning out-of-reach zone range"}},
		"line drawn from the other end": {func(a *treaty.Accord) {
			name(a, "Northern side", "South")
			slices.Reverse(a.Lines[0].Vertices)
		}, []string{"warning wrong-side zone range"}},
		"line as its parties are named": {func(a *treaty.Accord) { name(a, "Northern side", "South") }, nil},
		"latitude first, and no zone to show it": {func(a *treaty.Accord) {
			name(a, "Northern side", "South")
			a.Clauses[3].Exceptions, a.Zones = nil, a.Zones[1:]
			a.Lines[0].Vertices = swapLatLon(a.Lines[0].Vertices)
		}, []string{"warning latitude-first line 1"}},
		"decimal commas": {func(a *treaty.Accord) {
			a.Lines[0].Vertices = []treaty.Position{
				{LonE7: 37e7, HAEmm: 48e3},
				{LonE7: 37e7, LatE7: 8e7, HAEmm: 48e3},
				{LonE7: 39e7, LatE7: 48e7},
			}
		}, []string{"warning decimal-comma line 1", "warning long-leg line 1"}},
		"exceptions everywhere": {func(a *treaty.Accord) {
			a.Zones[0] = treaty.Zone{
				ID: "range", Name: "Range", Kind: treaty.ZoneExercise, From: a.Founded,
				Band: &treaty.Band{ToMm: 20_000_000},
			}
		}, []string{"error swallowed clause 2"}},
		"ring in a ring": {func(a *treaty.Accord) {
			a.Zones[1].Band, a.Zones[1].Ring, a.Zones[1].Party = nil, box(480.6e6, 480.9e6, 376e6, 379e6), "A"
		}, []string{"error swallowed clause 2"}},
		"training where it is forbidden": {func(a *treaty.Accord) {
			a.Clauses[3].Exceptions, a.Clauses[2].ExceptIn = nil, []string{"range"}
		}, []string{"warning opposite-rules zones range, strip"}},
		"training in the buffer": {func(a *treaty.Accord) {
			a.Zones[1].Kind, a.Zones[1].Band.ToMm = treaty.ZoneBuffer, 9_000_000
		}, []string{"warning opposite-rules zones range, strip"}},
		"widths that overlap": {func(a *treaty.Accord) {
			a.Zones = append(a.Zones, treaty.Zone{
				ID: "strip-2", Name: "S", Kind: treaty.ZoneWithdrawal,
				From: a.Founded, Band: &treaty.Band{FromMm: 10_000_000, ToMm: 20_000_000},
			})
			a.Clauses[3].Zones = []string{"strip", "strip-2"}
		}, []string{"warning widths-overlap zones strip, strip-2"}},
		"calibres left out": {func(a *treaty.Accord) {
			a.Weapons[1].BelowMm = 90
		}, []string{"warning calibre-gap act presence"}},
		"no severity": {func(a *treaty.Accord) {
			a.Clauses[3].Severity = 0
		}, []string{"warning severity-none clause 2"}},
		"severity falls": {func(a *treaty.Accord) {
			a.Clauses[0].Severity = 3
		}, []string{"warning severity-falls clause 1.1"}},
		"nobody's zone": {func(a *treaty.Accord) {
			a.Clauses[3].Exceptions = nil
			a.Zones[0].Ring = box(484e6, 485e6, 375e6, 380e6)
		}, []string{"warning zone-unused zone range"}},
		"nobody's weapon": {func(a *treaty.Accord) {
			a.Weapons[0].FromMm = 0
			a.Clauses[3].Weapons = []string{"guns"}
		}, []string{"warning weapon-unused weapon light"}},
		"late notice": {func(a *treaty.Accord) {
			a.Clauses[3].Exceptions = append(a.Clauses[3].Exceptions,
				treaty.Exception{Kind: treaty.ExceptReturnFire, AfterNs: 3600e9})
		}, []string{"warning notice-after-deadline clause 2"}},
		"flight": {func(a *treaty.Accord) {
			a.Clauses = append(a.Clauses, treaty.Clause{
				ID: "3", Text: "No flight.", Act: treaty.ActFlight,
				Classes: []treaty.EventClass{treaty.ClassPerson}, Severity: 1, From: a.Founded,
			})
		}, []string{"warning not-concluded clause 3"}},
	} {
		t.Run(name, func(t *testing.T) {
			a := good(c.change)
			if err := a.Check(); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, p := range Rules(a) {
				got = append(got, string(p.Level)+" "+p.Code+" "+p.Where)
				if p.Text == "" || p.Do == "" || strings.Contains(p.Text, "%!") {
					t.Errorf("%+v does not say what to do", p)
				}
			}
			if c.want == nil && len(got) > 0 {
				t.Errorf("found %q", got)
			}
			for _, w := range c.want {
				if !slices.Contains(got, w) {
					t.Errorf("found %q, want %q", got, w)
				}
			}
		})
	}
}

// Would catch a gap that span.subtract misses. The reference implementation tests every instant.
func TestGapsAgainstTwin(t *testing.T) {
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 3))
	some := func() span {
		s := span{treaty.Time(r.IntN(20)), treaty.Time(1 + r.IntN(20))}
		if r.IntN(4) == 0 {
			s.until = 0
		}
		return s
	}
	has := func(s span, t treaty.Time) bool { return t >= s.from && (s.until == 0 || t < s.until) }
	for range 20_000 {
		s, others := some(), []span{some(), some(), some()}
		if s.empty() {
			continue
		}
		gaps := s.subtract(slices.Clone(others))
		for at := range treaty.Time(25) {
			want := has(s, at) && !slices.ContainsFunc(others, func(o span) bool { return has(o, at) })
			if got := slices.ContainsFunc(gaps, func(g span) bool { return has(g, at) }); got != want {
				t.Fatalf("seed %d: %v less %v is %v: at %d %v, want %v", seed, s, others, gaps, at, got, want)
			}
		}
	}
}

// Would catch a point-in-ring test that disagrees with a winding number, which the reference sums in quarter turns.
func TestInsideAgainstTwin(t *testing.T) {
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 4))
	ring := []treaty.Position{
		{LonE7: 0, LatE7: 0},
		{LonE7: 90, LatE7: 10},
		{LonE7: 40, LatE7: 40},
		{LonE7: 95, LatE7: 90},
		{LonE7: 5, LatE7: 80},
		{LonE7: 0, LatE7: 0},
	}
	for range 20_000 {
		p := treaty.Position{LonE7: r.Int64N(120) - 10, LatE7: r.Int64N(120) - 10}
		wind, on := 0, false
		for i := 1; i < len(ring); i++ {
			a, b := ring[i-1], ring[i]
			on = on || segmentsMeet(p, p, a, b)
			switch {
			case a.LatE7 <= p.LatE7 && b.LatE7 > p.LatE7 && orientation(a, b, p) > 0:
				wind++
			case a.LatE7 > p.LatE7 && b.LatE7 <= p.LatE7 && orientation(a, b, p) < 0:
				wind--
			}
		}
		if !on && inside(ring, p) != (wind != 0) {
			t.Fatalf("seed %d: %v inside %v, winding %d", seed, p, inside(ring, p), wind)
		}
	}
}

// Would catch a description by which signers cannot tell that a line is not the one they agreed on.
func TestCourses(t *testing.T) {
	a := good(func(a *treaty.Accord) {
		name(a, "Alpha", "Beta")
		line := a.Lines[0]
		line.Vertices = []treaty.Position{
			{LatE7: 1e7, LonE7: -70e7},
			{LatE7: 0, LonE7: -70e7},
			{LatE7: -1e7, LonE7: -70e7},
		}
		bay := line
		bay.Vertices = []treaty.Position{{LatE7: 0, LonE7: 0}, {LatE7: 1e7, LonE7: 0}, {LatE7: 0, LonE7: 1e6}}
		a.Lines = []treaty.Line{line, bay}
	})
	got := Courses(a)
	for i, want := range []string{
		"runs from 1.0000 N 70.0000 W to 1.0000 S 70.0000 W, 222.4 km; A (Alpha) holds the east of it, B (Beta) the west",
		"runs from 0.0000 N 0.0000 E to 0.0000 N 0.1000 E, 222.9 km",
	} {
		if got[i].Words != want {
			t.Errorf("got  %s\nwant %s", got[i].Words, want)
		}
	}
}
