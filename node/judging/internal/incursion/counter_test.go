package incursion

import (
	"math"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/treaty"
)

func (s *scene) expect(t *testing.T, want string) {
	t.Helper()
	if got := s.String(); got != want {
		t.Errorf("counted %q, want %q", got, want)
	}
	for _, k := range s.counts {
		if a := k.Assessment(); a.Check() != nil {
			t.Errorf("the assessment is invalid: %v", a.Check())
		}
	}
}

// Would catch a wrong threshold, a count that one nation can invent, and a return that hides an attack. Each scene is
// counted live, and as a backlog.
func TestCounts(t *testing.T) {
	seenBy := func(n int) func(*group) { return func(g *group) { g.nations = n } }
	radar := func(g *group) { g.sensor = treaty.ModalityRadar }
	unclassified := func(g *group) {
		g.setDefaults()
		g.sensor, g.class = treaty.ModalityRadar, treaty.ClassUndetermined
	}
	forest := func(g *group) { g.hidden = func(north float64) bool { return math.Abs(north) < 850 } }
	column := tanks(12, -700, 600)
	for _, c := range []struct {
		name, want string
		groups     []group
	}{
		{"two tanks", "", []group{tanks(2, -700, 600)}},
		{"three tanks", "A 3/3/0 500m 5km", []group{tanks(3, 700, -600)}},
		{"eleven tanks", "B 11/11/0 500m 30km", []group{tanks(11, -700, 600)}},
		{"a column", "B 12/12/0 500m 30km major", []group{column}},
		{"one witness", "", []group{column.with(seenBy(1))}},
		{"two witnesses", "B 12/12/0 500m 30km", []group{column.with(seenBy(2))}},
		{"a liar inflates", "B 3/3/0 500m 5km", []group{tanks(3, -700, 600), tanks(30, -700, 1900).with(seenBy(1))}},
		{"cars", "B 12/0/0 500m 5km major", []group{cars(12, -700, 600)}},
		{"radars see no armour", "B 12/0/0 500m 30km major", []group{column.with(radar)}},
		{"lorries follow", "B 42/12/0 500m 30km major", []group{column, cars(30, -700, 600)}},
		{"walkers", "B 0/0/4 250m 5km", []group{people(4, -700, 350)}},
		{"radars count no people", "", []group{people(4, -700, 350).with(radar)}},
		{"geese", "", []group{cars(14, -900, 900).with(radar).with(func(g *group) { g.heightM = 250 })}},
		{"geese at the rim of the slope", "", []group{
			cars(14, -900, 900).with(radar).with(func(g *group) { g.heightM = 120 }),
		}},
		{"no class", "B 12/0/0 500m 30km major", []group{column.with(unclassified)}},
		{"geese without a class", "", []group{column.with(unclassified).with(func(g *group) { g.heightM = 400 })}},
		{"a herd without a class", "", []group{people(4, -700, 350).with(unclassified)}},
		{"a radar's own class", "B 3/0/0 250m 5km", []group{
			cars(3, -700, 350).with(radar).with(func(g *group) { g.speed = 1.5 }),
		}},
		{"a ridge", "B 12/0/0 500m 30km major", []group{column.with(radar).with(func(g *group) { g.heightM = 40 })}},
		{"misread drones", "", []group{cars(5, -900, 900).with(func(g *group) { g.speed, g.spacing = 35, 500 })}},
		{"a halt before the line", "", []group{tanks(20, -1900, -50)}},
		{"traffic on both sides", "", []group{cars(5, -1900, -900), cars(5, 900, 1900)}},
		{"a column through a forest", "B 12/12/0 1250m 30km major", []group{tanks(12, -1400, 1400).with(forest)}},
		{"laps from just over the line", "", []group{cars(16, -450, 900)}},
		{"a shuttle", "", []group{cars(2, -700, 600), cars(2, 700, -600), cars(2, -700, 600)}},
		{"a patrol returns", "B 4/0/0 500m 5km returned ended", []group{cars(4, -700, 600), cars(4, 700, -600)}},
		{"one stays", "B 4/0/0 500m 5km", []group{cars(4, -700, 600), cars(3, 700, -600)}},
		{"two witnesses of a return", "B 4/0/0 500m 5km", []group{
			cars(4, -700, 600), cars(4, 700, -600).with(seenBy(2)),
		}},
		{"a counter-attack", "B 12/12/0 500m 30km major returned", []group{column, tanks(14, 700, -600)}},
		{"an attack against strays", "A 3/0/0 500m 5km returned ended; B 12/12/0 500m 30km major", []group{
			cars(3, 700, -600), column,
		}},
		{"an attack against refugees", "A 20/0/0 500m 5km major; B 12/12/0 500m 30km major", []group{
			cars(20, 700, -600), column,
		}},
		{"two roads", "B 12/12/0 500m 30km major; B 3/0/0 500m 5km", []group{
			column, cars(3, -700, 600).with(func(g *group) { g.east = 6000 }),
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, backlog := range []bool{false, true} {
				s := newScene(nil)
				s.backlog = backlog
				s.move(c.groups...)
				s.update()
				s.expect(t, c.want)
			}
		})
	}
}

