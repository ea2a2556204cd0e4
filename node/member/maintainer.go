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

	stallRestartSize uint64 // the ledger's final size when a stalled ledger was last rolled back
}

// run checks the clock, the progress of finality and the Raft log every second.
func (m *maintainer) run(ctx context.Context) error {
	t := time.NewTicker(time.Second)
	defer t.Stop()
	var steps clockSteps
	for {
		select {
		case <-ctx.Done():
			return nil
		case now := <-t.C:
			// What the node has dated while its clock was ahead stays in the future: the host's TLS certificate, which
			// peers then reject, the period of recent breaches, and the time at which each source was last heard.
			if back := steps.back(now.Round(0).Sub(m.started.Round(0)) - now.Sub(m.started)); back > maxStepBack {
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

// maxStepBack is the longest step back of the wall clock that a node outlasts without reopening. It exceeds a leap
// second.
const maxStepBack = 2 * time.Second

// clockSteps finds the steps of the wall clock, from its lead over the monotonic clock. Slewing changes both alike.
type clockSteps struct{ greatest time.Duration }

// back takes the lead that the wall clock has gained since the start, and returns how far it is below its greatest.
func (c *clockSteps) back(lead time.Duration) time.Duration {
	c.greatest = max(c.greatest, lead)
	return c.greatest - lead
}

// checkOrder requests a rollback to the last certificate if the Raft log contradicts that certificate, or if the ledger
// accepts no more entries.
func (m *maintainer) checkOrder() {
	if c := m.ledger.Certified(); c != nil && m.logs.Contradicts(c.Checkpoint.Index, c.Checkpoint.Term) {
		m.rollbacks.request("this node's Raft log is not the one that the nations have certified")
	}
	// A ledger stalls when it has too many tentative entries. Once finality has advanced there is room again, and a
	// rollback restarts it.
	if err, size := m.ledger.Stalled(), m.ledger.FinalSize(); err != nil && size > m.stallRestartSize {
		m.stallRestartSize = size
		m.rollbacks.request(err.Error())
	}
}

// compact deletes old Raft entries. It keeps keepEntries entries below the certified index or the applied index,
// whichever is lower.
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

// certifiedIndex returns the Raft index of the last certificate. Raft may never truncate the entries up to that index.
func certifiedIndex(l *ledger.Ledger) uint64 {
	index, _ := order.Snapshot{Ledger: l}.Position()
	return index
}
