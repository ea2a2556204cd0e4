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
	"truceline/testnet/feed"
	"truceline/treaty"
)

// story returns the verdicts of a night in a few words each.
func story(n *night) string {
	var lines []string
	p, docket := n.judge.Prepare(n.ev), treaty.Docket{PassagesSince: 1}
	for i, e := range p.Associate() {
		a := p.Assess(e, &docket)
		v := &treaty.Verdict{Outcome: a.Finding, Party: a.Party, Time: a.Time, Position: a.Position, Flight: a.Flight}
		docket.Passages = docket.Passages.With(treaty.HashOf([]byte{byte(i)}), v)
		words := []string{a.Finding.String(), string(a.Party)}
		if f := a.Flight; f != nil {
			words = append(words, f.Act.String(), f.Kind.String(), "from:"+string(f.CameFrom))
			if len(f.Candidates) > 0 {
				words = append(words, fmt.Sprintf("candidates:%d", len(f.Candidates)))
			}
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

// straight returns a way over the line at a right angle.
func straight(km, before, beyond, height float64) []feed.FlightPoint {
	return []feed.FlightPoint{{AlongKm: km, OffM: before, HeightM: height}, {AlongKm: km, OffM: -beyond, HeightM: height}}
}

// Each scene needs one rule of package flight, and has a twin that differs in little else.
func TestFlightRules(t *testing.T) {
	const at, named = watchedFor, "BREACH A passage small_drone from:A"
	drone := func(s *airScene, side string, at time.Duration, km float64) *feed.FlightSpec {
		return s.add(feed.FlyerSmallDrone, side, at, 22, straight(km, 1500, 1500, 120)...)
	}
	strike := func(s *airScene, at time.Duration) {
		s.listen()
		f := drone(s, "A", at, 15)
		f.Path, f.Strikes = dive(f.Path), true
	}
	for _, c := range []struct {
		name, want string
		draw       func(s *airScene)
	}{
		{"the first flight", named, func(s *airScene) { drone(s, "A", at, 15) }},
		{"two flights a minute apart", named + "; " + named, func(s *airScene) {
			drone(s, "A", at, 15)
			drone(s, "A", at+time.Minute, 15)
		}},
		{"birds", "", func(s *airScene) { drone(s, "A", at, 15).Kind = feed.FlyerBirds }},
		{"an answer", named + "; INCONCLUSIVE passage small_drone from:B candidates:1 MAY_BE_RETURNING", func(s *airScene) {
			drone(s, "A", at, 15)
			drone(s, "B", at+10*time.Minute, 17)
		}},
		{"an answer after the open time", named + "; BREACH B passage small_drone from:B", func(s *airScene) {
			s.Duration += 20 * time.Minute
			drone(s, "A", at, 15)
			drone(s, "B", at+32*time.Minute, 17)
		}},
		{"an answer to birds", "INCONCLUSIVE passage small_drone from:B MAY_BE_RETURNING", func(s *airScene) {
			drone(s, "A", at, 15).Kind = feed.FlyerBirds
			drone(s, "B", at+10*time.Minute, 17)
		}},
		{"a glide bomb as an answer", named + "; BREACH B passage glide_bomb from:B", func(s *airScene) {
			drone(s, "A", at, 15)
			s.add(feed.FlyerGlideBomb, "B", at+10*time.Minute, 230, straight(15, 9000, 9000, 2000)...)
		}},
		{"radars that have just started", "INCONCLUSIVE passage small_drone from:A NOT_WATCHED", func(s *airScene) {
			drone(s, "A", 10*time.Minute, 15)
		}},
		{"a nation's radars fail", "INCONCLUSIVE passage small_drone from:A NOT_WATCHED", func(s *airScene) {
			drone(s, "A", at, 15)
			for k := range 2 {
				s.Faults = append(s.Faults, feed.Fault{Kind: feed.FaultSilent, Nation: k, From: 15 * time.Minute, To: 18 * time.Minute})
			}
		}},
		{"near the end of the line", "INCONCLUSIVE passage small_drone from:A NOT_WATCHED", func(s *airScene) {
			drone(s, "A", at, 5)
		}},
		{"a strike", named + "; BREACH A strike small_drone from:A", func(s *airScene) { strike(s, at) }},
		{
			"an answer to a strike", named + "; BREACH A strike small_drone from:A; BREACH B passage small_drone from:B",
			func(s *airScene) {
				strike(s, at)
				drone(s, "B", at+10*time.Minute, 17)
			},
		},
		{
			"the strike of a passage that names nobody",
			"INCONCLUSIVE passage small_drone from:A NOT_WATCHED; INCONCLUSIVE strike small_drone from:A OWNER_UNKNOWN",
			func(s *airScene) { strike(s, 10*time.Minute) },
		},
		{
			"a strike far behind the line",
			"BREACH A passage winged_drone from:A; INCONCLUSIVE strike unknown from: candidates:1",
			func(s *airScene) {
				s.listen()
				s.Sensors.DepthKm = [2]float64{23, 27}
				s.add(feed.FlyerWingedDrone, "A", at, 55, dive(straight(15, 3000, 25_000, 300))...).Strikes = true
			},
		},
		{"a strike that began behind the line", "INCONCLUSIVE strike small_drone from: OWNER_UNKNOWN", func(s *airScene) {
			strike(s, at)
			f := &s.Flights[0]
			f.Path = dive([]feed.FlightPoint{{AlongKm: 13, OffM: -1200, HeightM: 120}, {AlongKm: 15, OffM: -1500, HeightM: 120}})
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newAirScene(1, trickKm, at+15*time.Minute)
			s.Sensors.AirRadars *= 2 // four nations then watch every point
			c.draw(s)
			s.Noise.FalsePerHour = 0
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

// Two of seven nations make no passage, and three make one that names nobody. It takes four.
func TestPassageTakesTwoMoreThanMayLie(t *testing.T) {
	s := newAirScene(2, trickKm, 5*time.Minute)
	s.add(feed.FlyerGlideBomb, "A", time.Minute, 230, straight(15, 9000, 9000, 2000)...)
	n, err := nightOf(s.Scenario, 7)
	if err != nil {
		t.Fatal(err)
	}
	all := n.ev
	for nations, want := range map[int]string{2: "", 3: "INCONCLUSIVE passage", 4: "BREACH A passage"} {
		n.ev = slices.DeleteFunc(slices.Clone(all), func(e attribution.Evidence) bool {
			return e.Detection.Status == nil && n.net.Index(e.Nation) >= nations
		})
		if got := story(n); !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%d nations saw it: %q, want %q", nations, got, want)
		}
	}
}

// The line of the scene becomes B's coast, with the sea where A was.
func TestFlightFromTheSeaNamesNobody(t *testing.T) {
	s := newAirScene(2, trickKm, 5*time.Minute)
	s.add(feed.FlyerMissile, "A", time.Minute, 250, straight(15, 9000, 9000, 200)...)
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

// The demo shows a strike, and a launch that is seen to end at an intruder.
func TestDemoRaid(t *testing.T) {
	s, err := feed.Builtin("raid")
	if err != nil {
		t.Fatal(err)
	}
	n, err := nightOf(s, 7)
	if err != nil {
		t.Fatal(err)
	}
	got := story(n)
	for _, want := range []string{"BREACH A strike small_drone", "BREACH A passage winged_drone", "NO_BREACH AIR_DEFENCE"} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in %s", want, got)
		}
	}
}

func TestTricksAccuseNobody(t *testing.T) {
	for _, k := range allTricks {
		if wrong, err := k.play(t.Context(), &run{}, len(rosters)); err != nil || len(wrong) > 0 {
			t.Errorf("%s: scenes %v, %v", k.name, wrong, err)
		}
	}
}

// The trick must work once its way out is hidden, or the measurement would prove nothing.
func TestFalseFlagNeedsItsWayOutUnseen(t *testing.T) {
	s := newAirScene(3, trickKm, watchedFor+20*time.Minute)
	s.Scenario = s.outAndBack(3)
	n, err := nightOf(s.Scenario, 7)
	if err != nil {
		t.Fatal(err)
	}
	if got := story(n); !strings.Contains(got, "BREACH") {
		t.Errorf("the way home alone gives %q", got)
	}
}

// One night of 35 nations in sectors, in which e watchers of each stretch report the other side.
func TestMixedNight(t *testing.T) {
	fullset.InCI(t)
	n, err := newMixedNight(1, true)
	if err != nil {
		t.Fatal(err)
	}
	var c mixedCount
	c.take(n.score(), treaty.TimeOf(n.scenario.Start), 0)
	if drones := c.byKind[0]; len(c.wrong) > 0 || drones.Right == 0 || drones.Missed > drones.Shots/4 {
		t.Errorf("wrong verdicts %q; drones %+v", c.wrong, drones)
	}
}

func TestRealFlights(t *testing.T) {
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
