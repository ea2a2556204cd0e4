package sim

import (
	"errors"
	"strings"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/node"
	"truceline/node/alert"
	"truceline/treaty"
)

// Three nodes spend their allowances while nothing checks them, as in 1.4.0. They are then upgraded, and the fourth
// falls silent. Would catch a node that gets itself paused, that holds back the seals which restore its allowance, or
// that loses a shot meanwhile.
//
// The test is not parallel, because it lowers the allowance of the whole process.
func TestUpgradeWithSpentAllowance(t *testing.T) {
	defer func(whole int) { tally.MaxAllowance = whole }(tally.MaxAllowance)
	tally.MaxAllowance = 48 << 10
	forEachSeed(t, func(t *testing.T, seed uint64) {
		upgraded := false
		w := New(t, Options{Seed: seed, Timing: realTiming, SteadyPower: true, Config: func(_ int, cfg *node.Config) {
			if !upgraded {
				cfg.Tamper = editor(func(b treaty.Body) treaty.Body { return b })
			}
		}})
		w.StartAll()
		w.Ready()
		allowance := func(i int) (a tally.Allowance) {
			w.seats[0].up().Member().Tally(func(s *tally.State) { a = s.Allowance(w.seats[i].nation) })
			return a
		}
		for i := range 3 {
			for allowance(i).Left > 300 {
				w.SubmitFinal(i, strings.Repeat("x", min(treaty.MaxText, allowance(i).Left-299)), time.Minute)
				time.Sleep(100 * time.Millisecond)
			}
		}
		upgraded = true
		for i := range 3 {
			w.Stop(i)
			w.Start(i)
		}
		w.Settle(time.Minute)
		w.Stop(3)
		_, err := w.seats[0].up().Member().Submit(t.Context(), &treaty.Remark{Text: strings.Repeat("x", treaty.MaxText)})
		if !errors.Is(err, tally.ErrAllowance) || !w.hasAlarm(0, alert.AllowanceLow) {
			t.Errorf("a remark gets %v, or the alarm is missing", err)
		}
		w.Play(3)
		w.awaitBreach(0)
		for i := range 3 {
			if allowance(i).PausedUntil != 0 || w.hasAlarm(i, alert.AllowanceLow) {
				t.Errorf("node %d was paused, or has not recovered: %+v", i, allowance(i))
			}
		}
		w.playing.Wait()
		w.Close()
	})
}
