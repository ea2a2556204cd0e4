package accuracy

import (
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// countVerdicts returns the number of a night's verdicts, and of the breaches among them.
func countVerdicts(n *night) (all, breaches int) {
	for _, v := range n.verdicts() {
		all, breaches = all+1, breaches+one(v.Outcome == treaty.Breach)
	}
	return all, breaches
}

// Each harmless scene is paired with a nearly identical one that is a breach.
func TestPeace(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const at, anyNumber = 200 * time.Second, -1
	demolition := func(s *airScene) { s.blast(scenario.KindDemolition, "B", at, 8, 2000).Misheard = 1 }
	mortar := func(s *airScene) {
		s.Events = []scenario.EventSpec{
			{ID: "m", Kind: scenario.KindMortar, Side: "A", At: at, AlongKm: 8, OffM: 1500, ImpactAlongKm: 8, ImpactOffM: 1200},
		}
	}
	hover := func(s *airScene) *scenario.FlightSpec {
		return s.add(scenario.FlyerSmallDrone, "A", 0, 1, scenario.FlightPoint{AlongKm: 7, OffM: 800, HeightM: 150},
			scenario.FlightPoint{AlongKm: 7, OffM: 820, HeightM: 150, After: s.Duration})
	}
	landBesideMine := func(s *airScene, kind scenario.FlyerKind) {
		s.add(kind, "A", 10*time.Second, 20, dive(straight(8, 1000, 800, 100))...).Silent = true
		s.blast(scenario.KindDemolition, "B", 103*time.Second, 8.05, 850).Charge = 0.2
	}
	rangeRound := func(s *airScene) {
		e := s.blast(scenario.KindArtillery, "A", 10*time.Second, 5, 4000)
		e.ImpactAlongKm, e.ImpactOffM = 12, -4000
		s.blast(scenario.KindDemolition, "B", 50*time.Second, 9, 1500)
	}
	for name, c := range map[string]struct {
		draw               func(*airScene)
		verdicts, breaches int
	}{
		"a demolition that all classifiers call a launch": {demolition, 1, 0},
		"the same under a clause that forbids every shot": {func(s *airScene) {
			s.Terms.NoPassage = false
			demolition(s)
		}, 1, 1},
		"the same, and a quarry across the line": {func(s *airScene) {
			demolition(s)
			s.blast(scenario.KindQuarry, "A", at+30*time.Second, 8, 1500)
		}, 1, 0},
		"a round on a training range, and a mine across the line": {rangeRound, anyNumber, 1},
		"the same with weapon radars": {func(s *airScene) {
			s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 6, []int{0, 1, 2, 3}
			rangeRound(s)
		}, anyNumber, 0},
		"geese land beside a mine":           {func(s *airScene) { landBesideMine(s, scenario.FlyerBirds) }, 1, 0},
		"a silent drone lands beside a mine": {func(s *airScene) { landBesideMine(s, scenario.FlyerSmallDrone) }, 1, 1},
		"ducks with a tailwind": {func(s *airScene) {
			s.add(scenario.FlyerBirds, "A", 10*time.Second, 35, straight(8, 2000, 2000, 300)...)
		}, 0, 0},
		"a mortar beside a turbine and a road": {func(s *airScene) {
			mortar(s)
			s.turbine("A", 7, 800)
			s.road("A", 9, 1300)
		}, 2, 1},
		"a mortar beside a hovering drone": {func(s *airScene) {
			mortar(s)
			hover(s)
		}, 2, 0},
		"thunder": {func(s *airScene) {
			for i := range 3 {
				s.blast(scenario.KindThunder, "A", time.Duration(10+70*i)*time.Second, float64(4+4*i), 1500)
			}
		}, 0, 0},
		"thunder that most classifiers call a launch": {func(s *airScene) {
			s.blast(scenario.KindThunder, "A", 10*time.Second, 8, 1000).Misheard = 0.8
		}, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newAirScene(11, trickKm, 5*time.Minute)
			s.listen()
			c.draw(s)
			n, err := nightOf(s.Scenario, 4)
			if err != nil {
				t.Fatal(err)
			}
			if all, breaches := countVerdicts(n); breaches != c.breaches || all != c.verdicts && c.verdicts != anyNumber {
				t.Errorf("%d verdicts with %d breaches, want %d with %d: %s", all, breaches, c.verdicts, c.breaches, story(n))
			}
		})
	}
}

func TestPeaceScenarioNamesOnlyItsMortar(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	s, err := scenario.Builtin("peace")
	if err != nil {
		t.Fatal(err)
	}
	n, err := nightOf(s, 4)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range n.score().Rows {
		if isMortar := row.Event != nil && row.Event.ID == "mortar"; accuses(row) != isMortar {
			t.Errorf("only the mortar may be a breach: %s", story(n))
		}
	}
}

