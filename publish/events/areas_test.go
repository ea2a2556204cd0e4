package events

import (
	"testing"

	"truceline/treaty"
)

// Would catch victims who count once for each inquiry into their strike, and a toll that is lost because another
// place or another proven strike has an inquiry too.
func TestInquiriesIntoOneAreaHaveOneToll(t *testing.T) {
	t.Parallel()
	type inquiry struct {
		second, northKm int
		party           treaty.Party
	}
	for name, c := range map[string]struct {
		inquiries []inquiry
		dead      int
	}{
		"one decides the act":  {[]inquiry{{0, -90, ""}, {7200, -90, "A"}}, 6},
		"none decides it":      {[]inquiry{{0, -90, ""}, {60, -90, ""}, {120, -90, ""}}, 6},
		"two places":           {[]inquiry{{0, -90, ""}, {60, -95, "A"}}, 12},
		"two proven strikes":   {[]inquiry{{0, -90, ""}, {60, -90, "A"}, {7200, -90, "A"}}, 12},
		"a period after a hit": {[]inquiry{{0, -90, "A"}, {7200, -90, ""}}, 12},
	} {
		var n night
		for i, q := range c.inquiries {
			id := string(rune('a' + i))
			n.add(id, q.second, q.northKm, treaty.ClassUndetermined, q.party).Basis = treaty.BasisInquiry
			n.confirmDead(id, 6)
		}
		if whole, stepwise := deadIn(Join(n.judged)), n.deadOfDay(); whole != c.dead || stepwise != c.dead {
			t.Errorf("%s: %d dead, and %d on the day's page; want %d", name, whole, stepwise, c.dead)
		}
		if gravest := Gravest(Join(n.judged)); name == "one decides the act" && (gravest.Party != "A" || gravest.Harm == nil) {
			t.Errorf("%s: the dead count where nobody is accused", name)
		}
		if got := deadIn(JoinForFormat6(n.judged)); got != 6*len(c.inquiries) {
			t.Errorf("%s: a released page changes to %d dead", name, got)
		}
	}
}

func deadIn(list []Event) int { return Count(twoParties, list).Harm.Confirmed.Killed }

// deadOfDay returns the confirmed dead of a Day that is read after each verdict.
func (n *night) deadOfDay() int {
	day := NewDay(treaty.DayOf(n.judged[0].Verdict.Time))
	for _, j := range n.judged {
		day.Add(j)
		day.Events()
	}
	return deadIn(day.Events())
}

// Would catch victims who count twice because one inquiry's breach is withdrawn and another inquiry finds it again.
func TestBreachFoundAgainHasOneToll(t *testing.T) {
	t.Parallel()
	for second, dead := range map[int]int{59: 6, 60: 6, 61: 6, 7200: 12} {
		var n night
		n.add("a", 60, -90, treaty.ClassMissile, "A").Basis = treaty.BasisInquiry
		n.confirmDead("a", 6)
		n.correct(true, "a")
		n.add("b", second, -90, treaty.ClassMissile, "A").Basis = treaty.BasisInquiry
		n.confirmDead("b", 6)
		if whole, stepwise := deadIn(Join(n.judged)), n.deadOfDay(); whole != dead || stepwise != dead {
			t.Errorf("at %d s: %d dead, and %d on the day's page; want %d", second, whole, stepwise, dead)
		}
		if gravest := Gravest(Join(n.judged)); gravest.Party != "A" || gravest.Harm == nil {
			t.Errorf("at %d s: the dead count where nobody is accused", second)
		}
	}
}
