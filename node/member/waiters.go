package member

import (
	"context"
	"fmt"
	"slices"
	"time"

	"truceline/consensus/ledger"
	"truceline/treaty"
)

// SubmitFinal is like Submit, but returns only when a cosigned checkpoint covers the record.
func (n *Member) SubmitFinal(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	done := make(chan struct{})
	// The waiter is registered before the record is sent, so the record cannot be FINAL yet and needs no lookup.
	r, err := n.author.SubmitWithHook(ctx, body, func(id treaty.Hash) {
		n.finalMu.Lock()
		defer n.finalMu.Unlock()
		n.awaited[id] = &awaitedRecord{done: []chan struct{}{done}}
	})
	if err != nil {
		return nil, err
	}
	return r, n.awaitFinal(ctx, r.ID, done)
}

// awaitedRecord holds the waiters of a record that is not FINAL yet.
type awaitedRecord struct {
	done []chan struct{}
	// end is the record's ledger index plus one, or 0 until it is applied. It saves a lookup at each checkpoint.
	end uint64
}

// WaitFinal returns when the ledger entry with this id is FINAL.
func (n *Member) WaitFinal(ctx context.Context, id treaty.Hash) error {
	done := make(chan struct{})
	n.finalMu.Lock()
	w := n.awaited[id]
	if w == nil {
		w = &awaitedRecord{}
		if i, _, ok := n.ledger.Find(id); ok {
			if i < n.ledger.CosignedSize() {
				n.finalMu.Unlock()
				return nil
			}
			w.end = i + 1
		}
		n.awaited[id] = w
	}
	w.done = append(w.done, done)
	n.finalMu.Unlock()
	return n.awaitFinal(ctx, id, done)
}

// awaitFinal blocks until done is closed. If ctx ends first, it unregisters done.
func (n *Member) awaitFinal(ctx context.Context, id treaty.Hash, done chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		n.finalMu.Lock()
		if w := n.awaited[id]; w != nil { // keep the record's other waiters
			w.done = slices.DeleteFunc(w.done, func(d chan struct{}) bool { return d == done })
			if len(w.done) == 0 {
				delete(n.awaited, id)
			}
		}
		n.finalMu.Unlock()
		return fmt.Errorf("wait for %s to become final: %w", id.Short(), ctx.Err())
	}
}

// IsFinal reports whether the ledger entry with this id is FINAL here.
func (n *Member) IsFinal(id treaty.Hash) bool {
	i, _, ok := n.ledger.Find(id)
	return ok && i < n.ledger.CosignedSize()
}

// onApplied records the ledger positions of awaited records.
func (n *Member) onApplied(leaves []ledger.Leaf) {
	n.finalMu.Lock()
	defer n.finalMu.Unlock()
	if len(n.awaited) == 0 {
		return
	}
	for _, l := range leaves {
		if l.Record == nil {
			continue
		}
		if w := n.awaited[l.Record.ID]; w != nil {
			w.end = 0
			if i, _, ok := n.ledger.Find(l.Record.ID); ok { // a rollback may already have discarded it
				w.end = i + 1
			}
		}
	}
}

// onRolledBack refreshes the positions of awaited records after the uncertified entries have been discarded.
func (n *Member) onRolledBack() {
	n.finalMu.Lock()
	defer n.finalMu.Unlock()
	for id, w := range n.awaited {
		w.end = 0
		if i, _, ok := n.ledger.Find(id); ok {
			w.end = i + 1
		}
	}
}

// onCosigned releases the waiters whose records a new cosigned checkpoint covers. The finalizer calls it.
func (n *Member) onCosigned(size uint64) {
	n.metrics.cosigned.Set(float64(size))
	n.progress.advanced(time.Now())
	n.finalMu.Lock()
	for id, w := range n.awaited {
		if w.end != 0 && w.end <= size {
			for _, done := range w.done {
				close(done)
			}
			delete(n.awaited, id)
		}
	}
	n.finalMu.Unlock()
	n.author.NotifyFinal()
	n.cfg.Cosigned(size)
}
