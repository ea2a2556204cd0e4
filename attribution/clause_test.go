package attribution

import (
	"slices"
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestClauseWithoutOne catches a breach that is lost, or loses its weapon's clause, because a leave-out run is slightly
// less certain than the run with all nations. It also catches a liar who turns a gun into a mortar.
func TestClauseWithoutOne(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, func(a *treaty.Accord) {
		mortars, guns := a.Clauses[2], a.Clauses[2]
		mortars.ID, mortars.Classes = "1.2.1", []treaty.EventClass{treaty.ClassMortar}
		guns.ID, guns.Classes = "1.2.2", []treaty.EventClass{treaty.ClassArtillery, treaty.ClassRocketArtillery}
		a.Clauses = append(a.Clauses, mortars, guns)
	})
	for _, lies := range []bool{false, true} {
		breaches, named := 0, 0
		for seed := range uint64(20) {
			w := worldtest.New(seed+40, 6, 24, 12_000, 4_000)
			w.Weather(15_000)
			w.Shoot(500, 2500, 100, worldtest.Source{Level: 181, Period: 0.050, Reach: 15_000}, nil)
			for i := range w.Evidence {
				d := w.Evidence[i].Detection
				if d.Arrival == nil {
					continue
				}
				d.Arrival.PeriodUs = 44_000 + 3000*int64(slices.Index(treatytest.Names[:6], w.Evidence[i].Nation))
				if lies && w.Evidence[i].Nation == w.Nation(0) {
					d.Class, d.Confidence = treaty.ClassMortar, treaty.Certain
					d.Arrival.PeriodUs, d.Arrival.AmplitudeMB = 12_000, d.Arrival.AmplitudeMB-2500
				}
			}
			for _, e := range j.Associate(of(w.Evidence)) {
				a := j.Assess(of(w.Evidence), e)
				check(t, a)
				if a.Finding != treaty.Breach {
					continue
				}
				breaches++
				if a.Clause == "1.2.2" {
					named++
				} else if !slices.Contains([]treaty.ClauseID{"1", "1.2"}, a.Clause) {
					t.Errorf("scene %d, with a liar %v: clause %s", seed, lies, a.Clause)
				}
			}
		}
		t.Logf("with a liar %v: %d breaches, %d name the gun's clause", lies, breaches, named)
		if breaches < 20 || named < 19 {
			t.Errorf("with a liar %v: of 20 breaches %d are found and %d name the gun's clause", lies, breaches, named)
		}
	}
}
