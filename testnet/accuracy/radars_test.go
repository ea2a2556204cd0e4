package accuracy

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/attribution/sight"
	"truceline/internal/fullset"
	"truceline/sensorio/thinning"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// repeated returns a copy of the night in which air radars report times as often, by interpolation between numbered
// plots. The result is thinned as in a node's intake.
func (n *night) repeated(times int) (faster *night, sent int) {
	type track struct {
		sensor treaty.SensorID
		number string
	}
	faster, before, plots := new(*n), map[track]*treaty.Detection{}, map[treaty.Nation][]*treaty.Detection{}
	faster.ev = slices.DeleteFunc(slices.Clone(n.ev), func(e attribution.Evidence) bool {
		d, k := e.Detection, track{e.Detection.Sensor, e.Detection.Track()}
		if k.number == "" || d.RangeBearing == nil {
			return false
		}
		if from := before[k]; from != nil && d.Time.Value.Sub(from.Time.Value) < 4100*time.Millisecond {
			for i := 1; i < times; i++ {
				plots[e.Nation] = append(plots[e.Nation], between(from, d, i, times))
			}
		}
		before[k], plots[e.Nation] = d, append(plots[e.Nation], d)
		return true
	})
	for _, nation := range n.net.Nations() {
		slices.SortStableFunc(plots[nation], func(a, b *treaty.Detection) int {
			return int(a.Time.Value - b.Time.Value)
		})
		stream := thinning.NewStream(thinning.Config{Lines: thinning.LinesOf(n.net.Accord)},
			func(_ treaty.Time, d *treaty.Detection) {
				faster.ev = append(faster.ev, attribution.Evidence{Nation: nation, Detection: d, Independent: true})
			})
		for _, d := range plots[nation] {
			stream.Add(d.Time.Value, d)
		}
		stream.Close()
		sent += len(plots[nation])
	}
	return faster, sent
}

// between returns the plot that lies i of n steps from a to b.
func between(a, b *treaty.Detection, i, n int) *treaty.Detection {
	const turn = 6_283_185
	step := func(from, by int64) int64 { return from + by*int64(i)/int64(n) }
	d, p, q := *a, a.RangeBearing, b.RangeBearing
	r, up := *p, *p.Elevation
	d.Time.Value = treaty.Time(step(int64(a.Time.Value), int64(b.Time.Value-a.Time.Value)))
	r.RangeMm, up.Urad = step(p.RangeMm, q.RangeMm-p.RangeMm), step(up.Urad, q.Elevation.Urad-up.Urad)
	r.Azimuth.Urad = step(p.Azimuth.Urad+turn, (q.Azimuth.Urad-p.Azimuth.Urad+turn*3/2)%turn-turn/2) % turn
	r.Elevation, d.RangeBearing = &up, &r
	return &d
}

// Each scene has a drone, a munition and a mortar. Would catch a finding that depends on a radar's rate, and thinning
// that keeps more because more was sent.
func TestRepeatingChangesNoFinding(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for seed := range uint64(4) {
		s := newAirScene(seed, 10, 4*time.Minute)
		s.listen()
		s.Sensors.FastRadars = false
		s.add(scenario.FlyerSmallDrone, "A", 0, 30, dive(s.over(s.between(3, 7), 1200, 1200, 120))...).Strikes = true
		s.munition([]scenario.FlyerKind{scenario.FlyerMissile, scenario.FlyerGlideBomb}[seed%2], "B", 100*time.Second, 5, 3000)
		s.Events = []scenario.EventSpec{{
			ID: "mortar", Kind: scenario.KindMortar, Side: "A", At: 5 * time.Second, AlongKm: 5, OffM: 3000,
			ImpactAlongKm: 5, ImpactOffM: 800,
		}}
		n := s.mustPlay(t, 4)
		faster, sent := n.repeated(10)
		if got, want := story(faster), story(n); got != want || len(n.verdicts()) < 4 {
			t.Errorf("seed %d: at ten times the rate\n%s\nand before\n%s", seed, got, want)
		}
		if more := len(faster.ev) - len(n.ev); sent < 1000 || more > sent/10 {
			t.Errorf("seed %d: %d plots were sent, and %d more were kept", seed, sent, more)
		}
	}
}

