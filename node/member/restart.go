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

// requestRollback asks for the order to be taken again. It never blocks: it is called from Raft's own goroutines.
func (n *Member) requestRollback(reason string) {
	select {
	case n.restarts <- reason:
	default:
	}
}

// runOrder takes the order again from the last certificate on: when a view begins, and when something showed that what
// this node had applied is not the order. Nothing final is touched.
func (n *Member) runOrder(ctx context.Context) error {
	present := n.group.View()
	for {
		var reason string
		var certified *finalize.Fetched
		select {
		case <-ctx.Done():
			return nil
		case reason = <-n.restarts:
		case got := <-n.contradicted:
			reason, certified = "the nations have certified a Raft log that differs from the one this node applied",
				&got
			n.distrust.Store(true)
		}
		_, leads := n.group.Leader()
		if v := n.group.View(); v != present {
			n.awaitSettled(ctx)
			n.distrust.Store(true)
			present = v
		} else if n.log.Warn("rolling the Raft log back to the certified checkpoint", slog.String("reason", reason), slog.Uint64("final", n.ledger.FinalSize())); leads && n.distrust.Load() {
			n.pacemaker.unfit.Store(v.Number) // what it has sent the others it cannot take back
		}
		n.order.interruptRestore() // Raft stops only when it is over, and it waits for the finalizer
		back := func() error { return n.rollBackToCertificate(ctx, certified) }
		if err := n.group.Reopen(ctx, func() error { return n.final.Alone(ctx, back) }); err != nil && ctx.Err() == nil {
			return fmt.Errorf("roll the Raft log back to the certified checkpoint: %w", err)
		}
		n.final.Advance()
	}
}

// awaitSettled gives finality a moment to certify what the leader before has ordered: the rest is thrown away.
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

// rollBackToCertificate takes this node back to the last certificate. Raft is stopped, and this runs on the finalizer's
// goroutine, so that nothing else moves the ledger. certified is what the nations have certified instead of what this
// node had applied; nil when they have not.
func (n *Member) rollBackToCertificate(ctx context.Context, certified *finalize.Fetched) error {
	// 1. What was applied and is not certified is put aside: somebody may be locked on it.
	applied, err := n.ledger.Unfinal()
	if err == nil {
		err = n.abandoned.put(applied)
	}
	// 2. The ledger goes back to the last certificate.
	if err == nil {
		err = n.ledger.Reset()
	}
	// 3. A certificate that contradicts what was applied is written down, with its entries.
	if err == nil && certified != nil {
		err = n.final.TakeCertified(ctx, *certified)
	}
	if err != nil {
		return err
	}
	// 4. Records that were applied and are not final wait in the pool again.
	n.syncPool(n.pool.Applied)
	n.syncPool(n.pool.Rewind)
	if err := n.keep(applied.Entries); err != nil {
		return err
	}
	n.onRolledBack()
	// 5. The log stays where it tells the same history, and Raft hands it over again.
	n.order.allowRestore()
	c := n.ledger.Certified()
	if !n.distrust.Swap(false) && (c == nil || n.logs.Aligned(c.Checkpoint.Index, c.Checkpoint.Term)) {
		return nil
	}
	n.abandoned.follows(nil)
	return n.logs.Wipe()
}

// keep puts the records of entries that were applied back into the pool, and this nation's own that are not final. A
// log that was wiped does not bring them again, they have gone from every pool, and their authors have sent them.
func (n *Member) keep(entries [][]byte) error {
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
			return fmt.Errorf("an entry that was applied: %w", err)
		}
		add(r)
	}
	for r, err := range n.store.Outbox() {
		if err != nil {
			return fmt.Errorf("own records waiting to become final: %w", err)
		}
		add(r)
	}
	return nil
}

// fetchLedger gets certified entries that this node lacks: those that it put aside itself, or from the others.
func (n *Member) fetchLedger(
	ctx context.Context, from uint64, to *treaty.Certificate,
) (*treaty.Certificate, [][]byte, error) {
	if held, _ := n.abandoned.has(to.Checkpoint); held {
		entries, err := n.abandoned.entries(to.Checkpoint)
		if err == nil {
			return to, entries, nil
		}
		n.log.Error("entries saved for a rollback are missing; fetching them from peers", slog.Any("error", err))
	}
	return n.fetch.fetch(ctx, from, to)
}

// caughtUp is called by the finalizer after entries [from, to) came from a peer instead of from Raft, up to index of
// the order. What Raft had handed over beyond it went with the tentative layer, and must come again.
func (n *Member) caughtUp(from, to, index uint64, beyond bool) {
	n.syncPool(n.pool.Applied)
	n.onRolledBack()
	if err := n.pushEvents(from, to); err != nil {
		n.fail(err)
		return
	}
	if beyond || n.group.AppliedIndex() > index {
		n.requestRollback("the Raft log grew while this node caught up")
	}
}

// restorePreparedEntries puts aside what this nation may have prepared before it was stopped. It is in Raft's log alone
// now, which the next view throws away. Raft is not running yet.
func (n *Member) restorePreparedEntries() error {
	v := n.final.Voted()
	if v.Prepared == nil || v.Height != n.final.Machine().Height() {
		return nil
	}
	n.abandoned.prepare(v.Height, v.Prepared.Checkpoint)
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
			n.ledger.Apply(i, l.Term, n.order.records(i, l.Data))
		}
	}
	u, err := n.ledger.Unfinal()
	if err != nil {
		return err
	}
	n.abandoned.follows(u.Bounds)
	return errors.Join(n.abandoned.put(u), n.ledger.Reset())
}
