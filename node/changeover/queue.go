package changeover

import (
	"slices"
	"sync"

	"truceline/treaty"
)

const (
	// maxShared is the number of detections that may wait for a node, for example while an outage suspends its signing.
	// It exceeds the number of unsealed detections at which the active node stops reading from its sensors.
	maxShared = 100_000
	// sharedBatch bounds the detections in one delivery, because the node's own queue counts only batches.
	sharedBatch = 64
)

// sharedQueue holds the detections that the other accords' nodes have passed on, oldest first.
type sharedQueue struct {
	added chan struct{} // signals new detections; its capacity is one

	mu      sync.Mutex
	waiting []treaty.Detection
}

// add never blocks. If the queue overflows, it drops the oldest detections, which the active node has sealed, and
// returns their number.
func (q *sharedQueue) add(ds []treaty.Detection) (dropped int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waiting = append(q.waiting, ds...)
	dropped = max(0, len(q.waiting)-maxShared)
	q.waiting = q.waiting[dropped:]
	select {
	case q.added <- struct{}{}:
	default:
	}
	return dropped
}

// take removes and returns the next batch, which is empty if no detection waits.
func (q *sharedQueue) take() []treaty.Detection {
	q.mu.Lock()
	defer q.mu.Unlock()
	ds := slices.Clone(q.waiting[:min(len(q.waiting), sharedBatch)])
	if q.waiting = q.waiting[len(ds):]; len(q.waiting) == 0 {
		q.waiting = nil // frees the array
	}
	return ds
}
