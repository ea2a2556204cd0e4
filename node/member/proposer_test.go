package member

import (
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
)

// Would catch a leader of a large roster that certifies seals more than once a window, or delays other records.
func TestOnlySealsWait(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, unpacedNations+1)
		nations, window := c.fix.Net.Nations(), c.fix.Net.Accord.Policy.Window()
		n := c.nodes[nations[0]]
		for i := range 4 {
			start := time.Now()
			if _, err := n.SubmitFinal(t.Context(), &treaty.Remark{Text: "urgent"}); err != nil {
				t.Fatal(err)
			}
			if took := time.Since(start); i > 0 && took > 100*time.Millisecond { // the first waits for a leader
				t.Errorf("a remark took %s of virtual time", took)
			}
		}
		time.Sleep(time.Until(nextSealSlot(treaty.TimeOf(time.Now()), window).Std()) + window/10)
		height := n.ledger.Certified().Height
		var last *treaty.Record
		for _, k := range nations[:8] {
			var err error
			if last, err = c.nodes[k].Submit(t.Context(), &treaty.Seal{Window: 1}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(window / 10)
		}
		time.Sleep(window / 5)
		if got := n.ledger.Certified().Height - height; got != 1 || !n.IsFinal(last.ID) {
			t.Errorf("%d certificates in a window, want 1; the last seal is FINAL: %v", got, n.IsFinal(last.ID))
		}
	})
}
