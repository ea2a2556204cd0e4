package accuracy

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/internal/recordings"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// story returns a short description of each of a night's verdicts.
func story(n *night) string {
	var lines []string
	p, facts := n.judge.Prepare(n.ev), treaty.LedgerFacts{}
	for i, e := range p.Associate() {
		a := p.Assess(e, &facts)
		if a.Class == treaty.ClassImpact && a.Flight == nil {
			continue
		}
		v := &treaty.Verdict{Outcome: a.Finding, Party: a.Party, Time: a.Time, Position: a.Position, Flight: a.Flight}
		facts.Passages = facts.Passages.With(treaty.HashOf([]byte{byte(i)}), v)
		words := []string{a.Finding.String(), string(a.Party)}
		if basis := n.judge.Basis(&a); basis != treaty.BasisMeasured {
			words = append(words, basis.String())
		}
		if f := a.Flight; f != nil {
			words = append(words, f.Act.String(), f.Kind.String(), "from:"+string(f.CameFrom))
		}
		for _, r := range a.Reasons {
			if r >= treaty.ReasonOwnerUnknown {
				words = append(words, r.String())
			}
		}
		lines = append(lines, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
	}
	return strings.Join(lines, "; ")
}

// straight returns a flight path that crosses the line at a right angle.
func straight(km, before, beyond, height float64) []scenario.FlightPoint {
	return []scenario.FlightPoint{{AlongKm: km, OffM: before, HeightM: height}, {AlongKm: km, OffM: -beyond, HeightM: height}}
}

// Each scene tests one rule for flights or fire, and is paired with a nearly identical scene that has another outcome.
func TestFlightRules(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const (
		at       = 10 * time.Second
		crossing = "INCONCLUSIVE passage small_drone from:A OWNER_UNKNOWN"
		presumed = "BREACH A presumed strike small_drone from:A"
		defence  = "INCONCLUSIVE AIR_DEFENCE"
	)
	drone := func(s *airScene, side string, beyond float64) *scenario.FlightSpec {
		return s.add(scenario.FlyerSmallDrone, side, at, 22, straight(8, 1500, beyond, 120)...)
	}
	strike := func(f *scenario.FlightSpec) { f.Path, f.Strikes = dive(f.Path), true }
	fire := func(s *airScene, kind scenario.Kind, side string, at time.Duration, km, landing float64) {
		s.Events = append(s.Events, scenario.EventSpec{
			ID: fmt.Sprint("s", len(s.Events)), Kind: kind, Side: side, At: at, AlongKm: km, OffM: 1500,
			ImpactAlongKm: km, ImpactOffM: landing,
		})
	}
	for _, c := range []struct {
		name, want string
		draw       func(s *airScene)
	}{
		{"a drone crosses", crossing, func(s *airScene) { drone(s, "A", 1500) }},
		{"birds", "", func(s *airScene) { drone(s, "A", 1500).Kind = scenario.FlyerBirds }},
		{"a glide bomb crosses", "BREACH B passage glide_bomb from:B", func(s *airScene) {
			s.add(scenario.FlyerGlideBomb, "B", at, 230, straight(8, 9000, 9000, 2000)...)
		}},
		{"a drone strikes", crossing + "; " + presumed, func(s *airScene) { strike(drone(s, "A", 1500)) }},
		{"a drone without a radio strikes", presumed, func(s *airScene) {
			f := drone(s, "A", 1500)
			f.Silent = true
			strike(f)
		}},
		{"a drone strikes under rules 2", crossing + "; INCONCLUSIVE strike small_drone from:A OWNER_UNKNOWN", func(s *airScene) {
			s.Terms.Rules = 2
			strike(drone(s, "A", 1500))
		}},
		{"a missile strikes under rules 2", "BREACH A passage missile from:A; BREACH A strike missile from:A", func(s *airScene) {
			s.Terms.Rules = 2
			strike(s.add(scenario.FlyerMissile, "A", at, 240, straight(8, 9000, 2000, 100)...))
		}},
		{"a strike that began behind the line", "INCONCLUSIVE strike small_drone from: OWNER_UNKNOWN", func(s *airScene) {
			f := drone(s, "A", 1500)
			f.Path[0] = scenario.FlightPoint{AlongKm: 6, OffM: -1200, HeightM: 120}
			strike(f)
		}},
		{
			"a helicopter crashes",
			"INCONCLUSIVE passage aircraft from:A OWNER_UNKNOWN; INCONCLUSIVE strike aircraft from:A OWNER_UNKNOWN",
			func(s *airScene) { strike(s.add(scenario.FlyerAircraft, "A", at, 55, straight(8, 3000, 1500, 200)...)) },
		},
		{"a rifle", defence, func(s *airScene) { fire(s, scenario.KindSmallArms, "A", at, 8, 0) }},
		{"a rifle without the exception", "BREACH A", func(s *airScene) {
			s.Terms.NoPassage = false
			fire(s, scenario.KindSmallArms, "A", at, 8, 0)
		}},
		{"a mortar without a landing", defence, func(s *airScene) { fire(s, scenario.KindMortar, "A", at, 8, 0) }},
		{"a mortar and its landing", "BREACH A", func(s *airScene) { fire(s, scenario.KindMortar, "A", at, 8, 1000) }},
		{"a mortar, and the landing of a howitzer's shell", "BREACH A; " + defence, func(s *airScene) {
			s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 8, []int{0, 1, 2, 3}
			fire(s, scenario.KindArtillery, "A", at, 10, 3000)
			fire(s, scenario.KindMortar, "A", at+3*time.Second, 9, 0)
		}},
		{"a mortar under a drone", "INCONCLUSIVE passage small_drone from:B OWNER_UNKNOWN; " + defence, func(s *airScene) {
			drone(s, "B", 1500)
			fire(s, scenario.KindMortar, "A", 2*time.Minute, 8, 1000)
		}},
		{"a mortar after the drone", "INCONCLUSIVE passage small_drone from:B OWNER_UNKNOWN; BREACH A", func(s *airScene) {
			drone(s, "B", 1500)
			fire(s, scenario.KindMortar, "A", 200*time.Second, 8, 1000)
		}},
		{"a howitzer under a drone", "INCONCLUSIVE passage small_drone from:B OWNER_UNKNOWN; BREACH A", func(s *airScene) {
			drone(s, "B", 1500)
			fire(s, scenario.KindArtillery, "A", 2*time.Minute, 9, 1000)
		}},
		{"a howitzer without a landing", defence, func(s *airScene) { fire(s, scenario.KindArtillery, "A", at, 9, 0) }},
		{
			"a howitzer without a landing, and a missile that strikes below a drone",
			defence + "; INCONCLUSIVE passage missile from:A AIR_DEFENCE; " +
				"INCONCLUSIVE strike missile from:A OWNER_UNKNOWN",
			func(s *airScene) {
				fire(s, scenario.KindArtillery, "A", at, 11, 0)
				strike(s.add(scenario.FlyerMissile, "A", at, 240, straight(8, 9000, 2000, 300)...))
				s.add(scenario.FlyerWingedDrone, "B", at, 50, straight(8, 4200, -200, 900)...)
			},
		},
		{"a howitzer without a landing or the exception", "BREACH A", func(s *airScene) {
			s.Terms.NoPassage = false
			fire(s, scenario.KindArtillery, "A", at, 9, 0)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newAirScene(1, trickKm, 6*time.Minute)
			s.listen()
			s.Sensors.Acoustic, s.Noise.FalsePerHour = 2*s.Sensors.Acoustic, 0
			c.draw(s)
			n, err := nightOf(s.Scenario, 4)
			if err != nil {
				t.Fatal(err)
			}
			if got := story(n); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

// A passage needs the radars of four of seven nations: two more than the two that may lie. Three are not enough.
func TestPassageTakesTwoMoreThanMayLie(t *testing.T) {
	s := newAirScene(2, trickKm, 5*time.Minute)
	s.add(scenario.FlyerGlideBomb, "A", time.Minute, 230, straight(8, 9000, 9000, 2000)...)
	n, err := nightOf(s.Scenario, 7)
	if err != nil {
		t.Fatal(err)
	}
	all := n.ev
	for nations, want := range map[int]string{3: "", 4: "BREACH A passage"} {
		n.ev = slices.DeleteFunc(slices.Clone(all), func(e attribution.Evidence) bool {
			return e.Detection.Status == nil && n.net.Index(e.Nation) >= nations
		})
		if got := story(n); !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%d nations saw it: %q, want %q", nations, got, want)
		}
	}
}

// Three stretches meet within 15 km, and each has one liar. Together the liars invent a gun, a missile and a drone
// strike. Would catch a judge that tolerates only one stretch's e liars. As a control, the same reports from the
// watchers of a single stretch yield a breach.
func TestLiarsAtAnEdge(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for name, c := range map[string]struct {
		reporting []int
		breaches  int
	}{"one liar of each stretch": {[]int{0, 4, 8}, 0}, "the watchers of one stretch": {[]int{4, 5, 6, 7}, 4}} {
		s := newAirScene(4, trickKm, 6*time.Minute)
		s.listen()
		s.Sensors.Acoustic, s.Sensors.AirRadars, s.Sensors.DroneReceivers = 300, 200, 60
		s.Sectors = []scenario.Sector{
			{ID: "west", ToKm: 6.5, Resilience: 1, Owners: []int{0, 1, 2, 3}},
			{ID: "middle", ToKm: 9.5, Resilience: 1, Owners: []int{4, 5, 6, 7}},
			{ID: "east", ToKm: 16, Resilience: 1, Owners: []int{8, 9, 10, 11}},
		}
		s.Events = []scenario.EventSpec{{
			ID: "gun", Kind: scenario.KindArtillery, Side: "A", At: 10 * time.Second, AlongKm: 8, OffM: 2000,
			ImpactAlongKm: 8, ImpactOffM: 1500,
		}}
		s.add(scenario.FlyerMissile, "A", time.Minute, 240, dive(straight(8, 9000, 2000, 200))...).Strikes = true
		s.add(scenario.FlyerSmallDrone, "A", 3*time.Minute, 33, dive(straight(8, 1000, 1200, 200))...).Strikes = true
		n, err := nightOf(s.Scenario, 12)
		if err != nil {
			t.Fatal(err)
		}
		// Switch off the honest watchers' sensors, so that their silence is not evidence against the lie.
		n.ev = slices.DeleteFunc(n.ev, func(e attribution.Evidence) bool {
			return !slices.Contains(c.reporting, n.net.Index(e.Nation))
		})
		if got := story(n); strings.Count(got, "BREACH A") != c.breaches {
			t.Errorf("%s: %s; want %d breaches", name, got, c.breaches)
		}
	}
}

// Would catch a scorer that accepts a BREACH for a shot or flight that belongs to no party.
func TestAccusingTheHarmlessIsWrong(t *testing.T) {
	s := newAirScene(5, trickKm, 4*time.Minute)
	s.listen()
	s.Events = []scenario.EventSpec{{ID: "salute", Kind: scenario.KindArtillery, Side: "A", AlongKm: 8, OffM: 2000, Harmless: true}}
	s.blast(scenario.KindDemolition, "B", 30*time.Second, 8, 1500) // this blast is mistaken for the round's impact
	s.add(scenario.FlyerMissile, "B", time.Minute, 240, straight(8, 9000, 9000, 200)...).Harmless = true
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	if got := n.score().Count; got[scenario.ResultWrong] != 2 {
		t.Errorf("want two wrong verdicts, got %v", got)
	}
}

// Would catch a watcher that shields a howitzer with copies of false tracks, or convicts a defender with a landing.
func TestOneLiar(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	rows, err := oneLiar(t.Context(), &run{Config: Config{Seed: 58, Scenes: 100}})
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows {
		if !row.OK {
			t.Errorf("%s: %s", row.What, row)
		}
	}
}

// The scene's line is B's coast, with the sea on A's side. Would catch a party named for a flight from the sea.
func TestFlightFromTheSeaNamesNobody(t *testing.T) {
	s := newAirScene(2, trickKm, 5*time.Minute)
	s.add(scenario.FlyerMissile, "A", time.Minute, 250, straight(8, 9000, 9000, 200)...)
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	a := *n.net.Accord
	coast, front := a.Lines[0], a.Lines[0]
	coast.BorderOf, front.Vertices = "B", []treaty.Position{{LatE7: 46e7, LonE7: 64e7}, {LatE7: 46e7, LonE7: 65e7}}
	a.Lines = []treaty.Line{front, coast}
	net, err := treaty.NewNetwork(&a)
	if err != nil {
		t.Fatal(err)
	}
	if n.judge, err = attribution.New(attribution.Config{Net: net}); err != nil {
		t.Fatal(err)
	}
	if got, want := story(n), "INCONCLUSIVE passage missile from: OWNER_UNKNOWN"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The demo's raid must show a strike, and an interceptor that is tracked to an intruding drone.
func TestDemoRaid(t *testing.T) {
	fullset.InCI(t)
	s, err := scenario.Builtin("raid")
	if err != nil {
		t.Fatal(err)
	}
	n, err := nightOf(s, 7)
	if err != nil {
		t.Fatal(err)
	}
	got := story(n)
	for _, want := range []string{"BREACH A presumed strike small_drone", "INCONCLUSIVE passage aircraft", "NO_BREACH AIR_DEFENCE"} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in %s", want, got)
		}
	}
}

func TestTricksAccuseNobody(t *testing.T) {
	fullset.InCI(t)
	for _, k := range allTricks {
		if wrong, err := k.play(t.Context(), &run{}, len(rosters)); err != nil || len(wrong) > 0 {
			t.Errorf("%s: scenes %v, %v", k.name, wrong, err)
		}
	}
}

// The liars' false scenario must yield a breach if all nations report it; otherwise the trick tests nothing. This also
// shows the cost of the presumption: a drone that strikes its own party's ground gets the other party named.
func TestStagedStrikeIsPresumed(t *testing.T) {
	s := newAirScene(3, trickKm, 4*time.Minute)
	s.Scenario = s.homecoming()
	n, err := nightOf(s.Scenario, 7)
	if err != nil {
		t.Fatal(err)
	}
	if got := story(n); !strings.Contains(got, "presumed") {
		t.Errorf("got %q", got)
	}
}

// A decoy drone that crosses the other way, 1 km off, must not prevent linking a strike to its passage.
func TestDecoyDoesNotHideAStrike(t *testing.T) {
	for seed := range uint64(6) {
		s := newAirScene(seed, 8, 5*time.Minute)
		s.listen()
		s.add(scenario.FlyerSmallDrone, "A", 110*time.Second, 14, straight(3, 350, 600, 120)...)
		s.add(scenario.FlyerSmallDrone, "B", 170*time.Second, 27, dive(straight(3.9, 800, 1100, 80))...).Strikes = true
		n, err := nightOf(s.Scenario, 5)
		if err != nil {
			t.Fatal(err)
		}
		if got := story(n); !strings.Contains(got, "BREACH B presumed strike") {
			t.Errorf("seed %d: %s", seed, got)
		}
	}
}

func TestRealFlights(t *testing.T) {
	fullset.InCI(t)
	rows, err := realFlights(t.Context(), &run{Config: Config{Seed: 58, Data: filepath.Dir(recordings.Path(t, "flights_real"))}})
	if err != nil {
		t.Fatal(err)
	}
	if airliners, others := rows[0], rows[1]; !airliners.OK || !others.OK || airliners.N < 20 {
		t.Errorf("%s of %d airliners are one passage, and there are %s others", airliners, airliners.N, others)
	}
	if hovering := rows[2]; hovering.Value > 5 {
		t.Errorf("%s: %s; %s", hovering.What, hovering, hovering.Note)
	}
}
