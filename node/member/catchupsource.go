package member

import (
	"context"
	"log/slog"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/node/member/internal/order"
	"truceline/node/member/internal/snapshot"
	"truceline/treaty"
)

// catchUpSource supplies the finalizer with the certified entries that this node lacks. A node that is far behind
// continues from a snapshot instead, if it has an archive for old seals. backfillWorker then fetches the skipped
// entries.
type catchUpSource struct {
	net        *treaty.Network
	ledger     *ledger.Ledger
	abandoned  *order.Abandoned
	hasArchive bool
	clock      Clock
	started    time.Time // the member's start
	log        *slog.Logger

	// Only the finalizer uses these two clients, which are not safe for concurrent use.
	fetcher   *fetcher
	snapshots *snapshot.Client
}

// fetchEntries returns missing certified entries. It takes them from the entries that were saved during rollbacks if it
// can, and otherwise from peers.
func (c *catchUpSource) fetchEntries(
	ctx context.Context, from uint64, to *treaty.Certificate,
) (*treaty.Certificate, [][]byte, error) {
	if held, _ := c.abandoned.Has(to.Checkpoint); held {
		entries, err := c.abandoned.Entries(to.Checkpoint)
		if err == nil {
			return to, entries, nil
		}
		c.log.Error("entries saved for a rollback are missing; fetching them from peers", slog.Any("error", err))
	}
	return c.fetcher.fetch(ctx, from, to)
}

// fetchSnapshot returns a snapshot that precedes the given certificate, or nil if this node must fetch all entries. It
// accepts only a snapshot that skips more ledger time than the accord's horizon.
func (c *catchUpSource) fetchSnapshot(ctx context.Context, before *treaty.Certificate) *ledger.Snapshot {
	horizon := c.net.Accord.Policy.Horizon()
	after := c.ledger.FinalLedgerTime().Add(horizon)
	// Peers offer only snapshots that are at least one horizon old, so a usable one exists only if this node is two
	// horizons behind.
	if !c.hasArchive || c.ledger.Missing().Len() > 0 || c.clock.Now() < after.Add(horizon) {
		c.snapshots.Release()
		return nil
	}
	c.awaitSnapshotPeers(ctx)
	s, err := c.snapshots.Fetch(ctx, after, before.Checkpoint.Size)
	if err != nil {
		c.log.Warn("a snapshot cannot be fetched; fetching entries instead", slog.Any("error", err))
	} else if s != nil {
		c.log.Info("continuing from a snapshot", slog.Uint64("size", s.Ledger.Size))
	}
	return s
}

// connectTime is how long after its start a member may still be connecting to its peers.
const connectTime = 3 * time.Second

// awaitSnapshotPeers gives a member that has just started time to connect to enough peers to confirm a snapshot.
// Otherwise it would begin to replay the whole ledger as soon as the first peer, usually the leader, connects.
func (c *catchUpSource) awaitSnapshotPeers(ctx context.Context) {
	for time.Since(c.started) < connectTime && len(c.snapshots.Peers()) <= 2*c.net.F {
		if !sleep.For(ctx, 100*time.Millisecond) {
			return
		}
	}
}
