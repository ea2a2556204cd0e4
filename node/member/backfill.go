package member

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/node/member/internal/history"
	"truceline/treaty"
)

// A backfiller fetches the entries that a snapshot has skipped, in one of two ways. If one fails, it tries the other.
type backfiller struct {
	// retained fetches the entries without the prunable seals, newest first. Other peers must confirm each download.
	retained history.Client
	// all fetches every entry, oldest first. It needs no confirmation, and peers of version 1.1.0 can serve it.
	all fetcher
	// retainedAfter and allAfter end the backoff after a failure of retained or all. Until then the other is preferred.
	retainedAfter, allAfter time.Time
}

// A range of missing entries is fetched with its seals if it has up to shortGap entries, about 20 MB. If the store has
// earlier entries, the limit is shortOutage, because a range without seals forces it to archive those prematurely.
const shortGap, shortOutage = 1 << 16, 1 << 20

// step stores some missing entries.
func (b *backfiller) step(ctx context.Context) error {
	type method struct {
		name  string
		after *time.Time
		step  func(context.Context) error
	}
	l := b.retained.Ledger
	methods := []method{
		{"without seals", &b.retainedAfter, b.retained.Step},
		{"with seals", &b.allAfter, func(ctx context.Context) error { return backfillStep(ctx, l, &b.all) }},
	}
	if m := l.Missing(); m.Len() <= shortGap || m.From > 0 && m.Len() <= shortOutage {
		slices.Reverse(methods)
	}
	if time.Now().Before(*methods[0].after) {
		slices.Reverse(methods)
	}
	var failures [2]error
	for i, m := range methods {
		began := time.Now()
		err := m.step(ctx)
		if err == nil {
			return nil
		}
		*m.after, failures[i] = time.Now().Add(4*time.Since(began)), fmt.Errorf("%s: %w", m.name, err)
	}
	return fmt.Errorf("%w; %w", failures[0], failures[1])
}

// backfillStep stores the oldest missing entries. It prefers this node's archive, which may have outlived its store.
func backfillStep(ctx context.Context, l *ledger.Ledger, f *fetcher) error {
	missing := l.Missing()
	// The ledger verifies the last step against the snapshot, so this target needs no signatures.
	end := &treaty.Certificate{Checkpoint: treaty.Checkpoint{Size: missing.To}}
	return f.tryPeers(ctx, func(ctx context.Context, k treaty.Nation) error {
		cert, err := f.stepTowards(ctx, k, missing.From, end)
		if err != nil {
			return err
		}
		if local := l.Archive().Entries(missing.From, cert.Checkpoint.Size); len(local) > 0 {
			rest, err := f.entries(ctx, k, missing.From+uint64(len(local)), cert.Checkpoint.Size)
			if err == nil && l.Backfill(append(local, rest...), cert) == nil {
				return nil
			}
		}
		cert, entries, err := f.fetchFrom(ctx, k, missing.From, cert)
		if err != nil {
			return err
		}
		return l.Backfill(entries, cert)
	})
}

const (
	backfillInterval = 2 * time.Second
	// backfillReserve is the disk space that old entries leave free, for example while the archiver is behind.
	backfillReserve = 2 << 30
)

// backfillWorker runs a backfiller on a member's own ledger, whenever the member is not catching up.
type backfillWorker struct {
	ledger *ledger.Ledger
	peers  *Peers
	// fs and dir locate the data folder, whose disk must keep backfillReserve free.
	fs  vfs.FS
	dir string
	// cosigned and published are Config.Cosigned and Config.Published, which wake the indexes of the two logs.
	cosigned, published func(size uint64)

	lastErr atomic.Pointer[error] // the result of the last step, for Status
}

// run fetches the ledger's missing entries until ctx ends.
func (w *backfillWorker) run(ctx context.Context) error {
	b := &backfiller{
		retained: history.Client{
			Ledger: w.ledger, F: w.peers.net.F, Peers: w.peers.servingHistory,
			Call: func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) {
				return w.peers.askHistory(ctx, k, w.peers.net.Digest, req)
			},
		},
		all: fetcher{
			net: w.peers.net, maxBytes: maxFetchBytes, step: fetchStep,
			peers: w.peers.mesh.Connected, call: w.peers.mesh.Call,
		},
	}
	for sleep.For(ctx, backfillInterval) {
		var err error
		for err == nil && ctx.Err() == nil && w.ledger.Missing().Len() > 0 && !w.peers.lags() {
			w.wakeIndexes()
			if u, unknown := w.fs.GetDiskUsage(w.dir); unknown == nil && u.AvailBytes < backfillReserve {
				err = errors.New("the disk is almost full")
			} else {
				err = b.step(ctx)
			}
			w.lastErr.Store(new(err))
			w.wakeIndexes()
		}
	}
	return nil
}

// wakeIndexes makes the indexes read the range of missing entries again, without waiting for the next checkpoint.
func (w *backfillWorker) wakeIndexes() {
	w.cosigned(w.ledger.CosignedSize())
	if public := w.ledger.Public(); public != nil {
		w.published(public.CosignedSize())
	}
}
