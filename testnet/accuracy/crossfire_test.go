package accuracy

import (
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Would catch a judge that lets one blast across the line serve as the landing of every round on a training range.
func TestRangesAccuseNobody(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	onRange := func(side string, km float64, at, every time.Duration) scenario.EventSpec {
		e := gun(side, km, at, 4)
		e.Every, e.Harmless, e.ImpactAlongKm, e.ImpactOffM = every, true, km+5, -2900
		return e
	}
	mine := scenario.EventSpec{Kind: scenario.KindDemolition, Side: "B", At: 90 * sec, AlongKm: 12, OffM: 1200, Charge: 0.3}
	for _, across := range []scenario.EventSpec{mine, onRange("B", 7, 25*sec, 16*sec)} {
		if _, wrong := playFire(t, nil, onRange("A", 6, 12*sec, 22*sec), across); wrong > 0 {
			t.Errorf("%s across the line: %d wrong verdicts", across.Kind, wrong)
		}
	}
}

// A gun receives more rounds than it fires. Would catch a judge that excuses it as a shelled place, although its own
// rounds keep one time of flight.
func TestShelledGunIsNamed(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	answer := gun("B", 12, 15*sec, 9)
	answer.Every, answer.ImpactAlongKm, answer.ImpactOffM = 11*sec, 9.2, 2900
	if named, wrong := playFire(t, nil, gun("A", 9, 30*sec, 4), answer); wrong > 0 || named < 12 {
		t.Errorf("%d wrong verdicts and %d rounds named, want none and at least 12 of 13", wrong, named)
	}
}

// Would catch a judge that lets a blank shot, or a liar's displaced copies of false alarms, hide a single round. Would
// also catch one that finds a breach in both the round and the blank.
func TestNothingCheapHidesARound(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	round := gun("A", 10, 70*sec, 1)
	blank := scenario.EventSpec{Kind: scenario.KindArtillery, Side: "A", At: 62 * sec, AlongKm: 8, OffM: 2400, Harmless: true}
	copied := nightOfFire(t, func(s *airScene) { s.Noise.FalsePerHour = 20 }, round)
	liar := copied.net.Nations()[1]
	for i, e := range slices.Clone(copied.ev) {
		if e.Nation != liar && isArrival(e.Detection) {
			d := *e.Detection
			d.Sensor, d.Pose.Position.LonE7 = "copy-"+d.Sensor, d.Pose.Position.LonE7+2500
			copied.ev = append(copied.ev, attribution.Evidence{Ref: treaty.Ref{Index: uint32(i)}, Nation: liar, Detection: &d})
		}
	}
	for name, n := range map[string]*night{"a blank": nightOfFire(t, nil, round, blank), "copies": copied} {
		if c := countShots(n); c.Right+c.Misplaced != 1 || c.Wrong > 0 {
			t.Errorf("beside %s: %+v, want one breach", name, c)
		}
	}
}
