package events

import (
	"slices"
	"testing"
	"time"

	"truceline/treaty"
)

// correct supersedes the named verdicts by withdrawals, or else by an inquiry's NO_BREACH. Their names gain an x.
func (n *night) correct(withdrawn bool, names ...string) {
	for _, name := range names {
		old := n.judged[slices.IndexFunc(n.judged, func(j Judged) bool { return j.ID == idOf(name) })].Verdict
		v := n.add(name+"x", 0, 0, old.Class, "")
		v.Amends, v.Time, v.Position, v.Withdrawn = idOf(name), old.Time, old.Position, withdrawn
		if !withdrawn {
			v.Basis, v.Outcome = treaty.BasisInquiry, treaty.NoBreach
		}
	}
}

func (n *night) confirmDead(under string, dead uint32) {
	n.report(under, "AUT", "own-patrol", dead)
	n.report(under, "BEL", "own-patrol", dead)
}

func TestCorrectedRoundsStayOneEvent(t *testing.T) {
	t.Parallel()
	var n night
	for i, name := range []string{"a", "b", "c", "d", "e"} {
		n.gun(name, 20*i, 6, "A")
	}
	n.gun("far", 30, 16, "A")
	n.correct(false, "a", "c", "far")
	n.correct(true, "b", "d")
	want := "a no_breach: ax cx; b withdrawn: bx dx; far no_breach: farx; e breach A measured: e"
	if got := describe(Join(n.judged)); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
	if list := JoinForFormat5(n.judged); len(list) != 6 {
		t.Errorf("format 5 has the events %s", describe(list))
	}
}

func TestTheDeadOutlastAWithdrawal(t *testing.T) {
	t.Parallel()
	for _, withdrawn := range [][]string{{"s"}, {"c"}, {"c", "s"}} {
		var n night
		n.crossing("c", 0, "A", "B")
		n.strike("s", 60, "c")
		n.confirmDead("c", 3)
		n.confirmDead("s", 3)
		n.correct(true, withdrawn...)
		list := Join(n.judged)
		if h := Count(twoParties, list).Harm; h.Confirmed.Killed != 3 || Gravest(list).Harm == nil {
			t.Errorf("%+v in %s, want 3 dead in the gravest event", h, describe(list))
		}
		if h := Count(twoParties, JoinForFormat5(n.judged)).Harm; len(withdrawn) == 2 && h != (Harm{}) {
			t.Errorf("format 5 counts %+v", h)
		}
	}
}

// Would catch a breach that is charged with the victims of a withdrawn round.
func TestDistinctVictimsStayWithTheirEvents(t *testing.T) {
	t.Parallel()
	var n night
	n.gun("g", 0, 6, "A")
	n.gun("h", 15, 6, "A")
	n.confirmDead("g", 2)
	n.confirmDead("h", 7)
	n.correct(true, "h")
	for _, e := range Join(n.judged) {
		if want := map[Status]int{Breach: 2, Withdrawn: 7}[e.Status]; e.Harm == nil || e.Harm.Confirmed.Killed != want {
			t.Errorf("the %s event has %+v, want %d dead", e.Status, e.Harm, want)
		}
	}
}

func TestTrackedStrikeIsNamedAfterItsWeapon(t *testing.T) {
	t.Parallel()
	for _, kind := range []treaty.FlightKind{treaty.FlightMissile, treaty.FlightGlideBomb} {
		var n night
		n.add("s", 0, -2, treaty.ClassImpact, "A").Flight = &treaty.Flight{Act: treaty.ActStrike, Kind: kind}
		standing, released := Join(n.judged)[0].Class, JoinForFormat5(n.judged)[0].Class
		n.correct(true, "s")
		withdrawn := Join(n.judged)[0].Class
		if standing != kind.Class() || withdrawn != standing || Join(n.judged)[0].IsBlast() ||
			released != treaty.ClassImpact {
			t.Errorf("%s has class %s, %s when withdrawn, and %s in format 5", kind, standing, withdrawn, released)
		}
	}
}

