package sound

import (
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch a stationary receiver whose position scatter creates new stations, and a patrol whose stations are
// mistaken for a dense array with a short detection range.
func TestStandsStill(t *testing.T) {
	j := testFinder(6)
	w := worldtest.New(1, 6, 18, 10_000, 3_000)
	for k := range 10 {
		for i := range w.At {
			d := w.Base(i, float64(10*k))
			east := 4 * w.Rand.NormFloat64()
			if i%2 == 0 {
				east = 30 * float64(k)
			}
			d.Pose.Position = ground.Shifted(d.Pose.Position, east, 4*w.Rand.NormFloat64(), 4*w.Rand.NormFloat64())
			d.Arrival = &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast}
			w.Add(w.Nation(i), d)
		}
	}
	b := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
	if want := 9 + 9*10; len(b.stations) != want {
		t.Errorf("%d stations, want %d", len(b.stations), want)
	}
	s := b.sceneOf(b.Everybody(), nil)
	for _, c := range s.clusters() {
		if c.reachM < 5000 {
			t.Errorf("%d stations hear %.0f m far", len(c.sensors), c.reachM)
		}
	}
}
