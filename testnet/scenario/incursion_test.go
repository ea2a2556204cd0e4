package scenario

import (
	"slices"
	"testing"

	"truceline/treaty"
)

// Would catch a score that accepts silence about a column or its wrong origin, and an attacker spared as a defender.
func TestIncursionIsScored(t *testing.T) {
	s, err := Builtin("invasion")
	if err != nil {
		t.Fatal(err)
	}
	truth := play(t, s.Under(&treaty.Accord{Clauses: []treaty.Clause{{Act: treaty.ActIncursion}}}), 7).Truth
	for _, c := range []struct {
		kind    Kind
		party   treaty.Party
		verdict Judged
		want    Result
	}{
		{KindIncursion, "B", Judged{Incursion: true, CameFrom: "B"}, ResultRight},
		{KindIncursion, "B", Judged{Incursion: true, CameFrom: "A"}, ResultMissed},
		{KindIncursion, "B", Judged{}, ResultMissed},
		{KindArtillery, "A", Judged{Contested: true}, ResultRight},
		{KindArtillery, "A", Judged{}, ResultUndecided},
		{KindArtillery, "B", Judged{Contested: true}, ResultUndecided},
	} {
		e := &truth[slices.IndexFunc(truth, func(e Event) bool { return e.Kind == c.kind && e.Party == c.party })]
		v := c.verdict
		v.Outcome, v.Class, v.Time, v.Position = treaty.Inconclusive, e.Class, e.Time, e.Position
		rows := Score(truth, []Judged{v}).Rows
		if got := rows[slices.IndexFunc(rows, func(r Row) bool { return r.Event == e })].Result; got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