// Would catch an impact and its dead that pass to a neighbouring gun once their own gun's verdict is withdrawn.
func TestCorrectionGivesNoImpactToAnotherGun(t *testing.T) {
	t.Parallel()
	var n night
	n.gun("g", 0, 6, "A")
	n.gun("h", 1, 8, "A")
	n.impact("i", 30, -2)
	n.correct(true, "h")
	if got, want := describe(Join(n.judged)), "g breach A measured: g; h withdrawn: hx; i impact: i"; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

// After an outage a strike can be decided before its crossing, and so cites none.
func TestUncitedStrikeKeepsOneToll(t *testing.T) {
	t.Parallel()
	var n night
	n.crossing("c", 0, "A", "B")
	n.strike("s", 60, "")
	n.confirmDead("c", 4)
	n.confirmDead("s", 4)
	n.correct(true, "s")
	if h := Count(twoParties, Join(n.judged)).Harm; h.Confirmed.Killed != 4 {
		t.Errorf("4 died, and the totals confirm %d", h.Confirmed.Killed)
	}
}

// Two guns fire at one place, minutes apart. Would catch impacts that lose their guns after a correction, so that one
// gun's event gets the dead of both.
func TestCorrectedGunsKeepTheirImpacts(t *testing.T) {
	t.Parallel()
	for _, second := range []int{100, 150, 240} {
		for _, corrected := range [][]string{nil, {"g"}, {"h"}, {"g", "h"}} {
			var n night
			n.gun("g", 0, 4, "A")
			n.impact("i", 25, -2)
			n.gun("h", second, 3, "A")
			n.impact("j", second+20, -2)
			for under, dead := range map[string]uint32{"g": 1, "i": 1, "h": 4, "j": 4} {
				n.confirmDead(under, dead)
			}
			n.correct(false, corrected...)
			list := Join(n.judged)
			var tolls []int
			for _, e := range list {
				if e.Harm != nil {
					tolls = append(tolls, e.Harm.Confirmed.Killed)
				}
			}
			if !slices.Equal(tolls, []int{4, 1}) {
				t.Errorf("after %d s: the tolls are %v in %s", second, tolls, describe(list))
			}
		}
	}
}

func TestCorrectedBarrageLeavesAStrayImpactApart(t *testing.T) {
	t.Parallel()
	var n night
	n.barrage(3)
	n.impact("stray", 380, -2)
	n.correct(true, "g0", "g1", "g2")
	const guns = "g0 withdrawn: g0x g1x g2x; "
	if got, want := describe(Join(n.judged)), guns+"i0 impact: i0 i1 i2; stray impact: stray"; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
	if got := describe(JoinForFormat6(n.judged)); got != guns+"i0 impact: i0 i1 i2 stray" {
		t.Errorf("a released page changes to %s", got)
	}
}

// Each set of a barrage's rounds is withdrawn, cleared or given to the other party, at noon and around midnight. Would
// catch dead who move to the gun or to the next day, and a part that does not lead to the rounds that stand.
func TestTollKeepsItsPlaceAndDay(t *testing.T) {
	t.Parallel()
	type toll struct {
		day    treaty.Time
		at     treaty.Position
		killed int
	}
	tolls := func(list []Event) (all []toll) {
		for _, e := range list {
			if at, _ := e.PlaceHit(); e.Harm != nil {
				all = append(all, toll{treaty.DayOf(e.Time), at, e.Harm.Confirmed.Killed})
			}
		}
		return all
	}
	for i := range 2 * 3 * 4 * 8 {
		lateBy, how, under, chosen := i%2, i/2%3, [...]string{"g0", "g2", "i0", "i1"}[i/6%4], i/24
		var n night
		n.barrage(3)
		shift := treaty.DayOf(n.judged[0].Verdict.Time).Add(time.Duration(lateBy+1)*12*time.Hour - time.Second).
			Sub(n.judged[0].Verdict.Time)
		for _, j := range n.judged {
			j.Verdict.Time = j.Verdict.Time.Add(shift)
		}
		n.confirmDead(under, 2)
		want, rest := tolls(Join(n.judged)), 3
		for round, name := range []string{"g0", "g1", "g2"} {
			if chosen>>round&1 == 0 {
				continue
			}
			if n.correct(how == 0, name); how == 2 {
				v := n.judged[len(n.judged)-1].Verdict
				v.Outcome, v.Party = treaty.Breach, "B"
			}
			rest--
		}
		list := Join(n.judged)
		if got := tolls(list); len(want) != 1 || !slices.Equal(got, want) {
			t.Errorf("case %d: the tolls are %v, want %v, in %s", i, got, want, describe(list))
		}
		for _, e := range list {
			if rest < 3 && (len(e.Corrections) != 1 || e.Corrections[0].Rest.Rounds != rest ||
				len(e.OtherParts) != len(list)-1) {
				t.Errorf("case %d: an event of %s has %+v and the parts %v", i, describe(list), e.Corrections,
					e.OtherParts)
			}
		}
	}
}

// Would catch a withdrawal that pools the victims of two strikes, as if a second inquiry had examined the first strike.
func TestWithdrawnStrikeKeepsItsOwnToll(t *testing.T) {
	t.Parallel()
	var n night
	for i, name := range []string{"a", "b"} {
		n.add(name, 3600*i, -20, treaty.ClassMissile, "A").Basis = treaty.BasisInquiry
		n.confirmDead(name, uint32(3+i))
	}
	n.correct(true, "a")
	if h := Count(twoParties, Join(n.judged)).Harm; h.Confirmed.Killed != 7 {
		t.Errorf("7 died, and the totals confirm %d", h.Confirmed.Killed)
	}
}

// The sensors misjudge a barrage's first round, and amend that seconds later. Would catch a toll that follows the
// discarded verdict, so that the dead lie at the gun, or count twice after a withdrawal.
func TestMisjudgedRoundKeepsTheTollAtTheImpacts(t *testing.T) {
	t.Parallel()
	for mistake, misjudge := range map[string]func(*treaty.Verdict){
		"class": func(v *treaty.Verdict) { v.Class = treaty.ClassSmallArms },
		"party": func(v *treaty.Verdict) { v.Party = "B" },
	} {
		for _, under := range [][]string{{"amended"}, {"amended", "i1"}} {
			for _, withdrawn := range [][]string{nil, {"amended"}, {"amended", "g1", "g2"}} {
				var n night
				n.barrage(3)
				misjudge(n.judged[0].Verdict)
				n.gun("amended", 0, 6, "A").Amends = idOf("g0")
				for _, name := range under {
					n.confirmDead(name, 2)
				}
				n.correct(true, withdrawn...)
				list := Join(n.judged)
				atGun := slices.ContainsFunc(list, func(e Event) bool {
					at, _ := e.PlaceHit()
					return e.Harm != nil && at != n.judged[1].Verdict.Position
				})
				if killed := Count(twoParties, list).Harm.Confirmed.Killed; killed != 2 || atGun {
					t.Errorf("wrong %s, reports under %v: %d dead, at the gun %t, in %s", mistake, under, killed, atGun,
						describe(list))
				}
			}
		}
	}
}
