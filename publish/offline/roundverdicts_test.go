package offline

import (
	"encoding/binary"
	"testing"

	"truceline/treaty"
)

// Would catch a flood of one nation's false incidents that reaches the briefing, or that takes a breach, a verdict with
// harm, a superseded verdict or the impacts that several nations heard with it.
func TestWithoutFlood(t *testing.T) {
	t.Parallel()
	id := func(n int) (h treaty.Hash) {
		binary.BigEndian.PutUint64(h[:], uint64(n+1))
		return h
	}
	for _, row := range []struct{ flood, witnesses, want int }{
		{maxIdle - 1, 1, maxIdle + 3}, {maxIdle, 1, 4}, {maxIdle, 2, 3},
	} {
		all := []roundVerdict{
			{id: id(0), incident: id(0), verdict: &treaty.Verdict{Outcome: treaty.Breach, Amends: id(1)}},
			{id: id(1), incident: id(1)},
			{id: id(2), incident: treaty.Hash{9}},
			{id: id(3), incident: id(3), witnesses: 3},
		}
		for n := range row.flood {
			all = append(all, roundVerdict{id: id(4 + n), incident: id(4 + n), witnesses: row.witnesses})
		}
		kept, removed := withoutFlood(all, map[treaty.Hash]bool{{9}: true}, nil)
		if len(kept) != row.want || removed != 4+row.flood-row.want || kept[2].id != id(2) {
			t.Errorf("%+v: %d kept, %d removed", row, len(kept), removed)
		}
	}
}
