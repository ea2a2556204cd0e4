package member

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"truceline/consensus/ledger"
	"truceline/treaty"
)

// finalWaiters holds the callers that wait for ledger entries to become FINAL. It is safe for concurrent use.
type finalWaiters struct {
	ledger *ledger.Ledger

	mu      sync.Mutex
	awaited map[treaty.Hash]*awaitedRecord // by record id
}

// awaitedRecord holds the waiters of a record that is not FINAL yet.
type awaitedRecord struct {
	done []chan struct{}
	// end is the record's ledger index plus one, or 0 until the record is applied. Caching it saves a lookup at each
	// checkpoint.
	end uint64
}

// addNew arranges for `done` to be closed once a record is FINAL. The record must not have been sent to any peer yet.
func (fw *finalWaiters) addNew(id treaty.Hash, done chan struct{}) {
	fw.mu.Lock()
	defer fw.mu.Unlock()
	fw.awaited[id] = &awaitedRecord{done: []chan struct{}{done}}
}

// wait blocks until the ledger entry with this id is FINAL, or ctx ends.
func (fw *finalWaiters) wait(ctx context.Context, id treaty.Hash) error {
	done := make(chan struct{})
	fw.mu.Lock()
	w := fw.awaited[id]
	if w == nil {
		w = &awaitedRecord{}
		if i, _, ok := fw.ledger.Find(id); ok {
			if i < fw.ledger.CosignedSize() {
				fw.mu.Unlock()
				return nil
			}
			w.end = i + 1
		}
		fw.awaited[id] = w
	}
	w.done = append(w.done, done)
	fw.mu.Unlock()
	return fw.awaitDone(ctx, id, done)
}

// awaitDone blocks until `done` is closed. If ctx ends first, it unregisters `done`.
func (fw *finalWaiters) awaitDone(ctx context.Context, id treaty.Hash, done chan struct{}) error {
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		fw.mu.Lock()
		if w := fw.awaited[id]; w != nil { // keep the record's other waiters
			w.done = slices.DeleteFunc(w.done, func(d chan struct{}) bool { return d == done })
			if len(w.done) == 0 {
				delete(fw.awaited, id)
			}
		}
		fw.mu.Unlock()
		return fmt.Errorf("wait for %s to become final: %w", id.Short(), ctx.Err())
	}
}

// onApplied records the ledger positions of awaited records.
func (fw *finalWaiters) onApplied(leaves []ledger.Leaf) {
	fw.mu.Lock()
	defer fw.mu.Unlock()
	if len(fw.awaited) == 0 {
		return
	}
	for _, l := range leaves {
		if l.Record == nil {
			continue
		}
		if w := fw.awaited[l.Record.ID]; w != nil {
			w.end = 0
			if i, _, ok := fw.ledger.Find(l.Record.ID); ok { // a rollback may already have discarded it
				w.end = i + 1
			}
		}
	}
}

// onRolledBack refreshes the positions of awaited records after the uncertified entries have been discarded.
func (fw *finalWaiters) onRolledBack() {
	fw.mu.Lock()
	defer fw.mu.Unlock()
	for id, w := range fw.awaited {
		w.end = 0
		if i, _, ok := fw.ledger.Find(id); ok {
			w.end = i + 1
		}
	}
}

// onCosigned releases the waiters whose records are covered by a new cosigned checkpoint of the given size.
func (fw *finalWaiters) onCosigned(size uint64) {
	fw.mu.Lock()
	defer fw.mu.Unlock()
	for id, w := range fw.awaited {
		if w.end != 0 && w.end <= size {
			for _, done := range w.done {
				close(done)
			}
			delete(fw.awaited, id)
		}
	}
}
