package member

import (
	"context"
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
