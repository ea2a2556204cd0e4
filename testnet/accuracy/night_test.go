package accuracy

import (
	"testing"

	"truceline/attribution"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// The default night has observers and satellite detections besides microphones. Would catch such reports causing a
// wrong side, a false event, or fewer breaches found than with microphones alone.
func TestPeopleDoNoHarm(t *testing.T) {
	fullset.InCI(t)
	night, err := nightOf(scenario.Default(), 7)
	if err != nil {
		t.Fatal(err)
	}
	j, all := night.judge, night.ev
	var microphones []attribution.Evidence
	for _, e := range all {
		if e.Detection.Arrival != nil || e.Detection.Status != nil {
			microphones = append(microphones, e)
		}
	}
	others := len(all) - len(microphones)
	var right, alone [2]int
	for i, ev := range [][]attribution.Evidence{microphones, all} {
		var nees, off []float64
		var ps []pair
		ps, alone[i] = pairs(j.Associate(ev), night.truth)
		for _, p := range ps {
			e, n := apartEN(p.found.Position, p.true.Position)
			nees, off = append(nees, mahalanobis(p.found, e, n)),
				append(off, distance(p.found.Position, p.true.Position))
			switch got := j.Assess(ev, *p.found); {
			case got.Finding != treaty.Breach:
			case got.Party == p.true.Party:
				right[i]++
			default:
				t.Errorf("%v by %s, truly by %s", got.Clause, got.Party, p.true.Party)
			}
		}
		t.Logf("%d detections: %d events, %d that are none, %d breaches rightly found; median error %.0f m, NEES %.2f",
			len(ev), len(ps), alone[i], right[i], median(off), mean(nees).Value)
	}
	if others < 10 || right[1] < right[0]-1 || alone[1] > alone[0] || right[0] < 5 {
		t.Errorf("with %d others' words %d breaches and %d made-up events, without %d and %d", others, right[1],
			alone[1], right[0], alone[0])
	}
}