// Would catch a tracker that loses the direction when each vehicle drives half way to the next between two scans.
func TestDenseColumn(t *testing.T) {
	s := newScene(nil)
	s.move(tanks(30, -700, 2600).with(func(g *group) { g.spacing = 40 }))
	if len(s.counts) != 1 {
		t.Fatalf("counted %q", s)
	}
	if in := s.counts[0].Incursion; in.Vehicles < 28 || in.Vehicles > 32 || in.DepthM != gateReachM {
		t.Errorf("counted %q, want about 30 vehicles at the last gate", s)
	}
}

// Would catch a crossing that is dated when it was noticed, which leaves the defender's first shots unprotected.
func TestTimeAndPlace(t *testing.T) {
	s := newScene(nil)
	s.move(tanks(15, -1400, 1400).with(func(g *group) {
		g.east, g.hidden = 800, func(north float64) bool { return math.Abs(north) < 850 }
	}))
	east, north, _ := ground.Offset(road, s.counts[0].Position)
	if late := s.counts[0].Time.Sub(start.Add(140 * time.Second)); late.Abs() > 30*time.Second {
		t.Errorf("the crossing is dated %s late", late)
	}
	if math.Hypot(east-800, north) > 30 {
		t.Errorf("the crossing is %.0f m east and %.0f m north of the road", east, north)
	}
}

// Would catch one period for vehicles and people.
func TestTrickle(t *testing.T) {
	s := newScene(nil)
	for range 3 {
		s.wait(20 * time.Hour)
		s.move(people(1, -700, 350), cars(2, -700, 400))
	}
	s.expect(t, "B 0/0/3 250m 5km")
}

// Would catch a second wave that disappears in a closed verdict, or a restart that forgets or doubles an incursion.
func TestWaves(t *testing.T) {
	s := newScene(nil)
	s.move(cars(12, -700, 600))
	var stored []Count
	if err := treaty.Decode(treaty.Encode(s.counts), treaty.MaxBatch, &stored); err != nil {
		t.Fatal(err)
	}
	s.counter, s.now = New(s.net, stored), start
	s.move(cars(12, -700, 600)) // a node replays the latest batches
	s.expect(t, "B 12/0/0 500m 5km major")

	cleared := s.counts[0].Contest
	cleared.ClosedAt, cleared.Until = s.now, s.now
	s.facts.Contested = treaty.Contests{cleared}
	if Contested(s.counts, s.facts.Contested).Protect("A", treaty.ClassMortar, s.now, road) {
		t.Error("the node's own count outlasts the inquiry")
	}
	s.move(tanks(4, -700, 600))
	s.wait(2 * time.Hour)
	s.move(tanks(5, -700, 600))
	s.expect(t, "B 12/0/0 500m 5km major ended; B 4/4/0 500m 5km; B 5/5/0 500m 5km")
}

