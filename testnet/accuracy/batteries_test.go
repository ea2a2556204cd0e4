package accuracy

import "testing"

// Would catch rounds that are counted as independent acts, and a battery that counts without a named round.
func TestBatteryRows(t *testing.T) {
	scenes := make(nightCounts, 3)
	scenes[0].kinds[gunKind] = Outcomes{Named: 5, Missed: 5}
	scenes[1].kinds[mortarKind] = Outcomes{Named: 1, Undecided: 41}
	scenes[2].kinds[mortarKind] = Outcomes{Undecided: 8}
	rows := batteryRows(scenes)
	for i, want := range []Count{{K: 2, N: 3, Acts: 3}, {K: 1, N: 3, Acts: 3}, {K: 6, N: 60, Acts: 3}} {
		if got := *rows[i].Count; got != want {
			t.Errorf("%s: %#v, want %#v", rows[i].What, got, want)
		}
	}
}
