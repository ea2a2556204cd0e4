package promise

import (
	"testing"
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a checker that lets a missing round pass, or expects the successor's tally to know the stretch of an act
// before its line was in force.
func TestRoundIsDueAroundFounding(t *testing.T) {
	const founded = treaty.Time(time.Hour)
	west, east := treaty.Position{}, treaty.Position{LonE7: 1e7}
	accord := &treaty.Accord{
		Founded:   founded,
		Lines:     []treaty.Line{{From: founded, Vertices: []treaty.Position{west, east}}},
		Stretches: []treaty.Stretch{{ID: "west", ToMm: 50e6}, {ID: "east", FromMm: 50e6, ToMm: 200e6}},
		Triggers: []treaty.Trigger{{
			ID: "offensive", Clauses: []treaty.ClauseID{"1"}, Quarters: 1, Stretches: 2, WithinNs: int64(time.Hour),
		}},
	}
	breach := func(id byte, at treaty.Position, after time.Duration) verdict {
		return verdict{ID: treaty.Hash{id}, Verdict: &treaty.Verdict{
			Outcome: treaty.Breach, Party: "A", Clause: "1", Position: at, Time: founded.Add(after),
		}}
	}
	for name, c := range map[string]struct {
		first              verdict
		dueAtOnce, dueSoon bool
	}{
		"both acts after the founding": {breach(1, west, 5*time.Second), true, true},
		"one act before the founding":  {breach(1, west, -5*time.Second), false, true},
		"both acts in one stretch":     {first: breach(1, east, -5*time.Second)},
	} {
		net := &treaty.Network{Accord: accord}
		b := &ballot{
			Checker: &Checker{outcomes: map[Name]Outcome{}}, party: "A",
			l: &ledger{accord: &plot.Accord{Fixture: &treatytest.Fixture{Net: net}}},
		}
		b.addVerdict(c.first)
		b.addVerdict(breach(2, east, time.Minute))
		atOnce := !b.expectNoRoundMissing()
		b.elapsed, b.mayBegin = requestWithin+time.Second, false
		soon := atOnce || !b.expectNoRoundMissing()
		if atOnce != c.dueAtOnce || soon != c.dueSoon {
			t.Errorf("%s: due at once %t and soon %t, want %t and %t", name, atOnce, soon, c.dueAtOnce, c.dueSoon)
		}
	}
}
