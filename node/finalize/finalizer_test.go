package finalize

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/node/pool"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// machine adapts the tally to ledger.Machine.
type machine struct{ *tally.State }

func (m machine) Apply(r *treaty.Record) (bool, [][]byte) {
	res := m.State.Apply(r)
	return res.Taken, res.Derived
}

func (m machine) Clone() ledger.Machine { return machine{m.State.Clone()} }

// newTestFinalizer returns a finalizer with an empty ledger and no peers. Its fetches return the result of fetch.
func newTestFinalizer(t *testing.T, fetch func() error) *Finalizer {
	fix := treatytest.New(4)
	db, err := kv.Open(vfs.NewMem(), "db")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	log := slog.New(slog.DiscardHandler)
	l, err := ledger.Open(ledger.Config{
		DB: db, Net: fix.Net, Log: log,
		New: func() ledger.Machine { return machine{tally.New(fix.Net)} },
		Load: func(b []byte) (ledger.Machine, error) {
			s, err := tally.Decode(fix.Net, b)
			return machine{s}, err
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	self := fix.Net.Nations()[0]
	f, err := New(Config{
		Prepared: func(uint64, treaty.Checkpoint) {}, Aside: func(treaty.Checkpoint) (_, _ bool) { return },
		Net: fix.Net, Nation: self, Signer: fix.Signers[self], Cosign: fix.Keys[self].Cosign, DB: db, Ledger: l,
		Pool: pool.New(fix.Net), Send: func(treaty.Nation, []byte) {},
		Fetch: func(context.Context, uint64, *treaty.Certificate) (*treaty.Certificate, [][]byte, error) {
			return nil, nil, fetch()
		},
		CaughtUp: func(uint64, uint64, uint64, bool) {}, Contradicted: make(chan Fetched, 1),
		Settled: func(treaty.Checkpoint) {}, Cosigned: func(uint64) {}, Fatal: func(error) {},
		Violation: func(treaty.Nation, string) {}, Timeout: 2 * time.Second, Inclusion: 20 * time.Second,
		CatchUp: time.Second, Log: log,
	})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// A node lacks certified entries and reaches no peer. Would catch a fetch without backoff, which would be retried tens
// of thousands of times a second.
func TestFetchWaitsAfterAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		f := newTestFinalizer(t, func() error { calls++; return errors.New("no connected peers") })
		f.pending = &treaty.Certificate{
			Height: 7, Step: treaty.StepCommit,
			Checkpoint: treaty.Checkpoint{Size: 1000, Index: 1000, Term: 1},
		}
		f.pendingSince = time.Now()
		ctx, stop := context.WithCancel(t.Context())
		go func() { _ = f.Run(ctx) }()
		time.Sleep(10 * time.Second)
		stop()
		synctest.Wait()
		if calls < 5 || calls > 20 {
			t.Errorf("%d fetches in 10 s with a catch-up time of 1 s", calls)
		}
	})
}

// Would catch a function that runs concurrently with the finalizer, and a call that blocks after the node has stopped.
func TestAloneRunsOnTheFinalizer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newTestFinalizer(t, func() error { return nil })
		ctx, stop := context.WithCancel(t.Context())
		early := make(chan error, 1)
		go func() { early <- f.Alone(ctx, f.cfg.Ledger.Reset) }()
		synctest.Wait()
		select {
		case err := <-early:
			t.Fatalf("the function ran outside the finalizer's goroutine: %v", err)
		default:
		}
		go func() { _ = f.Run(ctx) }()
		if err := <-early; err != nil {
			t.Error(err)
		}
		want := errors.New("its own")
		if err := f.Alone(ctx, func() error { return want }); err != want {
			t.Errorf("got %v", err)
		}
		stop()
		synctest.Wait()
		if err := f.Alone(ctx, f.cfg.Ledger.Reset); !errors.Is(err, context.Canceled) {
			t.Errorf("after the end: %v", err)
		}
	})
}

// A full ledger orders nothing before the next certificate. Catches a node that objects to that certificate because a
// record is overdue: ordering and finality would then wait for each other.
func TestFullLedgerIsNoObjection(t *testing.T) {
	cfg := newTestFinalizer(t, nil).cfg
	view := ledgerView{cfg.Ledger, cfg.Pool, cfg.Inclusion}
	r, err := cfg.Signer.SignRecord(1, treatytest.Founded, &treaty.Remark{Text: "overdue"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cfg.Pool.Add(r, time.Now().Add(-2*cfg.Inclusion)); err != nil {
		t.Fatal(err)
	}
	if view.Objection(view.Frontier()) == "" {
		t.Error("no objection, although the ledger has room for an overdue record")
	}
	cfg.Ledger.Apply(1, 1, slices.Repeat([]*treaty.Record{r}, 1<<20+1)) // more than the tentative layer holds
	if why := view.Objection(view.Frontier()); why != "" {
		t.Errorf("objection while the ledger is full: %s", why)
	}
}
