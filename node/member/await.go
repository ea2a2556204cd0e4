package member

import (
	"context"
	"fmt"
	"slices"
	"time"

	"truceline/consensus/ledger"
	"truceline/treaty"
)

// SubmitFinal makes a record and returns when it is FINAL: under a cosigned checkpoint.
func (n *Member) SubmitFinal(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	done := make(chan struct{})
	// Asked for before the record leaves, so that it cannot be FINAL yet and need not be looked up.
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

// awaitedRecord is a record that somebody waits for.
type awaitedRecord struct {
	done []chan struct{}
	// end is its ledger index plus one, once the order has brought it; 0 before. Then no lookup is needed.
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

// awaitFinal waits for what was asked for, and takes the question back when ctx ends.
func (n *Member) awaitFinal(ctx context.Context, id treaty.Hash, done chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		n.finalMu.Lock()
		if w := n.awaited[id]; w != nil { // others may wait for the same record: only this one goes
			if w.done = slices.DeleteFunc(w.done, func(d chan struct{}) bool { return d == done }); len(w.done) == 0 {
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

// onApplied notes where the order has put records that somebody waits for.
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
			if i, _, ok := n.ledger.Find(l.Record.ID); ok { // else what was applied is thrown away already
				w.end = i + 1
			}
		}
	}
}

// onRolledBack looks those places up again: the tentative layer was thrown away.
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

// cosigned is called by the finalizer after every cosigned checkpoint.
func (n *Member) cosigned(size uint64) {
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
