package member

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/evidence"
	"truceline/node/pool"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// authorAlone is the author of a nation without a network.
func authorAlone(t *testing.T, isFinal func(treaty.Hash) bool) *author {
	t.Helper()
	fix := treatytest.New(4)
	db, err := pebble.Open("db", &pebble.Options{FS: vfs.NewMem()})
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
	return newAuthor(fix.Net, fix.Signers["AUT"], store, pool.New(fix.Net), func() treaty.Time {
		return treatytest.Founded
	}, func() {},
		isFinal, slog.New(slog.DiscardHandler))
}

// An officer who was told that a notice could not be filed files another, or none. Catches a node that signs it later
// all the same, such as when it may sign again.
func TestWhatFailedIsNotSignedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := authorAlone(t, func(treaty.Hash) bool { return false })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if r, err := a.Submit(ctx, &treaty.Remark{Text: "given up"}); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("%v, %v from an author that does not run", r, err)
		}
		go func() { _ = a.run(t.Context()) }()
		r, err := a.Submit(t.Context(), &treaty.Remark{Text: "the next"})
		if err != nil || r.Seq != 1 {
			t.Fatalf("the next is record %+v, %v: what failed was signed before it", r, err)
		}
	})
}

// A nation that was cut off for hours has more records than its queue in the pool takes. When the queue is ordered, the
// rest must follow: the order takes an author's records without gaps. Catches an author that forgets what found no
// room.
func TestAuthorRefillsThePool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ordered := map[treaty.Hash]bool{}
		a := authorAlone(t, func(id treaty.Hash) bool { return ordered[id] })
		p := a.pool
		go func() { _ = a.run(t.Context()) }()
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
		a.final()
		synctest.Wait()
		submit(5)
		for seq := uint64(pool.MaxPerNation + 1); seq <= pool.MaxPerNation+15; seq++ {
			if p.Held("AUT", seq) == nil {
				t.Fatalf("record %d never came into the pool: nothing behind it is ever ordered", seq)
			}
		}
	})
}