// Would catch a buffer that counts as a party's ground.
func TestBuffer(t *testing.T) {
	s := newScene(func(a *treaty.Accord) {
		a.Zones = []treaty.Zone{
			{ID: "buffer", Name: "buffer", Kind: treaty.ZoneBuffer, Band: &treaty.Band{ToMm: 3e6}, From: a.Founded},
		}
	})
	s.move(cars(5, 2100, 4100)) // home from the buffer
	s.expect(t, "")
	s.move(cars(4, -3400, -2600))
	s.expect(t, "")
	s.move(cars(4, -3700, -2600))
	s.expect(t, "B 4/0/0 0m 5km")
}

// Would catch an exception that is ignored, or that hides a column beside the allowed road.
func TestAllowedCrossings(t *testing.T) {
	corner := func(east, north float64) treaty.Position { return level(ground.Shifted(road, east, north, 0)) }
	s := newScene(func(a *treaty.Accord) {
		a.Zones = []treaty.Zone{{
			ID: "bridge", Name: "bridge", Kind: treaty.ZoneExercise, From: a.Founded,
			Ring: []treaty.Position{corner(-200, -99), corner(200, -99), corner(0, 500), corner(-200, -99)},
		}}
		a.Clauses[0].ExceptIn = []string{"bridge"}
		a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptConvoy, AheadNs: int64(time.Hour)}}
	})
	s.facts.Carried = []treaty.CountedNotice{{Since: start.Add(-2 * time.Hour), Notice: treaty.Notice{
		Kind: treaty.ExceptConvoy, From: start, Until: start.Add(time.Hour), Classes: treaty.ExceptConvoy.Excusable(),
		Area: treaty.Circle{Centre: corner(-1000, 0), RadiusM: 300},
	}}}
	s.move(cars(20, -700, 600), tanks(20, -700, 600).with(func(g *group) { g.east = -1000 }))
	s.expect(t, "")
	s.move(tanks(4, -700, 600).with(func(g *group) { g.east = 700 }))
	s.expect(t, "B 4/4/0 500m 5km")
}

// Would catch tracks that slide along an evenly spaced formation, so that it is not counted as a column.
func TestEchelon(t *testing.T) {
	for _, stagger := range []float64{-55, 40, 50} {
		s := newScene(nil)
		s.move(tanks(16, 750, -500).with(func(g *group) {
			g.stagger, g.spacing, g.speed, g.scan, g.nations = stagger, 40, 16, 4, 3
		}))
		if len(s.counts) != 1 || !s.counts[0].Incursion.Major || s.counts[0].Incursion.CameFrom != "A" {
			t.Errorf("16 tanks, %g m abreast, count as %q", stagger, s)
		}
	}
}

// Would catch a track for each frame, which makes a column of a few cars. Also catches neighbours that are taken for
// repetitions because a radar's beam reaches them later.
func TestReportingRates(t *testing.T) {
	for name, change := range map[string]func(*group){
		"two frames a second": func(g *group) { g.scan = 0.5 },
		"video":               func(g *group) { g.scan = 0.04 },
		"numbered video":      func(g *group) { g.scan, g.numbered = 0.04, true },
		"staring radar":       func(g *group) { g.scan, g.sensor = 0.1, treaty.ModalityRadar },
		"rotating radar": func(g *group) {
			g.spacing, g.stagger, g.sweep, g.sensor = 1, 22, 20*time.Millisecond, treaty.ModalityRadar
		},
		"quickly rotating radar": func(g *group) {
			g.spacing, g.stagger, g.sweep, g.sensor, g.scan = 1, 22, 20*time.Millisecond, treaty.ModalityRadar, 0.5
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(nil)
			s.backlog = true // a node's update holds many frames
			s.move(cars(6, -700, 400).with(change))
			s.update()
			s.expect(t, "B 6/0/0 250m 5km")
		})
	}
}
