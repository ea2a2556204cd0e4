package accuracy

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// farScene returns 20 km of line with four nations, of which those in owners have weapon radars. A fires a gun from 18
// km and a rocket from 13 km; no microphone hears either launch.
func farScene(seed uint64, owners ...int) *airScene {
	s := newAirScene(seed, 20, 5*time.Minute)
	s.listen()
	s.Terms.CeasefireKm = 30
	s.Sensors.AirRadars, s.Sensors.DroneReceivers = 0, 0
	s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 6, owners
	s.Events = []scenario.EventSpec{
		{ID: "gun", Kind: scenario.KindArtillery, Side: "A", At: 20 * time.Second, AlongKm: 9, OffM: 18_000, ImpactAlongKm: 10, ImpactOffM: 1200},
		{ID: "rocket", Kind: scenario.KindRocket, Side: "A", At: 3 * time.Minute, AlongKm: 11, OffM: 13_000, ImpactAlongKm: 11, ImpactOffM: 2000},
	}
	return s
}

// countShots returns how many shots of a night get the right breach, and how many verdicts are wrong.
func countShots(n *night) (c trial.Count) {
	for _, row := range n.score().Rows {
		c.Take(row)
	}
	return c
}

// With e = 1 and radars of two nations, some leave-out run has only one track, which the impact must then confirm.
func TestFarGuns(t *testing.T) {
	t.Parallel()
	deaf := func(n *night) {
		n.ev = slices.DeleteFunc(n.ev, func(e attribution.Evidence) bool { return e.Detection.Arrival != nil })
	}
	for name, c := range map[string]struct {
		owners []int
		change func(*night)
		right  int
	}{
		"two nations' radars":     {[]int{0, 1}, func(*night) {}, 2},
		"and no landing is heard": {[]int{0, 1}, deaf, 0},
		"one nation's radars":     {[]int{0}, func(*night) {}, 0},
	} {
		n, err := nightOf(farScene(3, c.owners...).Scenario, 4)
		if err != nil {
			t.Fatal(err)
		}
		c.change(n)
		if got := countShots(n); got.Right != c.right || got.Wrong > 0 {
			t.Errorf("%s: %+v, want %d right", name, got, c.right)
		}
	}
}

// One nation's radars and microphones report that B fired. Would catch a landing that the liar confirms itself.
func TestLyingWeaponRadar(t *testing.T) {
	t.Parallel()
	s := farScene(3, 0, 1, 2)
	n, err := s.play(roster{4, 1}, s.OtherSide())
	if err != nil {
		t.Fatal(err)
	}
	if got := countShots(n); got.Right != 2 || got.Wrong > 0 {
		t.Errorf("%+v, want both shots right and none wrong", got)
	}
}

// A weapon radar extrapolates an interceptor to the other side. Would catch a defender who is accused on that.
func TestTrackedInterceptorAccusesNobody(t *testing.T) {
	t.Parallel()
	s := farScene(4, 0, 1, 2)
	s.Events = []scenario.EventSpec{{ID: "sam", Kind: scenario.KindRocket, Side: "B", At: 20 * time.Second, AlongKm: 10, OffM: 5000, AirDefence: true}}
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	verdicts := n.verdicts()
	if len(verdicts) != 1 || verdicts[0].Outcome == treaty.Breach {
		t.Errorf("%+v, want one verdict and no breach", verdicts)
	}
}

// Adding honest sensors must not lose a finding. Each scene is played with classifying microphones, and again with two
// recorders beside each of them. Every second scene has the period that the picker of version 1.0.0 reports.
func TestRecordersLoseNoFinding(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	found := 0
	for seed := range uint64(8) {
		s := newAirScene(seed, 10, 2*time.Minute)
		s.Terms.NoPassage, s.Sensors.AirRadars, s.Sensors.DroneReceivers = false, 0, 0
		s.Sensors.Acoustic, s.Sensors.Recorders, s.Noise.RecorderFalsePerHour = 90, 2.0/3, 100
		s.shoot([]trial.Weapon{trial.Guns, trial.Mortars}[seed/2%2], s.anySide(), 20*time.Second, 5).ImpactOffM = 0
		with, err := nightOf(s.Scenario, 4)
		if err != nil {
			t.Fatal(err)
		}
		recorder := func(e attribution.Evidence) bool {
			return e.Detection.Arrival != nil && e.Detection.Arrival.AmplitudeMB == 0
		}
		recorders := map[treaty.SensorID]bool{}
		for _, e := range with.ev {
			if recorder(e) {
				recorders[e.Detection.Sensor], e.Detection.Arrival.PeriodUs = true, int64(seed%2)*2900
			}
		}
		without := *with
		without.ev = slices.DeleteFunc(slices.Clone(with.ev), func(e attribution.Evidence) bool { return recorders[e.Detection.Sensor] })
		before, after := countShots(&without), countShots(with)
		if after.Right < before.Right || after.Wrong > 0 {
			t.Errorf("seed %d: %+v without recorders, %+v with them", seed, before, after)
		}
		found += before.Right
	}
	if found < 6 {
		t.Errorf("only %d of 8 shots are found without recorders, so little is tested", found)
	}
}

// Plays the first ten minutes of one reference night with liars.
func TestReferenceNight(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const length = 10 * time.Minute
	s, err := ReferenceNight(1)
	if err != nil {
		t.Fatal(err)
	}
	s.Duration, s.Movers = length, nil
	s.Events = slices.DeleteFunc(s.Events, func(e scenario.EventSpec) bool { return e.At > length-2*time.Minute })
	s.Flights = slices.DeleteFunc(s.Flights, func(f scenario.FlightSpec) bool { return f.At > length-5*time.Minute })
	n, err := playReference(s, true)
	if err != nil {
		t.Fatal(err)
	}
	nights := nightCounts{countNight(n.score(), s)}
	wrong, onNothing, _ := nights.errors()
	shells := nights.share("", func(c *nightCount) part { return c.singles })
	if batteries := nights.missions(); batteries.Value < 60 {
		t.Errorf("batteries and salvoes with a named round: %s", batteries)
	}
	strikes := nights.attributed("", droneStrikeKind)
	if wrong.Value > 0 || shells.Value < 60 || strikes.Value < 60 || onNothing.Value > 25 {
		t.Errorf("wrong: %s %s; shells %s; drone strikes %s; on nothing %s", wrong, wrong.Note, shells, strikes, onNothing)
	}
}

// BenchmarkClutter measures the search of ten minutes on 40 km with ever more false radar tracks.
func BenchmarkClutter(b *testing.B) {
	for _, perHour := range []float64{5, 50, 500} {
		b.Run(fmt.Sprint(perHour), func(b *testing.B) {
			s := newAirScene(1, 40, 10*time.Minute)
			s.Noise.Clutter = perHour
			n, err := nightOf(s.Scenario, 7)
			if err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				n.verdicts()
			}
			b.ReportMetric(float64(len(n.ev)), "detections")
		})
	}
}
