package filing

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/publish/index"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

type consultationIndex struct{ *index.Index }

func (x consultationIndex) LatestConsultation(p treaty.Party) (view.Consultation, bool, error) {
	return (&view.Reader{Index: x.Index}).LatestConsultation(p)
}

// desk is a ledger with its index, in which any nation can file.
type desk struct {
	*ledgertest.World
	index  consultationIndex
	signed []treaty.Body // by the filers
}

func newDesk(t *testing.T, f *treatytest.Fixture) *desk {
	w := ledgertest.New(t, f)
	cfg := index.Config{Net: w.Net, Log: w.Ledger, DB: w.DB, Logger: slog.New(slog.DiscardHandler)}
	w.Advance(time.Minute)
	return &desk{World: w, index: consultationIndex{ledgertest.Must(index.Open(cfg))}}
}

func (d *desk) finalize() {
	d.Cosign(d.Certify())
	ledgertest.Must(0, d.index.CatchUp(d.T.Context()))
}

// filer returns a nation's Filer, as after a start of its node.
func (d *desk) filer(k treaty.Nation) *Filer {
	return &Filer{
		Net: d.Net, Nation: k, Ledger: d.Ledger, Index: d.index, Log: slog.New(slog.DiscardHandler),
		Tally: func(read func(*tally.State)) { read(d.Tally()) }, Now: func() treaty.Time { return d.Now },
		CarriedNotices: func() []treaty.CountedNotice { return nil },
		Submit: func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
			d.signed = append(d.signed, b)
			return d.Submit(k, b), nil
		},
	}
}
