package sim

import (
	"bytes"
	"testing"
	"time"

	"truceline/testnet/sim/internal/promise"
)

// Would catch a campaign that passes although it has hardly tested a promise, or although the judge never accuses one
// weapon. Also catches a single run that fails for want of checks.
func TestScoreFallsShort(t *testing.T) {
	for name, c := range map[string]struct {
		runs, checks, named int
		short               bool
	}{
		"enough of both":           {10, 3, 12, false},
		"one run without a check":  {1, 0, 12, false},
		"ten runs without a check": {10, 0, 12, true},
		"no mortar in one run":     {1, 3, 0, true},
		"a third of the mortars":   {10, 3, 5, true},
	} {
		var s Score
		for range c.runs {
			s.Add(Result{
				Run: new(Run), Promises: []Promise{{Promise: promise.Promptness, Checks: c.checks}},
				Weapons: []Weapon{{Weapon: "artillery", Rounds: 15, Named: 15}, {Weapon: "mortar", Rounds: 15, Named: c.named}},
			})
		}
		if s.FallsShort() != c.short {
			t.Errorf("%s: falls short: %t, with %+v", name, s.FallsShort(), s)
		}
	}
}

// Would catch a watchdog that never ends a run in which virtual time stands still, or that omits the stacks.
func TestWatchdogReportsAStandstill(t *testing.T) {
	var out bytes.Buffer
	new(watchdog).awaitHang(30*time.Millisecond, &out)
	if !bytes.Contains(out.Bytes(), []byte("the run hangs")) || !bytes.Contains(out.Bytes(), []byte(t.Name())) {
		t.Errorf("the report is %.300s", out.String())
	}
}
