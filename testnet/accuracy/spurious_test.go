package accuracy

import (
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
)

// Three nations' short tracks of an airliner, if extrapolated as a shell's, meet at one point. Would catch a gun found
// there.
func TestAirlinerLeadsBackToNoGun(t *testing.T) {
	t.Parallel()
	s := newAirScene(7103<<32+963, trickKm, 4*time.Minute)
	n, err := s.play(roster{7, 2}, s.aircraft())
	if err != nil {
		t.Fatal(err)
	}
	if verdicts := n.verdicts(); len(verdicts) != 1 || !verdicts[0].Passage {
		t.Errorf("%+v, want the passage alone", verdicts)
	}
}

// A liar reports a drone in the place of a flock. Honest receivers hear a true drone in the same direction.
func TestFlockInFrontOfADrone(t *testing.T) {
	t.Parallel()
	s := newAirScene(2, trickKm, 3*time.Minute)
	drone := *s.add(scenario.FlyerSmallDrone, "A", 10*time.Second, 20, straight(9, 1000, 1000, 150)...)
	lie := *s.add(scenario.FlyerBirds, "A", 10*time.Second, 20, straight(6, 1000, 1000, 150)...)
	lie.Kind = scenario.FlyerSmallDrone
	n, err := s.play(roster{4, 1}, s.with(drone, lie))
	if err != nil {
		t.Fatal(err)
	}
	if verdicts := n.verdicts(); len(verdicts) != 1 {
		t.Errorf("%+v, want the drone alone", verdicts)
	}
}

// Four noise picks of one nation may fit a position by chance. Another nation's copies must not turn them into an
// event.
func TestCopiedNoiseIsNoEvent(t *testing.T) {
	t.Parallel()
	s := newAirScene(1, trickKm, time.Minute)
	s.listen()
	s.Sensors.AirRadars, s.Noise = 0, scenario.Noise{}
	s.Events = []scenario.EventSpec{{ID: "fit", Kind: scenario.KindMortar, Side: "A", At: 10 * time.Second, AlongKm: 8, OffM: 900}}
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	liar, copied := n.net.Nations()[0], n.net.Nations()[1]
	n.ev = slices.DeleteFunc(n.ev, func(e attribution.Evidence) bool {
		return e.Nation != copied || e.Detection.Arrival == nil
	})[:4]
	for _, e := range n.ev {
		e.Nation = liar
		n.ev = append(n.ev, e)
	}
	if verdicts := n.verdicts(); len(verdicts) > 0 {
		t.Errorf("%+v, want no verdict", verdicts)
	}
}

// A silent liar claims so many microphones that a mortar's few arrivals could be noise. Radars track the same rounds,
// and each round must still yield one event.
func TestFaintAndTrackedShotIsOneEvent(t *testing.T) {
	t.Parallel()
	s := farScene(3, 1, 2, 3)
	s.Noise.FalsePerHour = 0
	s.Events = []scenario.EventSpec{{
		ID: "mortar", Kind: scenario.KindMortar, Side: "A", At: 20 * time.Second, AlongKm: 10, OffM: 2500,
		ImpactAlongKm: 10, ImpactOffM: 1500,
	}}
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range n.ev {
		for i := 0; i < 3 && e.Detection.Status != nil; i++ {
			e.Nation, e.Detection = n.net.Nations()[0], new(*e.Detection)
			e.Detection.Sensor += "x"
			e.Ref.Index += 1 << 20
			n.ev = append(n.ev, e)
		}
	}
	events := slices.DeleteFunc(n.judge.Associate(n.ev), func(e attribution.Event) bool {
		return e.Time.Sub(n.truth[0].Time).Abs() > time.Second
	})
	if len(events) != 1 {
		t.Errorf("%d events of one round", len(events))
	}
}
