package author

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/pool"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// newAuthor returns an Author without peers.
func newAuthor(t *testing.T, isFinal func(treaty.Hash) bool) *Author {
	t.Helper()
	return newAuthorOf(t, treatytest.New(4), isFinal)
}

func newAuthorOf(t *testing.T, fix *treatytest.Fixture, isFinal func(treaty.Hash) bool) *Author {
	t.Helper()
	db, err := kv.Open(vfs.NewMem(), "db")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	store, err := evidence.Open(evidence.Config{
		DB: db, Net: fix.Net, Nation: "AUT",
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	return New(Config{
		Net: fix.Net, Signer: fix.Signers["AUT"], Store: store, Pool: pool.New(fix.Net),
		Clock: func() treaty.Time { return treatytest.Founded }, Send: func() {}, IsFinal: isFinal,
		ObserveLatency: func(time.Duration) {}, Log: slog.New(slog.DiscardHandler),
	})
}

// Would catch a node that signs a notice after it has told the officer that filing failed.
func TestCancelledSubmissionIsNeverSigned(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a := newAuthor(t, func(treaty.Hash) bool { return false })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if r, err := a.Submit(ctx, &treaty.Remark{Text: "given up"}); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("%v, %v from an author that does not run", r, err)
		}
		go func() { _ = a.Run(t.Context()) }()
		r, err := a.Submit(t.Context(), &treaty.Remark{Text: "the next"})
		if err != nil || r.Seq != 1 {
			t.Fatalf("the next record is %+v, %v; want sequence number 1", r, err)
		}
	})
}

// After a long outage a nation has more records than the pool holds. Would catch an author that forgets the overflow.
func TestAuthorRefillsThePool(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ordered := map[treaty.Hash]bool{}
		a := newAuthor(t, func(id treaty.Hash) bool { return ordered[id] })
		p := a.cfg.Pool
		go func() { _ = a.Run(t.Context()) }()
		submit := func(n int) {
			for range n {
				if _, err := a.Submit(t.Context(), &treaty.Remark{Text: "x"}); err != nil {
					t.Fatal(err)
				}
			}
		}
		submit(pool.MaxPerNation + 10)
		for seq := uint64(1); seq <= pool.MaxPerNation; seq++ {
			r := p.Held("AUT", seq)
			if r == nil {
				t.Fatalf("record %d is not in the pool", seq)
			}
			ordered[r.ID] = true
		}
		p.Applied("AUT", pool.MaxPerNation)
		a.NotifyFinal()
		synctest.Wait()
		submit(5)
		for seq := uint64(pool.MaxPerNation + 1); seq <= pool.MaxPerNation+15; seq++ {
			if p.Held("AUT", seq) == nil {
				t.Fatalf("record %d never entered the pool, and blocks all later ones", seq)
			}
		}
	})
}

// Another machine has used the number of this node's first record, and the second record enters the ledger. Would catch
// an author that takes both for FINAL.
func TestDisplacedRecord(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		final := map[treaty.Hash]bool{}
		a := newAuthor(t, func(id treaty.Hash) bool { return final[id] })
		a.cfg.Displaced = func(seq uint64) error { return fmt.Errorf("displaced %d", seq) }
		ended := make(chan error)
		go func() { ended <- a.Run(t.Context()) }()
		for i := range 2 {
			r, err := a.Submit(t.Context(), &treaty.Remark{Text: "x"})
			if err != nil {
				t.Fatal(err)
			}
			final[r.ID] = i == 1
		}
		a.NotifyFinal()
		if err := <-ended; err == nil || err.Error() != "displaced 1" {
			t.Errorf("Run returns %v", err)
		}
	})
}
