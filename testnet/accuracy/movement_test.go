package accuracy

import (
	"testing"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
)

// Would catch a false accusation of a crossing, a flight or a tank. The traps are patrols along the line, vehicles that
// meet at it, one vehicle that vanishes where another appears, a tank outside the zone, and two liars of seven.
func TestMovementBlamesNobody(t *testing.T) {
	fullset.InCI(t)
	for _, liars := range []int{0, 2} {
		right, struck := 0, 0
		for seed := range uint64(8) {
			table, err := scoreMovement(seed+1, liars)
			if err != nil {
				t.Fatal(err)
			}
			t.Logf("seed %d, %d liars: %v", seed+1, liars, table.Count)
			for _, r := range table.Rows {
				if r.Event != nil && r.Event.Kind == scenario.KindStrike && r.Class {
					struck++
				}
				if r.Result == scenario.ResultWrong || r.Result == scenario.ResultTwice {
					t.Errorf("seed %d, %d liars: %s: %+v\n%+v", seed+1, liars, r.Result, r.Event, r.Verdict)
				}
			}
			right += table.Count[scenario.ResultRight]
		}
		if right < 10 || struck < 2 {
			t.Errorf("%d liars: only %d right in all nights, and %d drone strikes", liars, right, struck)
		}
	}
}
