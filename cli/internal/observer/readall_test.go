package observer_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/node/observe/view"
)

// Would catch a page that reports a list as complete although the node omits a verdict or the ledger is not fully read,
// or that accuses an honest node.
func TestReadsTheWholeLedger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, v := newNode(t)
		const list = "/v1/verdicts?limit=100"
		n.answers[list] = asJSON(view.VerdictList{Verdicts: []view.Verdict{v}})
		h := page(t, n, nil)
		ctx, end := context.WithCancel(t.Context())
		defer end()
		if err := h.Begin(ctx); err != nil {
			t.Fatal(err)
		}
		if w := h.Report().Whole; w.Until != 0 {
			t.Errorf("before anything was read: %+v", w)
		}
		go h.ReadAll(ctx)
		time.Sleep(time.Minute) // synctest's fake time
		if r := h.Report(); r.Whole.Read != 302 || r.Whole.Of != 302 || r.Whole.Until == 0 || r.Refused != nil {
			t.Errorf("%+v", r)
		}
		n.mu.Lock()
		n.answers[list] = asJSON(view.VerdictList{})
		n.mu.Unlock()
		time.Sleep(time.Minute)
		if r := strings.Join(h.Report().Refused, "\n"); !strings.Contains(r, "http://node.example withholds it") || !strings.Contains(r, v.ID.Short()) {
			t.Errorf("a verdict is left out of the list, and refused is %q", r)
		}
		end()
		synctest.Wait()
	})
}
