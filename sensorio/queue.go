package sensorio

import (
	"context"
	"sync"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// queue holds the messages that a source has read but that are not yet in the raw log. It is bounded in messages and in
// bytes, except that an empty queue accepts messages of any number and size. It is safe for concurrent use.
type queue struct {
	messages, bytes int // the capacity, as a number of messages and as their total size

	mu       sync.Mutex
	items    []queued
	size     int
	unstored int         // messages that were enqueued and are not yet in the raw log
	last     treaty.Time // arrival time of the last stored message
	closed   bool
	changed  chan struct{} // closed and replaced when anything changes
}

type queued struct {
	raw Raw
	ack Ack
}

func newQueue(messages, bytes int) *queue {
	return &queue{messages: messages, bytes: bytes, changed: make(chan struct{})}
}

func (q *queue) signal() {
	close(q.changed)
	q.changed = make(chan struct{})
}

// offer enqueues all items, or none if they do not fit, and reports whether it did.
func (q *queue) offer(items ...queued) bool {
	size := 0
	for _, it := range items {
		size += len(it.raw.Bytes)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	full := len(q.items)+len(items) > q.messages || q.size+size > q.bytes
	if q.closed || full && len(q.items) > 0 {
		return false
	}
	q.items = append(q.items, items...)
	q.size += size
	q.unstored += len(items)
	q.signal()
	return true
}

// put enqueues one item, and blocks until there is room for it.
func (q *queue) put(ctx context.Context, it queued) error {
	for {
		q.mu.Lock()
		moved := q.changed
		q.mu.Unlock()
		if q.offer(it) {
			return nil
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// maxTake bounds the number of messages in one append to the raw log. These messages share one write and one fsync.
const maxTake = 256

// take blocks until the queue has messages, and dequeues up to maxTake messages and rawlog.MaxRaw bytes. It returns nil
// if the queue is closed and empty.
func (q *queue) take(ctx context.Context) ([]queued, error) {
	for {
		q.mu.Lock()
		if n := len(q.items); n > 0 {
			k, size := 0, 0
			for k < min(n, maxTake) && (k == 0 || size+len(q.items[k].raw.Bytes) <= rawlog.MaxRaw) {
				size += len(q.items[k].raw.Bytes)
				k++
			}
			out := append([]queued(nil), q.items[:k]...)
			q.items = append(q.items[:0], q.items[k:]...)
			clear(q.items[len(q.items):n])
			q.size -= size
			q.signal()
			q.mu.Unlock()
			return out, nil
		}
		if q.closed {
			q.mu.Unlock()
			return nil, nil
		}
		moved := q.changed
		q.mu.Unlock()
		select {
		case <-moved:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// drain closes the queue and returns the remaining messages.
func (q *queue) drain() []queued {
	q.mu.Lock()
	defer q.mu.Unlock()
	out := q.items
	q.items, q.size = nil, 0
	if !q.closed {
		q.closed = true
		q.signal()
	}
	return out
}

// kept records that the given messages, which were dequeued earlier, are now in the raw log.
func (q *queue) kept(items []queued) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.unstored -= len(items)
	q.last = items[len(items)-1].raw.Recv
}

// refused records that the given messages, which were dequeued earlier, were rejected and will not be stored.
func (q *queue) refused(items []queued) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.unstored -= len(items)
}

// storedUntil returns an arrival time up to which every queued message has been written to the raw log. The result is
// at most t, and is 0 if no such time is known.
func (q *queue) storedUntil(t treaty.Time) treaty.Time {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.unstored == 0 {
		return t
	}
	return min(t, q.last)
}

func (q *queue) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.items)
}
