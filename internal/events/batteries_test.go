package events

import (
	"fmt"
	"testing"

	"truceline/treaty"
)

// The outer guns of a dispersed battery are too far apart for one event. Would catch victims who count under both, and
// a toll that is lost because an unrelated weapon fires nearby.
func TestDispersedBatteryHasOneToll(t *testing.T) {
	t.Parallel()
	const gun = treaty.ClassArtillery
	for name, last := range map[string]struct {
		second int
		northM int64
		class  treaty.EventClass
		party  treaty.Party
		dead   int
	}{
		"the third gun":      {4, 1200, gun, "A", 6},
		"an undecided round": {4, 1200, treaty.ClassLaunch, "", 6},
		"another position":   {4, 1400, gun, "A", 12},
		"a later mission":    {120, 1200, gun, "A", 12},
		"a rifle":            {4, 1200, treaty.ClassSmallArms, "A", 12},
		"the other party":    {4, 1200, gun, "B", 12},
	} {
		var n night
		for i := range 2 {
			n.gun(fmt.Sprint("g", i), 2*i, 6, "A").Position.LatE7 += int64(i) * 600 * 90
		}
		n.add("last", last.second, 6, last.class, last.party).Position.LatE7 += last.northM * 90
		n.confirmDead("g0", 6)
		n.report("last", "CZE", "own-patrol", 6)
		n.report("last", "DNK", "own-patrol", 6)
		if whole, stepwise := deadIn(Join(n.judged)), n.deadOfDay(); whole != last.dead || stepwise != last.dead {
			t.Errorf("%s: %d dead, and %d on the day's page; want %d", name, whole, stepwise, last.dead)
		}
		if got := deadIn(JoinForFormat6(n.judged)); got != 12 {
			t.Errorf("%s: a released page changes to %d dead", name, got)
		}
	}
}
