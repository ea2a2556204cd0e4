package order

import (
	"slices"
	"sync/atomic"

	"truceline/consensus/ledger"
)

// LeafQueue carries new ledger entries (leaves) to the judging pipeline, in order.
type LeafQueue struct {
	queue    chan []ledger.Leaf
	done     <-chan struct{}
	disabled atomic.Bool
}

// NewLeafQueue returns a queue that stops blocking when `done` is closed.
func NewLeafQueue(done <-chan struct{}) *LeafQueue {
	return &LeafQueue{queue: make(chan []ledger.Leaf, 4096), done: done}
}

// Push adds leaves, and blocks while the queue is full.
func (q *LeafQueue) Push(ls []ledger.Leaf) {
	if q.disabled.Load() {
		return
	}
	select {
	case q.queue <- ls:
	case <-q.done: // dropping them is safe: the pipeline rereads the ledger after a restart
	}
}

// PushBacklog adds many leaves in small chunks, so that the pipeline can seal windows between two chunks.
func (q *LeafQueue) PushBacklog(leaves []ledger.Leaf) {
	for chunk := range slices.Chunk(leaves, 32) {
		q.Push(chunk)
	}
}

// Leaves returns the channel from which the queue's only reader receives.
func (q *LeafQueue) Leaves() <-chan []ledger.Leaf { return q.queue }

// Disable makes Push discard all leaves. It is for backup mode, in which the pipeline does not run.
func (q *LeafQueue) Disable() { q.disabled.Store(true) }
