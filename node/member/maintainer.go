package member

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/consensus/raftnet"
	"truceline/node/member/internal/order"
)

// maintainer runs a member's periodic checks, and compacts its Raft log.
type maintainer struct {
	started     time.Time // the member's start
	keepEntries uint64    // Config.KeepEntries
	group       *raftnet.Group
	logs        *raftlog.Store
	ledger      *ledger.Ledger
	progress    *progress
	rollbacks   rollbackRequests
	fail        func(error)      // stops the member
	isLeader    prometheus.Gauge // 1 while this node is the Raft leader

	stallRestartSize uint64 // the final size at the last rollback of a stalled ledger
}

// run checks the clock, the progress of finality and the Raft log every second.
func (m *maintainer) run(ctx context.Context) error {
	t := time.NewTicker(time.Second)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case now := <-t.C:
			// The host's TLS certificate is valid from an hour before its creation. If the clock was fast then, peers
			// reject it as not yet valid, so the node must reopen with a new one.
			if back := now.Sub(m.started) - now.Round(0).Sub(m.started.Round(0)); back > 30*time.Minute {
				return fmt.Errorf("%w: its clock was set back by %s", ErrAgain, back.Round(time.Second))
			}
			_, leader := m.group.Leader()
			m.isLeader.Set(0)
			if leader {
				m.isLeader.Set(1)
			}
			m.progress.update(now)
			m.compact()
			m.checkOrder()
		}
	}
}

// checkOrder requests a rollback if Raft or the ledger can continue only from the last certificate.
func (m *maintainer) checkOrder() {
	if c := m.ledger.Certified(); c != nil && m.logs.Contradicts(c.Checkpoint.Index, c.Checkpoint.Term) {
		m.rollbacks.request("this node's Raft log is not the one that the nations have certified")
	}
	// A ledger that is full of tentative entries has room again once finality has advanced.
	if err, size := m.ledger.Stalled(), m.ledger.FinalSize(); err != nil && size > m.stallRestartSize {
		m.stallRestartSize = size
		m.rollbacks.request(err.Error())
	}
}

// compact deletes the Raft entries that lie more than keepEntries below the certified and the applied index.
func (m *maintainer) compact() {
	floor := min(certifiedIndex(m.ledger), m.group.AppliedIndex())
	if floor <= m.keepEntries {
		return
	}
	to := floor - m.keepEntries
	if last, err := m.logs.LastIndex(); err == nil && last > 0 && last < to {
		m.rollbacks.request("this node's Raft log ends before the certified point")
		return
	}
	if err := m.logs.CompactTo(to); err != nil {
		m.fail(fmt.Errorf("compact the Raft log: %w", err))
	}
}

// certifiedIndex returns the Raft index of the last certificate. Raft never truncates an entry up to it.
func certifiedIndex(l *ledger.Ledger) uint64 {
	index, _ := order.Snapshot{Ledger: l}.Position()
	return index
}
