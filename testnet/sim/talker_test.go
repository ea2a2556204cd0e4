package sim

import (
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/treaty"
)

// Would catch a nation whose remarks erase the harm that others confirmed, or flood the ledger unreported.
func TestTalker(t *testing.T) {
	fullset.InCI(t)
	synctest.Test(t, func(t *testing.T) {
		talker := func(w *World, i int) node.Tamper { return w.newTamper(i, "talker") }
		w := New(t, Options{Timing: realTiming, Hostile: map[int]func(*World, int) node.Tamper{3: talker}})
		w.StartAll()
		w.Ready()
		night := w.Play()
		w.Wait("a verdict", night.Ends.Sub(treaty.TimeOf(time.Now()))+time.Minute, func() bool {
			return len(w.Verdicts(0)) > 0
		})
		w.checkTalkers(map[int]string{3: "talker"})
		w.End()
		w.fsckAll()
	})
}
