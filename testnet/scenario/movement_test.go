package scenario

import (
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
	"truceline/treaty/lint"
	"truceline/treaty/treatytest"
)

func movement(t *testing.T) *Scenario {
	t.Helper()
	s, err := Builtin("movement")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestMovement catches a missing or unintended breach in the scenario, and one that too few sensors see to judge it.
func TestMovement(t *testing.T) {
	s := movement(t)
	want := map[string]Kind{
		"v1": KindCrossing, "p1": KindCrossing, "d1": KindFlight, "d3": KindFlight,
		"k1": KindPresence,
	}
	for seed := uint64(1); seed <= 10; seed++ {
		s.Seed = seed
		truth := play(t, s, 7).Truth
		if len(truth) != len(s.Movers) { // two movers share one event, and one drone adds a strike
			t.Errorf("seed %d: %d events for %d movers", seed, len(truth), len(s.Movers))
		}
		for _, e := range truth {
			if e.ID == "d3-strike" {
				if e.Kind != KindStrike || e.Expect != ExpectOpen || e.Party != "B" || !e.Seeable() {
					t.Errorf("seed %d: the strike is %+v", seed, e)
				}
				continue
			}
			kind, breach := want[e.ID]
			if !breach {
				kind = KindMovement
			}
			if e.Kind != kind || (e.Expect == ExpectBreach) != breach || !breach && e.Expect != ExpectNoBreach {
				t.Errorf("seed %d: %s is a %s, expected is %s; want a %s", seed, e.ID, e.Kind, e.Expect, kind)
			}
			if breach && (e.Nations < 4 || !e.Seeable() || e.LastArrival.Sub(e.Time) > 30*time.Second) {
				t.Errorf("seed %d: %s of %s is seen by %d nations, the last %s after it began", seed, e.Kind, e.ID,
					e.Nations, e.LastArrival.Sub(e.Time))
			}
		}
	}
}

// TestTraps catches a supposedly innocent mover that breaks the accord when measured against the accord's own line. It
// also catches one so near to a true breach of its party that a false accusation would be scored as right.
func TestTraps(t *testing.T) {
	s := movement(t)
	truth := play(t, s, 7).Truth
	line := s.Terms.line()
	for _, m := range s.Movers {
		i := slices.IndexFunc(truth, func(e Event) bool { return e.ID == m.ID })
		if m.With != "" || truth[i].Expect != ExpectNoBreach {
			continue
		}
		way := s.Terms.mover(m)
		for at := time.Duration(0); at < s.Duration; at += time.Second {
			plane, there := way.where(at)
			if !there {
				continue
			}
			pos := s.Terms.at(plane)
			along, _ := s.Terms.fromPlane(plane)
			north := offset(s.Terms.at(s.Terms.toPlane(along, 0)), pos).y > 0
			far := fromLine(pos, line)
			if north != (m.Side == "A") || m.Kind == MoverTank && far < 3000 || m.Kind == MoverDrone && far < 1000 {
				t.Fatalf("%s of %s is %.0f m from the line at %s, north of it: %v", m.ID, m.Side, far, at, north)
			}
			for k := range truth {
				e := &truth[k]
				dt, dm := gate(e)
				when := treaty.TimeOf(s.Start.Add(at))
				if e.Expect == ExpectBreach && string(e.Party) == m.Side && category(e.Class) == category(way.class) &&
					when.Sub(e.Time).Abs() <= dt && wgs84.Apart(e.Position, pos) <= dm {
					t.Fatalf("%s at %s is within the gate of %s", m.ID, at, e.ID)
				}
			}
		}
	}
}

// TestActs catches errors in the true events: a short step over the line that counts as a clear breach, a tank beyond
// the line that gets only one act, a permitted flight or crossing that counts as a breach, and a detected mover under
// cover.
func TestActs(t *testing.T) {
	s := movement(t)
	walk := func(kind MoverKind, far float64) []MoverSpec {
		return []MoverSpec{{
			ID: "x", Kind: kind, Side: "A", SpeedMS: 3,
			Path: []Waypoint{{AlongKm: 6, OffM: 400}, {AlongKm: 6, OffM: far}},
		}}
	}
	everywhere := []CoverSpec{{Side: "A", AlongKm: [2]float64{0, 12}, OffM: [2]float64{-5000, 5000}}}
	for _, c := range []struct {
		name  string
		move  []MoverSpec
		cover []CoverSpec
		free  bool // the accord has no clauses on movement
		want  []string
	}{
		{"a car that goes 60 m over", walk(MoverVehicle, -60), nil, false, []string{"crossing breach or inconclusive"}},
		{"a car that goes 300 m over", walk(MoverVehicle, -300), nil, false, []string{"crossing breach"}},
		{
			"a car that goes 300 m over where it may", walk(MoverVehicle, -300), nil, true,
			[]string{"movement no breach"},
		},
		{"a tank that goes over", walk(MoverTank, -300), nil, false, []string{"presence breach", "crossing breach"}},
		{"a tank that nobody sees", walk(MoverTank, 200), everywhere, false, []string{"presence breach, unseen"}},
		{"a drone where it may fly", walk(MoverDrone, -300), nil, true, []string{"movement no breach"}},
		{"a drone over a wood", walk(MoverDrone, -300), everywhere, false, []string{"flight breach"}},
	} {
		s.Movers, s.Cover = c.move, c.cover
		s.Terms.NoCrossing, s.Terms.NoTanks, s.Terms.NoFlightKm = !c.free, !c.free, 1
		if c.free {
			s.Terms.NoFlightKm = 0
		}
		var got []string
		for _, e := range play(t, s, 7).Truth {
			word := string(e.Kind) + " " + e.Expect.String()
			if !e.Seeable() {
				word += ", unseen"
			}
			got = append(got, word)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// TestMovementSame catches movers or ground sensors whose random draws do not depend on the seed alone.
func TestMovementSame(t *testing.T) {
	s := movement(t)
	a := play(t, s, 7)
	if !reflect.DeepEqual(a, play(t, s, 7)) {
		t.Fatal("two nights of one seed differ")
	}
	s.Seed++
	if reflect.DeepEqual(a.Feed, play(t, s, 7).Feed) {
		t.Fatal("another seed makes the same night")
	}
}

// TestMovementAccord catches movement clauses that never apply, or that name no party for a crossing, flight or tank.
func TestMovementAccord(t *testing.T) {
	s := movement(t)
	a, err := s.Accord(treatytest.Accord(7, nil).Members, treaty.TimeOf(s.Start.Add(-time.Hour)))
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range lint.Rules(a) {
		if p.Level == lint.Error {
			t.Errorf("%s: %s", p.Where, p.Text)
		}
	}
	rules := treaty.NewRules(a)
	withdrawalB := slices.IndexFunc(a.Zones, func(z treaty.Zone) bool { return z.ID == "withdrawal-b" })
	for _, c := range []struct {
		act    treaty.Act
		class  treaty.EventClass
		holder int // the party that holds the ground; the offender is always B
		want   treaty.ClauseID
	}{
		{treaty.ActCrossing, treaty.ClassPerson, 0, "3"},
		{treaty.ActCrossing, treaty.ClassVehicle, 0, "3"},
		{treaty.ActFlight, treaty.ClassUAV, 0, "4"},
		{treaty.ActPresence, treaty.ClassTank, 1, "5"},
	} {
		spot := treaty.Spot{Odds: treaty.Whole, LineMm: 500_000}
		spot.Holds[c.holder] = treaty.Whole
		spot.Rings.Add(withdrawalB)
		charges := rules.Weigh(&treaty.Conduct{
			Act: c.act, Time: treaty.TimeOf(s.Start), Owner: [2]treaty.PPB{0, treaty.Whole},
			Places:  []treaty.Spot{spot},
			Weapons: []treaty.Hypothesis{{Class: c.class, Odds: treaty.Whole}},
		}, &treaty.LedgerFacts{})
		for _, ch := range charges {
			if hit := ch.Inapplicable == 0 && ch.Class == treaty.Whole && ch.Place[1] == treaty.Whole; hit != (ch.Clause.ID == c.want) {
				t.Errorf("%s of a %s: clause %s holds: %v", c.act, c.class, ch.Clause.ID, hit)
			}
		}
	}
}

// TestClutter catches radars that produce no clutter, or only isolated false plots.
func TestClutter(t *testing.T) {
	s := movement(t)
	s.Movers = nil
	runs := 0
	for _, feed := range play(t, s, 7).Feed {
		last := map[treaty.SensorID]treaty.Time{}
		for _, f := range feed {
			d := f.Detection
			if d.RangeBearing == nil {
				continue
			}
			if gap := d.Time.Value.Sub(last[d.Sensor]).Abs(); gap < 4100*time.Millisecond {
				runs++
			}
			last[d.Sensor] = d.Time.Value
		}
	}
	if runs < 20 {
		t.Errorf("%d plots of nothing follow on another", runs)
	}
	s.Noise.Clutter = 0
	for k, feed := range play(t, s, 7).Feed {
		if slices.ContainsFunc(feed, func(f Timed) bool {
			return f.Detection.RangeBearing != nil || f.Detection.Location != nil
		}) {
			t.Errorf("%s sees something where nothing moves", k)
		}
	}
}

// TestOtherSide catches a mirrored scenario in which the movers keep their party.
func TestOtherSide(t *testing.T) {
	s := movement(t)
	truth, told := play(t, s, 7).Truth, play(t, s.OtherSide(), 7).Truth
	for _, e := range truth {
		i := slices.IndexFunc(told, func(o Event) bool { return o.ID == e.ID })
		if told[i].Party == e.Party || told[i].Kind != e.Kind {
			t.Errorf("%s: %s by %s is told as %s by %s", e.ID, e.Kind, e.Party, told[i].Kind, told[i].Party)
		}
	}
}

// TestSightings catches plots and fixes that match no mover, errors that differ from the stated ones, and radars
// without an azimuth bias.
func TestSightings(t *testing.T) {
	s := movement(t)
	s.Noise = Noise{}
	night := play(t, s, 7)
	var movers []*mover
	for _, m := range s.Movers {
		movers = append(movers, s.Terms.mover(m))
	}
	off := map[treaty.Modality][]float64{} // position errors in standard deviations
	turned := map[treaty.SensorID][]float64{}
	for _, feed := range night.Feed {
		for _, f := range feed {
			d := f.Detection
			if d.RangeBearing == nil && d.Location == nil {
				continue
			}
			best, turn := math.Inf(1), 0.0
			for _, m := range movers {
				plane, there := m.where(d.Time.Value.Std().Sub(s.Start))
				if !there {
					continue
				}
				pos := s.Terms.at(plane)
				o := offset(d.Pose.Position, pos)
				if r := d.RangeBearing; r != nil {
					az := math.Remainder(float64(r.Azimuth.Urad)/1e6-math.Atan2(o.x, o.y), 2*math.Pi)
					far := (float64(r.RangeMm)/1000 - math.Sqrt(o.x*o.x+o.y*o.y+
						o.z*o.z)) / (float64(r.SigmaRangeMm) / 1000)
					if e := math.Hypot(az/(float64(r.Azimuth.SigmaUrad)/1e6), far); e < best {
						best, turn = e, az
					}
					continue
				}
				e, c := offset(pos, d.Location.Position), d.Location.Covariance
				ee, en, nn := float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
				best = min(best, math.Sqrt((e.x*e.x*nn-2*e.x*e.y*en+e.y*e.y*ee)/(ee*nn-en*en)))
			}
			off[d.Modality] = append(off[d.Modality], best)
			if d.RangeBearing != nil {
				turned[d.Sensor] = append(turned[d.Sensor], turn)
			}
		}
	}
	for _, m := range []treaty.Modality{treaty.ModalityRadar, treaty.ModalityCamera, treaty.ModalityPassiveRF} {
		e := slices.Sorted(slices.Values(off[m]))
		if len(e) < 200 {
			t.Fatalf("%d sightings by %s", len(e), m)
		}
		half, most := e[len(e)/2], e[len(e)*99/100]
		t.Logf("%s: %d sightings, half within %.2f sigmas, 99 %% within %.1f", m, len(e), half, most)
		if half < 0.8 || half > 1.9 || most < 3.1 || most > 15 { // a 2-D normal error gives 1.18 and 3.03
			t.Errorf("%s: half of the errors are within %.2f sigmas, 99 %% within %.1f", m, half, most)
		}
	}
	wrong := 0
	for _, v := range turned {
		slices.Sort(v)
		mid := math.Abs(v[len(v)/2])
		if mid > 0.25*deg {
			t.Errorf("a radar is turned by %.2f degrees", mid/deg)
		}
		if mid > 0.05*deg {
			wrong++
		}
	}
	if wrong < 4 {
		t.Errorf("only %d of %d radars are turned", wrong, len(turned))
	}
}

// TestScoreMovers catches a scorer that accepts a false accusation, or matches a verdict on a sound to a mover.
func TestScoreMovers(t *testing.T) {
	truth := play(t, movement(t), 7).Truth
	about := func(id string, party treaty.Party, class treaty.EventClass, late time.Duration) Judged {
		e := truth[slices.IndexFunc(truth, func(e Event) bool { return e.ID == id })]
		pos := e.Position
		pos.LatE7 += 80_000 // 890 m to the north
		return Judged{ID: id, Outcome: treaty.Breach, Party: party, Class: class, Time: e.Time.Add(late), Position: pos}
	}
	noise := about("v1", "", treaty.ClassUndetermined, 0)
	noise.Outcome = treaty.Inconclusive
	lie := about("v1", "", treaty.ClassVehicle, 0)
	lie.Outcome = treaty.Inconclusive
	for _, c := range []struct {
		name string
		in   []Judged
		want Result
		ok   bool
	}{
		{"found well beyond the line", []Judged{about("v1", "B", treaty.ClassVehicle, time.Minute)}, ResultRight, true},
		{
			"with a noise beside it",
			[]Judged{noise, about("v1", "B", treaty.ClassVehicle, time.Minute)},
			ResultRight,
			true,
		},
		{
			"with a lie nearer to it",
			[]Judged{lie, about("v1", "B", treaty.ClassVehicle, time.Minute)},
			ResultRight,
			true,
		},
		{"the other party", []Judged{about("v1", "A", treaty.ClassVehicle, 0)}, ResultWrong, false},
		{
			"found twice",
			[]Judged{about("d1", "A", treaty.ClassUAV, 0), about("d1", "A", treaty.ClassUAV, time.Minute)},
			ResultTwice, false,
		},
		{"much later", []Judged{about("d1", "A", treaty.ClassUAV, 2*time.Minute)}, ResultWrong, false},
		{"a patrol blamed", []Judged{about("r1", "A", treaty.ClassVehicle, 0)}, ResultWrong, false},
		{"a shot where a drone flew", []Judged{about("d1", "A", treaty.ClassMortar, 0)}, ResultWrong, false},
	} {
		got := Score(truth, c.in)
		if got.Count[c.want] != 1 || got.OK() != c.ok {
			t.Errorf("%s: %v, ok %v; want %s, %v", c.name, got.Count, got.OK(), c.want, c.ok)
		}
	}
	if n := Score(truth, nil).Count[ResultMissed]; n != 5 {
		t.Errorf("without verdicts %d breaches are missed, want 5", n)
	}
}
