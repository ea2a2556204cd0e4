package scenario

import (
	"slices"
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch a scorer that excuses an innocent party, or more breaches than rounds, as a misplaced verdict.
func TestMisplaced(t *testing.T) {
	blank := func(id, side string, at time.Duration) EventSpec {
		return EventSpec{ID: id, Kind: KindArtillery, Side: side, At: at, AlongKm: 15, OffM: 2500, Harmless: true}
	}
	s := Default()
	s.Movers, s.Faults, s.Duration = nil, nil, 5*time.Minute
	s.Events = []EventSpec{
		{ID: "round", Kind: KindArtillery, Side: "A", At: 30 * time.Second, AlongKm: 9, OffM: 2500, ImpactAlongKm: 9, ImpactOffM: 2000},
		blank("blank", "A", 10*time.Second), blank("second", "A", 20*time.Second), blank("late", "A", 4*time.Minute),
		blank("victim", "B", 40*time.Second),
		{ID: "thunder", Kind: KindThunder, Side: "A", At: 80 * time.Second, AlongKm: 3, OffM: 2500},
	}
	truth := play(t, s, 4).Truth
	for _, c := range []struct {
		party            treaty.Party
		at               []string
		misplaced, wrong int
	}{
		{"A", []string{"blank"}, 1, 0},
		{"A", []string{"blank", "round"}, 0, 1},
		{"A", []string{"blank", "second"}, 1, 1},
		{"A", []string{"late"}, 0, 1},
		{"A", []string{"victim"}, 0, 1},
		{"A", []string{"thunder"}, 0, 1},
		{"B", []string{"victim"}, 0, 1},
	} {
		var verdicts []Judged
		for _, e := range truth {
			if slices.Contains(c.at, e.ID) {
				verdicts = append(verdicts, Judged{
					Outcome: treaty.Breach, Party: c.party, Class: e.Class, Time: e.Time, Position: e.Position,
				})
			}
		}
		got := Score(truth, verdicts)
		if got.Count[ResultMisplaced] != c.misplaced || got.Count[ResultWrong] != c.wrong || got.OK() != (c.wrong == 0) {
			t.Errorf("breaches of %s at %v: %s", c.party, c.at, got.Summary())
		}
	}
}
