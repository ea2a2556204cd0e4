package filing

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/tally"
	"truceline/node/internal/index"
	"truceline/node/internal/ledgertest"
	"truceline/node/observe/view"
	"truceline/treaty"
)

type consultationIndex struct{ *index.Index }

func (x consultationIndex) LatestConsultation(p treaty.Party) (view.Consultation, bool, error) {
	return (&view.Reader{Index: x.Index}).LatestConsultation(p)
}

// Would catch a government that is turned away for good from a consultation that every list shows as open.
func TestAnswerAfterTentativeClosing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := ledgertest.New(t, ledgertest.Inquiring(false))
		cfg := index.Config{Net: w.Net, Log: w.Ledger, DB: w.DB, Logger: slog.New(slog.DiscardHandler)}
		x := consultationIndex{ledgertest.Must(index.Open(cfg))}
		finalize := func() {
			w.Cosign(w.Certify())
			ledgertest.Must(0, x.CatchUp(t.Context()))
		}
		w.Advance(time.Minute)
		for _, k := range w.Net.Nations()[:2] {
			w.Submit(k, &treaty.Request{Party: "B", Text: "Guns."})
		}
		finalize()
		c, ok, err := x.LatestConsultation("B")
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
		f := &Filer{Net: w.Net, Ledger: w.Ledger, Index: x, Tally: func(read func(*tally.State)) { read(w.Tally()) }}

		if _, err := f.Answer(t.Context(), late); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("while finality stands still: %v; want a timeout", err)
		}
		time.AfterFunc(time.Second, finalize)
		if _, err := f.Answer(t.Context(), late); err == nil || !strings.Contains(err.Error(), "is closed") {
			t.Errorf("when the closing becomes FINAL in time: %v; want a refusal", err)
		}
	})
}
