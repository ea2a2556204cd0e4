package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/hashicorp/raft"

	"truceline/node/finalize"
	"truceline/treaty"
)

// requestRollback schedules a rollback to the last certificate. It never blocks, because Raft's goroutines call it.
func (n *Member) requestRollback(reason string) {
	select {
	case n.rollbacks <- reason:
	default:
	}
}

// runOrder restarts Raft from the last certificate when a view begins, or when the applied log proves to be wrong.
func (n *Member) runOrder(ctx context.Context) error {
	present := n.group.View()
	for {
		var reason string
		var certified *finalize.Fetched
		select {
		case <-ctx.Done():
			return nil
		case reason = <-n.rollbacks:
		case got := <-n.contradicted:
			reason, certified = "the nations have certified a Raft log that differs from the one this node applied",
				&got
			n.discardLog.Store(true)
		}
		_, leads := n.group.Leader()
		if v := n.group.View(); v != present {
			n.awaitSettled(ctx)
			n.discardLog.Store(true)
			present = v
		} else {
			n.log.Warn("rolling the Raft log back to the certified checkpoint",
				slog.String("reason", reason), slog.Uint64("final", n.ledger.FinalSize()))
			if leads && n.discardLog.Load() {
				n.pacemaker.Resign(v.Number) // a leader cannot retract the entries that it has sent
			}
		}
		n.order.InterruptRestore() // Raft cannot stop while a Restore waits for the finalizer
		back := func() error { return n.rollBackToCertificate(ctx, certified) }
		err := n.group.Reopen(ctx, func() error { return n.final.Alone(ctx, back) })
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("roll the Raft log back to the certified checkpoint: %w", err)
		}
		n.final.Advance()
	}
}

// awaitSettled briefly waits for the previous leader's entries to be certified, since the rest will be discarded.
func (n *Member) awaitSettled(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Timing.Heartbeat/3)
	defer cancel()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for n.final.Lags() || n.ledger.Frontier().Size > n.ledger.FinalSize() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// rollBackToCertificate discards the tentative layer. Raft must be stopped, and the call must run on the finalizer's
// goroutine. certified holds certified entries that contradict the applied ones, or is nil.
func (n *Member) rollBackToCertificate(ctx context.Context, certified *finalize.Fetched) error {
	// 1. Save the uncertified entries, because a nation may be locked on them.
	applied, err := n.ledger.Unfinal()
	if err == nil {
		err = n.abandoned.Put(applied)
	}
	// 2. Reset the ledger to the last certificate.
	if err == nil {
		err = n.ledger.Reset()
	}
	// 3. Store the contradicting certificate with its entries.
	if err == nil && certified != nil {
		err = n.final.TakeCertified(ctx, *certified)
	}
	if err != nil {
		return err
	}
	// 4. Return the discarded records to the pool.
	n.syncPool(n.pool.Applied)
	n.syncPool(n.pool.Rewind)
	if err := n.requeue(applied.Entries); err != nil {
		return err
	}
	n.onRolledBack()
	// 5. Keep the Raft log if it agrees with the certificate. Raft then applies it again.
	n.order.AllowRestore()
	c := n.ledger.Certified()
	if !n.discardLog.Swap(false) && (c == nil || n.logs.Aligned(c.Checkpoint.Index, c.Checkpoint.Term)) {
		return nil
	}
	n.abandoned.SetLogged(nil)
	return n.logs.Wipe()
}

// requeue returns discarded records and this nation's pending ones to the pool. No pool has them any more, and their
// authors consider them sent.
func (n *Member) requeue(entries [][]byte) error {
	add := func(r *treaty.Record) {
		if _, err := n.pool.Add(r, time.Now()); err != nil {
			n.log.Warn("a record is left to others to send again", slog.String("record", r.ID.Short()),
				slog.Any("error", err))
		}
	}
	for _, e := range entries {
		if treaty.IsDerived(e) {
			continue
		}
		r, err := treaty.ParseRecord(e)
		if err != nil {
			return fmt.Errorf("parse applied entry: %w", err)
		}
		add(r)
	}
	for r, err := range n.store.Outbox() {
		if err != nil {
			return fmt.Errorf("read outbox: %w", err)
		}
		add(r)
	}
	return nil
}

// fetchLedger returns missing certified entries, from the abandoned entries or else from peers.
func (n *Member) fetchLedger(
	ctx context.Context, from uint64, to *treaty.Certificate,
) (*treaty.Certificate, [][]byte, error) {
	if held, _ := n.abandoned.Has(to.Checkpoint); held {
		entries, err := n.abandoned.Entries(to.Checkpoint)
		if err == nil {
			return to, entries, nil
		}
		n.log.Error("entries saved for a rollback are missing; fetching them from peers", slog.Any("error", err))
	}
	return n.fetch.fetch(ctx, from, to)
}

// caughtUp is called after the entries [from, to), which end at the given Raft index, were fetched from a peer. Later
// Raft entries were discarded with the tentative layer, and must be applied again.
func (n *Member) caughtUp(from, to, index uint64, beyond bool) {
	n.syncPool(n.pool.Applied)
	n.onRolledBack()
	leaves, err := n.pipeline.Entries(from, to)
	n.leafQueue.PushBacklog(leaves)
	if err != nil {
		n.fail(err)
		return
	}
	if beyond || n.group.AppliedIndex() > index {
		n.requestRollback("the Raft log grew while this node caught up")
	}
}

// restorePreparedEntries saves the entries that this nation may have prepared before it stopped. They exist only in the
// Raft log, which the next view discards. Raft must not be running yet.
func (n *Member) restorePreparedEntries() error {
	v := n.final.Voted()
	if v.Prepared == nil || v.Height != n.final.Machine().Height() {
		return nil
	}
	n.abandoned.NotePrepared(v.Height, v.Prepared.Checkpoint)
	last, err := n.logs.LastIndex()
	if err != nil {
		return err
	}
	for i := n.ledger.LastIndex() + 1; i <= last; i++ {
		var l raft.Log
		if err := n.logs.GetLog(i, &l); err != nil {
			return fmt.Errorf("entry %d of the Raft log, which this nation may have voted for: %w", i, err)
		}
		if l.Type == raft.LogCommand {
			n.ledger.Apply(i, l.Term, n.order.Records(i, l.Data))
		}
	}
	u, err := n.ledger.Unfinal()
	if err != nil {
		return err
	}
	n.abandoned.SetLogged(u.Bounds)
	return errors.Join(n.abandoned.Put(u), n.ledger.Reset())
}
