// Package order applies the Raft log to the ledger, and preserves the entries that a rollback discards.
package order

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/finalize"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/pool"
	"truceline/treaty"
)

// Config holds an Applier's dependencies.
type Config struct {
	Net       *treaty.Network
	Pool      *pool.Pool
	Ledger    *ledger.Ledger
	Queue     *LeafQueue
	Finalizer *finalize.Finalizer
	// OnRecord is called for each applied record, before the pool drops it.
	OnRecord func(*treaty.Record)
	// OnLeaves is called with the leaves that one Raft entry has added.
	OnLeaves func([]ledger.Leaf)
	Log      *slog.Logger
}

// Applier is Raft's state machine. Raft calls Apply and Restore from one goroutine.
type Applier struct {
	cfg     Config
	running context.Context
	restore atomic.Pointer[restoreContext]
}

// NewApplier returns an Applier whose Restore gives up when the given context ends.
func NewApplier(running context.Context, cfg Config) *Applier {
	a := &Applier{cfg: cfg, running: running}
	a.AllowRestore()
	return a
}

// restoreContext lets another goroutine cancel Restore.
type restoreContext struct {
	context.Context
	cancel context.CancelFunc
}

// InterruptRestore cancels the current Restore, and all later ones until AllowRestore is called.
func (a *Applier) InterruptRestore() { a.restore.Load().cancel() }

// AllowRestore undoes InterruptRestore.
func (a *Applier) AllowRestore() {
	ctx, cancel := context.WithCancel(a.running)
	if old := a.restore.Swap(&restoreContext{ctx, cancel}); old != nil {
		old.cancel()
	}
}

// Apply applies one Raft entry. The leader may be hostile, so records that do not parse or verify are skipped. Both
// checks are deterministic, so all nodes skip the same records.
func (a *Applier) Apply(index, term uint64, data []byte) {
	if index <= a.cfg.Ledger.LastIndex() {
		return // already applied or certified
	}
	leaves := a.cfg.Ledger.Apply(index, term, a.Records(index, data))
	tallyledger.Read(a.cfg.Ledger, func(s *tally.State) { a.cfg.Pool.SetAllowances(s.Allowance, time.Now()) })
	for _, l := range leaves {
		if l.Record != nil {
			a.cfg.OnRecord(l.Record)
			a.cfg.Pool.Applied(l.Record.Nation, l.Record.Seq)
		}
	}
	if len(leaves) > 0 {
		a.cfg.OnLeaves(leaves)
		a.cfg.Queue.Push(leaves)
		a.cfg.Finalizer.Advance()
	}
}

// Records returns the valid records of a Raft entry.
func (a *Applier) Records(index uint64, data []byte) []*treaty.Record {
	raws, err := pool.SplitEntry(data)
	if err != nil {
		a.cfg.Log.Warn("the leader ordered an entry that is malformed; it is left out",
			slog.Uint64("index", index), slog.Any("error", err))
	}
	return a.verified(raws)
}

// sequenceFilter returns a predicate that accepts each record once, and only if it continues its nation's sequence.
// Without it, a leader could exhaust the followers' processors with copies of one record.
func (a *Applier) sequenceFilter() func(*treaty.Record) bool {
	last, reach, seen := map[treaty.Nation]uint64{}, map[treaty.Nation]uint64{}, map[treaty.Hash]bool{}
	tallyledger.Read(a.cfg.Ledger, func(s *tally.State) {
		for _, k := range a.cfg.Net.Nations() {
			last[k] = s.LastSeq(k)
			reach[k] = last[k]
		}
	})
	return func(r *treaty.Record) bool {
		if r.Seq <= last[r.Nation] || r.Seq > reach[r.Nation]+1 || seen[r.ID] {
			return false
		}
		reach[r.Nation], seen[r.ID] = max(reach[r.Nation], r.Seq), true
		return true
	}
}

// verified returns the records that are in sequence and correctly signed. It does not verify records that are in the
// pool, because they were verified on arrival.
func (a *Applier) verified(raws [][]byte) []*treaty.Record {
	rs := make([]*treaty.Record, 0, len(raws))
	var unverified []*treaty.Signed
	var at []int
	due := a.sequenceFilter()
	for _, raw := range raws {
		if r, ok := a.cfg.Pool.Get(treaty.HashOf(raw)); ok {
			if due(r) {
				rs = append(rs, r)
			}
			continue
		}
		r, err := a.cfg.Net.ParseRecord(raw)
		if err != nil || !due(r) {
			continue
		}
		unverified = append(unverified, r.Signed)
		at = append(at, len(rs))
		rs = append(rs, r)
	}
	for i, err := range a.cfg.Net.VerifyAll(unverified) {
		if err != nil {
			a.cfg.Log.Warn("the leader ordered a record that does not verify; it is left out", slog.Any("error", err))
			rs[at[i]] = nil
		}
	}
	return slices.DeleteFunc(rs, func(r *treaty.Record) bool { return r == nil })
}

// restoreTimeout bounds one call of Restore. After a timeout the leader sends its snapshot again.
const restoreTimeout = 2 * time.Minute

// Restore installs a Raft snapshot, which is a certificate. The entries are fetched from peers and verified against it.
func (a *Applier) Restore(data []byte) error {
	cert, err := treaty.DecodeCertificate(data)
	if err != nil {
		return fmt.Errorf("snapshot: %w", err)
	}
	if err := a.cfg.Net.VerifyCertificate(cert); err != nil {
		return fmt.Errorf("snapshot: %w", err)
	}
	ctx, cancel := context.WithTimeout(a.restore.Load(), restoreTimeout)
	defer cancel()
	return a.cfg.Finalizer.Reach(ctx, cert)
}
