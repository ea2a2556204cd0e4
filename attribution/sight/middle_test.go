package sight

import (
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/treaty"
)

// Two liars report a drone 1.7 km from where four nations saw it. A fifth nation confirms it 30 s later, when it gates
// with both places. Would catch a finding with the liars' place and time.
func TestLateWitnessLeavesNoPlaceToLiars(t *testing.T) {
	saw := func(nation treaty.Nation, north float64, after time.Duration) Act {
		return Act{sighting: sighting{
			What: treaty.ActFlight, Nation: nation, class: treaty.ClassUAV, owner: -1, speedMps: 28,
			t: treaty.Time(1e18).Add(after * time.Second), place: ground.Vec{north, 0, 0},
		}}
	}
	g := &JointAct{Acts: []Act{
		saw("AUT", 150, 6), saw("BEL", 0, 0), saw("CZE", 280, 10), saw("DNK", 50, 2), saw("EST", 860, 33),
		saw("FIN", 1750, 3), saw("GRC", 1780, 4),
	}}
	if g.findMiddle(); g.middle.place[0] > 300 {
		t.Errorf("it is placed %.0f m north, by %s", g.middle.place[0], g.middle.Nation)
	}
}
