package filing

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/publish/ledgertest"
	"truceline/treaty"
)

// Would catch a government that is turned away for good from a consultation that every list shows as open.
func TestAnswerAfterTentativeClosing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newDesk(t, ledgertest.Inquiring(false))
		for _, k := range w.Net.Nations()[:2] {
			w.Submit(k, &treaty.Request{Party: "B", Text: "Guns."})
		}
		w.finalize()
		c, ok, err := w.index.LatestConsultation("B")
		if !ok {
			t.Fatalf("no consultation has opened: %v", err)
		}
		a := treaty.Answer{
			Consultation: c.ID, Number: 1, Stance: treaty.StanceClose, Mandate: treaty.MandateNotNeeded, Time: w.Now,
		}
		for _, k := range w.Net.Nations()[:3] {
			w.Answer(k, a)
		}
		late := ledgertest.Must(treaty.SignAnswer(w.Net, "DNK", w.Fixture.Keys["DNK"].Government, &a))
		f := w.filer("DNK")

		if _, err := f.Answer(t.Context(), late); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("while finality stands still: %v; want a timeout", err)
		}
		time.AfterFunc(time.Second, w.finalize)
		if _, err := f.Answer(t.Context(), late); err == nil || !strings.Contains(err.Error(), "is closed") {
			t.Errorf("when the closing becomes FINAL in time: %v; want a refusal", err)
		}
	})
}
