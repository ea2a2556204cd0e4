package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/consensus/raftnet"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/member/internal/order"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/pool"
	"truceline/treaty"
)

// rollbackRequests holds the reason for a pending rollback. Its capacity is 1, since one rollback serves all requests.
type rollbackRequests chan string

// request schedules a rollback to the last certificate. It never blocks, because Raft's goroutines call it.
func (q rollbackRequests) request(reason string) {
	select {
	case q <- reason:
	default:
	}
}

// rollbacker returns the ledger and Raft to the last certificate. It discards the tentative entries, which Raft has
// applied but no certificate covers, and puts their records back into the pool.
type rollbacker struct {
	net       *treaty.Network
	ledger    *ledger.Ledger
	abandoned *order.Abandoned
	pool      *pool.Pool
	store     *evidence.Store
	logs      *raftlog.Store
	group     *raftnet.Group
	applier   *order.Applier
	final     *finalize.Finalizer
	waiters   *finalWaiters
	// settleTimeout bounds how long a new view waits for the previous leader's last entries to be certified.
	settleTimeout time.Duration
	// resign gives up this node's leadership of a view.
	resign func(view uint64)
	// replay passes the ledger entries [from, to) to the judging pipeline.
	replay func(from, to uint64) error
	fail   func(error) // stops the member
	log    *slog.Logger

	requests     rollbackRequests
	contradicted <-chan finalize.Fetched // certified entries that contradict the applied ones
	discardLog   atomic.Bool             // the next rollback also wipes the Raft log
}

// run restarts Raft from the last certificate when a view begins, or when the applied log proves to be wrong.
func (rb *rollbacker) run(ctx context.Context) error {
	present := rb.group.View()
	for {
		var reason string
		var certified *finalize.Fetched
		select {
		case <-ctx.Done():
			return nil
		case reason = <-rb.requests:
		case got := <-rb.contradicted:
			reason, certified = "the nations have certified a Raft log that differs from the one this node applied",
				&got
			rb.discardLog.Store(true)
		}
		_, leads := rb.group.Leader()
		if v := rb.group.View(); v != present {
			rb.awaitSettled(ctx)
			rb.discardLog.Store(true)
			present = v
		} else {
			rb.log.Warn("rolling the Raft log back to the certified checkpoint",
				slog.String("reason", reason), slog.Uint64("final", rb.ledger.FinalSize()))
			if leads && rb.discardLog.Load() {
				rb.resign(v.Number) // a leader cannot retract the entries that it has sent
			}
		}
		rb.applier.InterruptRestore() // Raft cannot stop while a Restore waits for the finalizer
		back := func() error { return rb.rollBackToCertificate(ctx, certified) }
		err := rb.group.Reopen(ctx, func() error { return rb.final.Alone(ctx, back) })
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("roll the Raft log back to the certified checkpoint: %w", err)
		}
		rb.final.Advance()
	}
}

// awaitSettled briefly waits for the previous leader's entries to be certified, since the rollback discards those that
// are not.
func (rb *rollbacker) awaitSettled(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, rb.settleTimeout)
	defer cancel()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for rb.final.Lags() || rb.ledger.Frontier().Size > rb.ledger.FinalSize() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// rollBackToCertificate discards the tentative entries. Raft must be stopped, and the call must run on the finalizer's
// goroutine. `certified` holds fetched entries whose certificate contradicts the applied entries, or is nil.
func (rb *rollbacker) rollBackToCertificate(ctx context.Context, certified *finalize.Fetched) error {
	// 1. Save the uncertified entries. Nations may have voted for them, so they may still be certified.
	applied, err := rb.ledger.Unfinal()
	if err == nil {
		err = rb.abandoned.Put(applied)
	}
	// 2. Reset the ledger to the last certificate.
	if err == nil {
		err = rb.ledger.Reset()
	}
	// 3. If a certificate contradicts the applied entries, store it with its own entries.
	if err == nil && certified != nil {
		err = rb.final.TakeCertified(ctx, *certified)
	}
	if err != nil {
		return err
	}
	// 4. Return the discarded records to the pool.
	syncPool(rb.ledger, rb.net, rb.pool, rb.pool.Applied)
	syncPool(rb.ledger, rb.net, rb.pool, rb.pool.Rewind)
	if err := rb.requeue(applied.Entries); err != nil {
		return err
	}
	rb.waiters.onRolledBack()
	// 5. Keep the Raft log if it agrees with the certificate. Raft then applies the log's remaining entries again.
	rb.applier.AllowRestore()
	c := rb.ledger.Certified()
	if !rb.discardLog.Swap(false) && (c == nil || rb.logs.Aligned(c.Checkpoint.Index, c.Checkpoint.Term)) {
		return nil
	}
	rb.abandoned.SetLogged(nil)
	return rb.logs.Wipe()
}

// requeue puts the discarded records, and this nation's records that are not final, back into the pool. This is
// necessary because every pool dropped them when they were applied, and their authors consider them sent.
func (rb *rollbacker) requeue(entries [][]byte) error {
	add := func(r *treaty.Record) {
		if _, err := rb.pool.Add(r, time.Now()); err != nil {
			rb.log.Warn("a record is left to others to send again", slog.String("record", r.ID.Short()),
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
	for r, err := range rb.store.Outbox() {
		if err != nil {
			return fmt.Errorf("read outbox: %w", err)
		}
		add(r)
	}
	return nil
}

// caughtUp is called after the entries [from, to), which end at the given Raft index, were fetched from a peer. Storing
// them discarded the tentative entries, so Raft must apply any entries after that index again.
func (rb *rollbacker) caughtUp(from, to, index uint64, beyond bool) {
	syncPool(rb.ledger, rb.net, rb.pool, rb.pool.Applied)
	rb.waiters.onRolledBack()
	if err := rb.replay(from, to); err != nil {
		rb.fail(err)
		return
	}
	if beyond || rb.group.AppliedIndex() > index {
		rb.requests.request("the Raft log grew while this node caught up")
	}
}

// syncPool gives p the nations' allowances, and calls `set` with the sequence number of each nation's last record in the
// ledger.
func syncPool(l *ledger.Ledger, net *treaty.Network, p *pool.Pool, set func(treaty.Nation, uint64)) {
	tallyledger.Read(l, func(live *tally.State) {
		p.SetAllowances(live.Allowance, time.Now())
		for _, k := range net.Nations() {
			set(k, live.LastSeq(k))
		}
	})
}

// restorePreparedEntries saves the entries for which this nation may have cast a prepare vote before it stopped. They
// exist only in the Raft log, which the next view discards. Raft must not be running yet.
func restorePreparedEntries(
	final *finalize.Finalizer, logs *raftlog.Store, applier *order.Applier,
	l *ledger.Ledger, abandoned *order.Abandoned,
) error {
	v := final.Voted()
	if v.Prepared == nil || v.Height != final.Machine().Height() {
		return nil
	}
	abandoned.NotePrepared(v.Height, v.Prepared.Checkpoint)
	last, err := logs.LastIndex()
	if err != nil {
		return err
	}
	for i := l.LastIndex() + 1; i <= last; i++ {
		var entry raft.Log
		if err := logs.GetLog(i, &entry); err != nil {
			return fmt.Errorf("entry %d of the Raft log, which this nation may have voted for: %w", i, err)
		}
		if entry.Type == raft.LogCommand {
			l.Apply(i, entry.Term, applier.Records(i, entry.Data))
		}
	}
	u, err := l.Unfinal()
	if err != nil {
		return err
	}
	abandoned.SetLogged(u.Bounds)
	return errors.Join(abandoned.Put(u), l.Reset())
}
