package peer

import (
	"sync"
	"sync/atomic"

	"truceline/treaty"
)

// queue is the bounded outgoing queue to one peer for one class. Putting never blocks.
type queue struct {
	rule  classRule
	wake  chan struct{} // signals that the queue may be non-empty
	epoch atomic.Uint64 // see QueueState

	mu      sync.Mutex
	msgs    [][]byte
	bytes   int
	dropped uint64
}

func newQueue(r classRule) *queue { return &queue{rule: r, wake: make(chan struct{}, 1)} }

// put reports whether msg was queued, and returns the number of dropped messages: older ones, or msg itself.
func (q *queue) put(msg []byte) (taken bool, lost int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	full := func() bool { return len(q.msgs) >= q.rule.maxCount || q.bytes+len(msg) > q.rule.maxBytes }
	if full() && !q.rule.dropOldest {
		q.dropped++
		return false, 1
	}
	for full() && len(q.msgs) > 0 {
		q.bytes -= len(q.msgs[0])
		q.msgs[0] = nil
		q.msgs = q.msgs[1:]
		lost++
	}
	q.dropped += uint64(lost)
	q.msgs = append(q.msgs, msg)
	q.bytes += len(msg)
	select {
	case q.wake <- struct{}{}:
	default:
	}
	return true, lost
}

// take removes the messages for one write: at least one, unless the queue is empty.
func (q *queue) take() [][]byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	n, size := 0, 0
	for n < len(q.msgs) && (n == 0 || size+len(q.msgs[n]) <= q.rule.flush) {
		size += len(q.msgs[n])
		n++
	}
	out := q.msgs[:n:n]
	q.msgs = q.msgs[n:]
	if len(q.msgs) == 0 {
		q.msgs = nil
	}
	q.bytes -= size
	return out
}

// lose counts messages that were taken and could not be written.
func (q *queue) lose(n int) {
	q.mu.Lock()
	q.dropped += uint64(n)
	q.mu.Unlock()
}

// state returns the numbers of queued and dropped messages.
func (q *queue) state() (queued int, dropped uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.msgs), q.dropped
}

// QueueState describes an outgoing queue, so that a sender can send each message once per connection.
type QueueState struct {
	Connected bool
	// Empty reports that no message is queued. Some may still be in flight.
	Empty bool
	// Epoch rises when a connection ends or a stream breaks: messages sent under an earlier epoch may be lost.
	Epoch uint64
}

// Queue returns the state of the outgoing queue of one class to another member.
func (m *Mesh) Queue(to treaty.Nation, c Class) QueueState {
	l := m.links[to]
	up, _ := l.state()
	queued, _ := l.queues[c].state()
	return QueueState{Connected: up, Empty: queued == 0, Epoch: l.queues[c].epoch.Load()}
}
