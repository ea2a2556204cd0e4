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

// A second battery opens fire beside the outer gun of the first. Would catch that gun's later rounds in another event
// than its earlier ones, and neighbours that are joined although they share no gun.
func TestRoundsOfOneWeaponAreOneEvent(t *testing.T) {
	t.Parallel()
	const split = "g0 breach A measured: g0 g1 g2; g3 breach A measured: g3 g4"
	for name, c := range map[string]struct {
		lastNorthM int64
		lastSecond int
		party      treaty.Party
		want       string
	}{
		"the outer gun fires again":   {610, 40, "A", "g0 breach A measured: g0 g1 g2 g3 g4"},
		"it fires after a long pause": {610, 315, "A", split},
		"the neighbour fires again":   {930, 40, "A", split},
		"the neighbour is the enemy":  {610, 40, "B", "g0 breach A measured: g0 g1 g2; g3 breach B measured: g3 g4"},
	} {
		var n night
		for i, northM := range []int64{0, 600, 0} {
			n.gun(fmt.Sprint("g", i), 10*i, 6, "A").Position.LatE7 += northM * 90
		}
		n.gun("g3", 30, 6, c.party).Position.LatE7 += 950 * 90
		n.gun("g4", c.lastSecond, 6, c.party).Position.LatE7 += c.lastNorthM * 90
		if got := describe(Join(n.judged)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
		if got := JoinForFormat6(n.judged); len(got) != 2 {
			t.Errorf("%s: a released page changes to %s", name, describe(got))
		}
	}
}

// Would catch a whole front that becomes one event because each weapon is near the next.
func TestLineOfWeaponsFormsSeveralEvents(t *testing.T) {
	t.Parallel()
	var n night
	for i := range 50 {
		n.gun(fmt.Sprint("g", i), i, 6, "A").Position.LatE7 += int64(i) * 200 * 90
	}
	for _, e := range Join(n.judged) {
		if lengthM := 200 * (len(e.Members) - 1); lengthM > 2500 {
			t.Errorf("an event is %d m long", lengthM)
		}
	}
}