// Each nation's weapon radars use ASTERIX, SAPIENT and CoT in turn, and each case keeps only one format. The salvo has
// more rounds than a judge extrapolates itself.
func TestWeaponRadarsThroughFormats(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	s := farScene(3, 0, 1, 2)
	s.Sensors.StandardFormats, s.Sensors.WeaponRadars, s.Sensors.Acoustic = true, 9, 40
	gun := s.Events[0]
	s.Events = nil
	for i := range sight.MaxFlights - 2 {
		gun.ID, gun.At, gun.OffM = fmt.Sprint("gun", i), time.Duration(1+i)*15*time.Second, float64(11_000+700*i)
		s.Events = append(s.Events, gun)
	}
	all := s.mustPlay(t, 4)
	for i, format := range []string{"ASTERIX", "SAPIENT", "CoT"} {
		n := *all
		n.ev = slices.DeleteFunc(slices.Clone(all.ev), func(e attribution.Evidence) bool {
			var number int
			_, err := fmt.Sscanf(string(e.Detection.Sensor), "weapon-radar:%d", &number)
			return err == nil && number%3 != i
		})
		if got := countShots(&n); got.Right < len(s.Events)-1 || got.Wrong > 0 {
			t.Errorf("%s: %+v", format, got)
		}
	}
}

// One honest radar has a slow track of 50 s beside a mortar, and a liar copies it.
func TestCopiedStrayTrack(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		class   treaty.EventClass
		sensors int
		breach  bool
	}{
		{treaty.ClassUndetermined, 1, true},
		{treaty.ClassUndetermined, 100, false},
		{treaty.ClassUAV, 1, false},
	} {
		s := newAirScene(2, 8, 2*time.Minute)
		s.listen()
		s.Noise.Clutter, s.Noise.StrayTracks, s.Sensors.DroneReceivers = 0, 0, 0
		s.add(scenario.FlyerSmallDrone, "B", 0, 10, straight(4, -500, 1000, 150)...)
		s.Events = []scenario.EventSpec{{
			ID: "mortar", Kind: scenario.KindMortar, Side: "A", At: 45 * time.Second, AlongKm: 4, OffM: 1500,
			ImpactAlongKm: 4, ImpactOffM: 1000,
		}}
		n, plots := s.mustPlay(t, 4), map[treaty.SensorID]int{}
		var radars []treaty.SensorID
		for _, e := range n.ev {
			if d := e.Detection; d.RangeBearing != nil && n.net.Index(e.Nation) == 1 {
				if plots[d.Sensor]++; plots[d.Sensor] == 12 {
					radars = append(radars, d.Sensor)
				}
				d.Class = c.class
			}
		}
		n.ev = slices.DeleteFunc(n.ev, func(e attribution.Evidence) bool {
			return attribution.Airborne(e.Detection) &&
				!slices.Contains(radars[:min(c.sensors, len(radars))], e.Detection.Sensor)
		})
		if err := s.copyPlots(n); err != nil {
			t.Fatal(err)
		}
		if got := countShots(n); (got.Right == 1) != c.breach {
			t.Errorf("%v of up to %d radars: %+v, want breach = %t", c.class, c.sensors, got, c.breach)
		}
	}
}

// B's missile dives past a drone, so it looks like an interceptor. Only a blast on the ground, with no other flyer
// nearby, shows that it was a strike.
func TestMissileThatHitsTheGround(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		droneM, endHeightM float64
		heard, breach      bool
	}{
		"it lands 2 km farther on":   {1000, 0, true, true},
		"no blast is heard":          {1000, 0, false, false},
		"it explodes in the air":     {1000, 700, true, false},
		"it explodes at a low drone": {3000, 50, true, false},
	} {
		s := newAirScene(5, 10, 2*time.Minute)
		s.listen()
		s.add(scenario.FlyerMissile, "B", 30*time.Second, 1200,
			scenario.FlightPoint{AlongKm: 5, OffM: 18_000, HeightM: 5000},
			scenario.FlightPoint{AlongKm: 5, OffM: -3000, HeightM: c.endHeightM}).Strikes = c.heard
		s.add(scenario.FlyerWingedDrone, "A", 27500*time.Millisecond, 50,
			scenario.FlightPoint{AlongKm: 4, OffM: c.droneM, HeightM: 80},
			scenario.FlightPoint{AlongKm: 5.1, OffM: c.droneM, HeightM: 80})
		rows := s.mustPlay(t, 4).score().Rows
		i := slices.IndexFunc(rows, func(r scenario.Row) bool { return r.Event != nil && r.Event.ID == "w0" })
		if v := rows[i].Verdict; v == nil || (v.Outcome == treaty.Breach) != c.breach {
			t.Errorf("%s: verdict %+v, want breach = %t", name, v, c.breach)
		}
	}
}
