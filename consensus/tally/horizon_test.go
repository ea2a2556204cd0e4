package tally_test

import (
	"testing"
	"time"

	"truceline/treaty"
)

// Would catch a seal that an outage takes past the horizon, whether ledger time jumps or follows a backlog; a horizon
// that never moves again; and a change to frozen rules.
func TestHorizonStandsStillAfterOutage(t *testing.T) {
	const minute, hour = 30, 1800 // windows
	for _, x := range []struct {
		rules        uint32
		outage, step int
		kept         bool
	}{
		{6, 3 * hour, 3 * hour, true},
		{6, 3 * hour, minute, true},
		{6, 8 * 24 * hour, 24 * hour, false},
		{5, 3 * hour, 3 * hour, false},
	} {
		c := newWaitingHearing(t, x.rules)
		ks := c.net.Nations()
		c.sealWaited(1, c.end(0), ks...)
		c.sealsLate(ks[0], 2)
		shot, i := c.last[ks[0]], 2
		pass := func(windows, step int, waited func() treaty.Time) (known bool) {
			for end := i + windows; i < end; {
				i += step
				for _, k := range ks { // a seal must not be far ahead of ledger time
					must(t, c.s, c.record(k, c.end(i), &treaty.Remark{Text: "back"}), "")
				}
				c.sealWaited(i, waited(), ks...)
			}
			_, known = c.s.Seal(shot)
			return known
		}
		stalled, healthy := func() treaty.Time { return c.end(0) }, func() treaty.Time { return c.end(i) }
		if known := pass(x.outage, x.step, stalled); known != x.kept || c.s.StalledSince() != c.end(0) {
			t.Errorf("%+v: after the outage the seal is known: %t; stalled since %s", x, known, c.s.StalledSince())
		}
		if known := pass(2*hour-2*minute, 2*minute, healthy); known != x.kept || c.s.StalledSince() != 0 {
			t.Errorf("%+v: almost a horizon later the seal is known: %t", x, known)
		}
		if pass(10*minute, 2*minute, healthy) || c.end(i).Sub(c.s.Horizon(c.end(i))) != 2*time.Hour {
			t.Errorf("%+v: the horizon has not returned to its place", x)
		}
	}
}
