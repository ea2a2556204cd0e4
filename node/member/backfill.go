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

// A backfiller fetches the older ledger entries that a node has skipped by continuing from a snapshot. It has two ways
// to fetch them, and tries the second if the first fails.
type backfiller struct {
	// `retained` fetches all entries except the seals that may be pruned, newest first. Other peers must confirm each
	// download.
	retained history.Client
	// `all` fetches every entry, oldest first. It needs no confirmation.
	all fetcher
	// After a failure, the other way of fetching is tried first for a while. retainedAfter is the end of that period
	// for `retained`, and allAfter for `all`.
	retainedAfter, allAfter time.Time
}

// shortGap is the largest gap of missing entries (about 20 MB) that is fetched with all its seals. Larger gaps are
// fetched without the seals that may be pruned. If the store has entries before the gap, the larger limit shortOutage
// applies instead. The reason is that a range without seals would force the store to archive those earlier entries
// prematurely.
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

// backfillStep stores the oldest missing entries. It reads them from this node's archive if it can, because the archive
// may have survived the loss of the store.
func backfillStep(ctx context.Context, l *ledger.Ledger, f *fetcher) error {
	missing := l.Missing()
	// This certificate only marks the end of the gap. It needs no signatures, because the ledger verifies the last
	// entries against the snapshot.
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
	// backfillReserve is the disk space, in bytes, that must stay free while old entries are fetched. They could
	// otherwise fill the disk, for example while the archiver is behind.
	backfillReserve = 2 << 30
)

// backfillWorker fetches the entries that this member's ledger has skipped by continuing from a snapshot. It pauses
// while the member is catching up with new entries.
type backfillWorker struct {
	ledger *ledger.Ledger
	peers  *Peers
	// fs and dir locate the data folder, whose disk must keep backfillReserve free.
	fs  vfs.FS
	dir string
	// `cosigned` is Config.Cosigned, and `published` is Config.Published. They wake the indexes of the ledger and of
	// the public log.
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

// wakeIndexes wakes the indexes of the ledger and of the public log, so that they read the newly fetched entries
// without waiting for the next checkpoint.
func (w *backfillWorker) wakeIndexes() {
	w.cosigned(w.ledger.CosignedSize())
	if public := w.ledger.Public(); public != nil {
		w.published(public.CosignedSize())
	}
}
