package promise

import (
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch a checker that expects one act to count twice, or lets a breach inherit the time of another act, of the
// other party's breach, or of a withdrawn one.
func TestConfirmedBy(t *testing.T) {
	breach := func(id byte, party treaty.Party, at time.Duration) verdict {
		return verdict{ID: treaty.Hash{id}, Verdict: &treaty.Verdict{
			Outcome: treaty.Breach, Basis: treaty.BasisInquiry, Party: party, Clause: "1",
			Time: treaty.Time(time.Hour + at),
		}}
	}
	first, twin := breach(1, "A", 0), breach(2, "A", time.Millisecond)
	withdrawal := verdict{ID: treaty.Hash{3}, Verdict: &treaty.Verdict{Amends: first.ID, Withdrawn: true}}
	triggers := []treaty.Trigger{{Clauses: []treaty.ClauseID{"1"}}}
	for name, c := range map[string]struct {
		subject verdict
		earlier []verdict
		want    treaty.Hash
	}{
		"the subject comes first": {twin, []verdict{first, twin}, twin.ID},
		"a twin still stands":     {withdrawal, []verdict{first, twin, withdrawal}, twin.ID},
		"no breach stands":        {subject: withdrawal, earlier: []verdict{first, withdrawal}},
		"another act":             {earlier: []verdict{breach(4, "A", time.Minute)}},
		"the other party":         {earlier: []verdict{breach(4, "B", 0)}},
	} {
		got, ok := confirmedBy(breach(9, "A", 0), c.subject, c.earlier, triggers)
		if got.ID != c.want || ok == c.want.IsZero() {
			t.Errorf("%s: got %s and %t, want %s", name, got.ID.Short(), ok, c.want.Short())
		}
	}
}