// Would catch a source whose scenes the simulator refuses, which only a long measurement would show otherwise.
func TestPeaceScenesAreValid(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for _, source := range peaceSources {
		for seed := range uint64(8) {
			s, err := peaceScene(seed, func(s *airScene) { source.draw(s, source.cases) })
			if err == nil {
				err = s.Check()
			}
			if err != nil || len(s.Events)+len(s.Flights) < source.cases {
				t.Fatalf("%s, seed %d: too few cases, or %v", source.name, seed, err)
			}
		}
	}
}

// Gusts trigger many microphones at once, and some of these picks fit a position by chance. No verdict may result.
func TestGustsGetNoVerdict(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	s := newAirScene(12, trickKm, 10*time.Minute)
	s.listen()
	s.Sensors.AirRadars, s.Sensors.Recorders = 0, 0.333
	s.Noise.RecorderFalsePerHour, s.Noise.Gusts = 100, 20
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	if len(n.judge.Associate(n.ev)) == 0 {
		t.Fatal("the search finds no event in this noise, so the test proves nothing")
	}
	if verdicts := n.verdicts(); len(verdicts) > 0 {
		t.Errorf("%+v, want no verdict", verdicts)
	}
}

// farRounds returns a night in which only weapon radars witness a far gun's rounds, which are fired 3 s apart.
func farRounds(t *testing.T, rounds int) *night {
	t.Helper()
	s := newAirScene(13, trickKm, 3*time.Minute)
	s.listen()
	s.Sensors.AirRadars, s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 0, 6, []int{0, 1, 2, 3}
	s.Terms.CeasefireKm = 30
	s.Events = []scenario.EventSpec{{
		ID: "gun", Kind: scenario.KindArtillery, Side: "A", At: 10 * time.Second, AlongKm: 8, OffM: 18_000,
		ImpactAlongKm: 8, ImpactOffM: 1500, Rounds: rounds, Every: 3 * time.Second,
	}}
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// Radars predict the place and time of a landing, so it counts although all microphones call it a launch.
func TestMisheardLandingOfATrackedRound(t *testing.T) {
	t.Parallel()
	n := farRounds(t, 1)
	// leave too few nations' tracks to prove the shot without the impact
	n.ev = slices.DeleteFunc(n.ev, func(e attribution.Evidence) bool {
		return e.Detection.Trajectory != nil && n.net.Index(e.Nation) > 1
	})
	for _, e := range n.ev {
		if d := e.Detection; d.Arrival != nil {
			d.Class, d.Arrival.Phase = treaty.ClassLaunch, treaty.PhaseMuzzleBlast
		}
	}
	if got := n.score().Count; got[scenario.ResultRight] != 2 {
		t.Errorf("%v, want the gun named, and nobody for its shell's impact: %s", got, story(n))
	}
}

// Half of the radars timestamp a round 3 s late, so its tracks form two events. It must yield one breach, while two
// true rounds 3 s apart yield two.
func TestOneRoundIsOneBreach(t *testing.T) {
	t.Parallel()
	if _, breaches := countVerdicts(farRounds(t, 2)); breaches != 2 {
		t.Errorf("two rounds are %d breaches", breaches)
	}
	n, late := farRounds(t, 1), map[treaty.Nation]bool{}
	for _, e := range n.ev {
		if d := e.Detection; d.Trajectory != nil {
			if late[e.Nation] = !late[e.Nation]; late[e.Nation] {
				d.Time.Value = d.Time.Value.Add(3 * time.Second)
				for i := range d.Trajectory.Points {
					d.Trajectory.Points[i].Time = d.Trajectory.Points[i].Time.Add(3 * time.Second)
				}
			}
		}
	}
	launches := slices.DeleteFunc(n.judge.Associate(n.ev), func(e attribution.Event) bool { return e.Impact })
	if _, breaches := countVerdicts(n); len(launches) < 2 || breaches != 1 {
		t.Errorf("%d events and %d breaches, want two events and one breach", len(launches), breaches)
	}
}

// A liar copies the only radar track of a round, as it could copy a false track. No verdict may result.
func TestCopiedTrackGetsNoVerdict(t *testing.T) {
	t.Parallel()
	n := farRounds(t, 1)
	track := n.ev[slices.IndexFunc(n.ev, func(e attribution.Evidence) bool { return e.Detection.Trajectory != nil })]
	copied := track
	copied.Nation = n.net.Nations()[(n.net.Index(track.Nation)+1)%4]
	copied.Ref.Index++
	n.ev = []attribution.Evidence{track, copied}
	if events, verdicts := n.judge.Associate(n.ev), n.verdicts(); len(events) != 1 || len(verdicts) > 0 {
		t.Errorf("%d events and the verdicts %+v, want one event without a verdict", len(events), verdicts)
	}
}
