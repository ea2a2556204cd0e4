package member

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/treaty"
)

// A member with an archive that is far behind continues from a snapshot, and fetches the skipped entries afterwards.

// fetchSnapshot implements finalize.Config.FetchSnapshot. It takes a snapshot that skips more than a horizon.
func (n *Member) fetchSnapshot(ctx context.Context, before *treaty.Certificate) *ledger.Snapshot {
	horizon := n.cfg.Net.Accord.Policy.Horizon()
	after := n.ledger.FinalLedgerTime().Add(horizon)
	// Peers offer only snapshots that are a horizon old.
	if n.cfg.Archive == nil || n.ledger.Missing().Len() > 0 || n.cfg.Clock.Now() < after.Add(horizon) {
		n.snapshots.Release()
		return nil
	}
	n.awaitSnapshotPeers(ctx)
	s, err := n.snapshots.Fetch(ctx, after, before.Checkpoint.Size)
	if err != nil {
		n.log.Warn("a snapshot cannot be fetched; fetching entries instead", slog.Any("error", err))
	} else if s != nil {
		n.log.Info("continuing from a snapshot", slog.Uint64("size", s.Ledger.Size))
	}
	return s
}

// connectTime is how long after its start a member may still be connecting to its peers.
const connectTime = 3 * time.Second

// awaitSnapshotPeers lets a member that has just started connect to enough peers to confirm a snapshot. The leader
// usually connects first, and the member would begin to replay the ledger instead.
func (n *Member) awaitSnapshotPeers(ctx context.Context) {
	for time.Since(n.started) < connectTime && len(n.snapshots.Peers()) <= 2*n.cfg.Net.F {
		if !sleep.For(ctx, 100*time.Millisecond) {
			return
		}
	}
}

const (
	backfillInterval = 5 * time.Second
	// backfillReserve is the disk space that old entries leave free, for example while the archiver is behind.
	backfillReserve = 2 << 30
)

// backfill fetches the ledger's missing entries, the oldest first, until ctx ends.
func (n *Member) backfill(ctx context.Context) error {
	f := &fetcher{net: n.cfg.Net, maxBytes: maxFetchBytes, step: fetchStep, peers: n.mesh.Connected, call: n.mesh.Call}
	for sleep.For(ctx, backfillInterval) {
		var err error
		for err == nil && ctx.Err() == nil && n.ledger.Missing().Len() > 0 && !n.final.Lags() {
			if u, unknown := n.cfg.FS.GetDiskUsage(n.cfg.Dir); unknown == nil && u.AvailBytes < backfillReserve {
				err = errors.New("the disk is almost full")
			} else {
				err = backfillStep(ctx, n.ledger, f)
			}
			n.backfillErr.Store(new(err))
			// The indexes wait for these entries, and the next checkpoint may be far off.
			n.cfg.Cosigned(n.ledger.CosignedSize())
			if public := n.ledger.Public(); public != nil {
				n.cfg.Published(public.CosignedSize())
			}
		}
	}
	return nil
}

// backfillStep stores the next missing entries. It prefers this node's archive, which may have outlived its store.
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
