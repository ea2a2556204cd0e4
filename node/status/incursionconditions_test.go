package status

import (
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a column that alerts nobody because earlier vehicles already have, and an alarm that never ends.
func TestIncursionAlarm(t *testing.T) {
	t.Parallel()
	at := treatytest.Founded
	few := treatytest.Accord(4, nil).
		ContestOf(treaty.Incursion{CameFrom: "B", Vehicles: 3, CountedAt: at}, at, treaty.Position{})
	column := few
	column.Incursion.Major = true
	elsewhere, decided := column, column
	elsewhere.Position.LonE7, decided.ClosedAt = 1e7, at
	grown, next := column, column
	grown.Position.LonE7, grown.Incursion.Vehicles = 900, 40
	next.Time, next.Incursion.CountedAt = at.Add(3*time.Hour), at.Add(3*time.Hour)
	sent := map[string]bool{}
	for i, c := range []struct {
		contests    treaty.Contests
		age         time.Duration
		shown, news int
		quiet       bool
	}{
		{treaty.Contests{few}, 0, 1, 1, true},
		{treaty.Contests{few, column}, 0, 1, 1, false},
		{treaty.Contests{grown, elsewhere}, 0, 2, 1, false},
		{treaty.Contests{decided}, time.Hour, 0, 0, true},
		{treaty.Contests{decided, next}, 3 * time.Hour, 1, 1, false},
		{treaty.Contests{decided, next}, 28 * time.Hour, 0, 0, true},
	} {
		now, before := at.Add(c.age), len(sent)
		found := &conditions{s: &Status{Incursions: Incursions(c.contests, now), Clock: Clock{Now: now}}}
		found.incursions()
		for _, k := range found.all {
			sent[k.About] = true
		}
		if len(found.all) != c.shown || len(sent)-before != c.news || Quiet(found.all) != c.quiet {
			t.Errorf("step %d: %+v", i, found.all)
		}
	}
}
