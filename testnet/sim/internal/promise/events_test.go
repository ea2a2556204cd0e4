package promise

import (
	"slices"
	"testing"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// Would catch a checker that accepts one weapon's rounds in two events, or that takes two flights for a barrage
// because an inquiry's verdict has no Flight.
func TestInquiriesAtOnePlaceInTwoEvents(t *testing.T) {
	for _, c := range []struct {
		kind   scenario.Kind
		class  treaty.EventClass
		broken bool
	}{
		{scenario.KindArtillery, treaty.ClassArtillery, true},
		{scenario.KindMortar, treaty.ClassMortar, true},
		{scenario.KindStrike, treaty.ClassDroneStrike, false},
		{scenario.KindPassage, treaty.ClassUAV, false},
	} {
		checker := &Checker{plot: new(plot.Plot), outcomes: map[Name]Outcome{}}
		var r reading
		for _, at := range []treaty.Time{0, treaty.Time(2 * time.Minute)} {
			checker.plot.Truth = append(checker.plot.Truth, scenario.Event{Kind: c.kind, Class: c.class, Time: at})
			e := listedEvent{Status: "breach", Party: "A"}
			e.Verdicts = slices.Grow(e.Verdicts, 1)[:1]
			e.Verdicts[0].Verdict = &treaty.Verdict{
				Outcome: treaty.Breach, Party: "A", Basis: treaty.BasisInquiry, Class: c.class, Time: at,
			}
			r.list.Events = append(r.list.Events, e)
		}
		checker.expectJoined(r)
		if got := len(checker.outcomes[OneAccount].Violations) > 0; got != c.broken {
			t.Errorf("%s: broken is %t", c.kind, got)
		}
	}
}
