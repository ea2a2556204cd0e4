package sim

import (
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/member"
	"truceline/treaty"
)

// A gun fires while the nations' nodes are reopened one after the other within their processes, as during a change of
// accord. Would catch a node that is away for so long that the others judge without its sealed detections, so that the
// shot is INCONCLUSIVE at first.
func TestTurnsHideNoShot(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		start := func(i int) {
			w.seats[i].nextConfig = func(cfg *node.Config) { cfg.Instance = member.Instance{1, byte(i)} }
			w.Start(i)
		}
		for i := range w.seats {
			start(i)
		}
		w.Ready()
		night := w.Play()
		shot := night.Truth[0].Time
		time.Sleep(shot.Sub(treaty.TimeOf(time.Now())) + 4*time.Second)
		for i := range w.seats {
			w.Stop(i)
			start(i)
			time.Sleep(2 * time.Second)
		}
		time.Sleep(5 * time.Minute)
		w.Settle(time.Minute)
		all := w.Verdicts(0)
		if len(all) != 1 || all[0].Verdict.Outcome != treaty.Breach {
			for _, v := range all {
				t.Errorf("%s after the shot: %s", v.Verdict.LedgerTime.Sub(shot), v.Verdict.Summary)
			}
			t.Errorf("%d verdicts, want one breach", len(all))
		}
		w.End()
	})
}
