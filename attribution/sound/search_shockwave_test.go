package sound

import (
	"slices"
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Half of the microphones have no classifier. Would catch their arrivals of a shock wave passing for a blast although
// the others mark it, and a real shot that one nation's marks turn into noise.
func TestMarkedShockWave(t *testing.T) {
	for marking, wantNoise := range map[int]bool{4: true, 1: false} {
		w, j := watchedLine(1)
		w.Shoot(0, 1000, 10, worldtest.Source{Level: 170, Period: 0.007, Reach: 6000}, func(int) bool { return true })
		for i, e := range w.Evidence {
			if a := e.Detection.Arrival; a != nil {
				*a = treaty.Arrival{Phase: treaty.PhaseUnknown}
				if i%2 == 0 && (marking == 4 || e.Nation == w.Nation(0)) {
					a.Phase = treaty.PhaseShockWave
				}
			}
		}
		events := eventsIn(j, w)
		if i := slices.IndexFunc(events, near(w, 0, 1000, 200)); i < 0 || events[i].MayBeNoise != wantNoise {
			t.Errorf("%d nations mark the wave: event %d of %d, want MayBeNoise %t", marking, i, len(events), wantNoise)
		}
	}
}
