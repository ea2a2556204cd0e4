package accuracy

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

func (s *airScene) mustPlay(t *testing.T, nations int) *night {
	t.Helper()
	n, err := nightOf(s.Scenario, nations)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// A rifle fires at a drone that is in sight for 15 s, under an accord without the exception for air defence. Would
// catch a defender that is accused although the short tracks cannot be one radar's clutter and a liar's copy of it.
func TestBrieflyTrackedTarget(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		modality treaty.Modality
		nations  int
		want     string
	}{
		{treaty.ModalityRadar, 2, "BREACH B"},
		{treaty.ModalityRadar, 3, "INCONCLUSIVE AIR_DEFENCE"},
		{treaty.ModalityCamera, 1, "BREACH B"},
		{treaty.ModalityCamera, 2, "INCONCLUSIVE AIR_DEFENCE"},
	} {
		s := newAirScene(1, 8, time.Minute)
		s.listen()
		s.Terms.NoPassage, s.Sensors.Acoustic, s.Noise.Clutter = false, 100, 0
		s.add(scenario.FlyerSmallDrone, "A", 10*time.Second, 20, straight(4, -500, 800, 120)...)
		s.Events = []scenario.EventSpec{
			{ID: "rifle", Kind: scenario.KindSmallArms, Side: "B", At: 24 * time.Second, AlongKm: 4, OffM: 1500},
		}
		n := s.mustPlay(t, 4)
		n.ev = slices.DeleteFunc(n.ev, func(e attribution.Evidence) bool {
			return attribution.Airborne(e.Detection) && n.net.Index(e.Nation) >= c.nations
		})
		for _, e := range n.ev {
			if attribution.Airborne(e.Detection) {
				e.Detection.Modality = c.modality
			}
		}
		if got := story(n); got != c.want {
			t.Errorf("%s of %d nations: got %q, want %q", c.modality, c.nations, got, c.want)
		}
	}
}

// Receivers along the line see a flock and a distant drone in one direction. Would catch a verdict on the flock.
func TestBirdsBeforeADistantDrone(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		s := newAirScene(seed, trickKm, 3*time.Minute)
		s.add(scenario.FlyerBirds, "A", 0, 20, straight(7, 1500, 1500, 150)...)
		s.add(scenario.FlyerSmallDrone, "B", 0, 20, straight(9.5, 1500, 1500, 150)...)
		if got, want := story(s.mustPlay(t, 4)), "INCONCLUSIVE passage small_drone from:B OWNER_UNKNOWN"; got != want {
			t.Errorf("seed %d: got %q, want %q", seed, got, want)
		}
	}
}

// Radars without elevation classify a fast drone as a vehicle. Would catch a second verdict, on a vehicle.
func TestDroneClassifiedAsVehicle(t *testing.T) {
	t.Parallel()
	for seed := range uint64(4) {
		s := newAirScene(seed, 8, 2*time.Minute)
		s.Terms.NoCrossing = true
		s.add(scenario.FlyerSmallDrone, "A", 0, 33, straight(4, 1500, 1500, 240)...)
		n := s.mustPlay(t, 4)
		for _, e := range n.ev {
			if d := e.Detection; d.RangeBearing != nil && d.RangeBearing.Elevation == nil {
				d.Class = treaty.ClassVehicle
			}
		}
		if got := story(n); !strings.Contains(got, "passage") || strings.Contains(got, ";") {
			t.Errorf("seed %d: got %q, want one passage", seed, got)
		}
	}
}
