package report

import (
	"testing"

	"truceline/internal/messages"
	"truceline/treaty"
)

// Would catch a gun's place that a page gives as the place of "No shelling of the dam", and a place that officers have
// given, which may be the dam's, as the gun's.
func TestPlaceOfASiteClauseIsTheOrigin(t *testing.T) {
	a := &treaty.Accord{
		Zones:   []treaty.Zone{{ID: "dam", Kind: treaty.ZoneProtected}},
		Clauses: []treaty.Clause{{ID: "1.2.1", Act: treaty.ActFire, Zones: []string{"dam"}}},
	}
	w, _ := messages.In("en")
	for _, c := range []struct {
		verdict treaty.Verdict
		want    string
	}{
		{treaty.Verdict{Clause: "1.2.1", Basis: treaty.BasisMeasured}, "Fired from near Lisne"},
		{treaty.Verdict{Clause: "1.2.1", Basis: treaty.BasisInquiry}, "near Lisne"},
		{treaty.Verdict{Clause: "1.2", Basis: treaty.BasisMeasured}, "near Lisne"},
	} {
		if got := AsOrigin(w, a, &c.verdict, "near Lisne"); got != c.want {
			t.Errorf("clause %s, %s: %q", c.verdict.Clause, c.verdict.Basis, got)
		}
	}
}
