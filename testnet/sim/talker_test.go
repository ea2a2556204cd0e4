package sim

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/publish/index"
	"truceline/testnet/adversary"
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
		harm := &treaty.Remark{About: w.Verdicts(0)[0].ID, Text: "HARM killed=3 source=own-medics"}
		for _, s := range w.seats[:2] {
			if _, err := s.node.Member().SubmitFinal(t.Context(), harm); err != nil {
				t.Fatal(err)
			}
		}
		w.Wait("the flood is reported", 10*time.Minute, func() bool {
			return slices.ContainsFunc(w.seats[0].node.Status().Floods, func(f index.Flood) bool {
				return f.Nation == w.seats[3].nation && f.Statements >= adversary.TalkerRemarks
			})
		})
		w.Settle(5 * time.Minute)
		time.Sleep(time.Second) // let the observers' index catch up
		if h := w.Verdicts(0)[0].Harm; h == nil || h.Confirmed.Killed == nil || *h.Confirmed.Killed != 3 {
			t.Errorf("a talker has erased the harm that two nations confirmed: %+v", h)
		}
		w.End()
		w.fsckAll()
	})
}
