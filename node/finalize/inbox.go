package finalize

import (
	"context"

	"truceline/treaty"
)

type inboxMessage struct {
	from treaty.Nation
	raw  []byte
}

// inbox queues finality frames by sender, and serves the queues round-robin. A peer that floods it blocks only itself.
type inbox struct {
	queueOf map[treaty.Nation]int
	queues  []chan inboxMessage
	next    int           // the queue that is read first; owned by the reader
	ready   chan struct{} // signals that a queue may be non-empty
}

// queueLen bounds one peer's queue. It holds the frames that an honest nation sends for about five certificates.
const queueLen = 32

func newInbox(ks []treaty.Nation) *inbox {
	b := &inbox{queueOf: make(map[treaty.Nation]int, len(ks)), ready: make(chan struct{}, 1)}
	for i, k := range ks {
		b.queueOf[k] = i
		b.queues = append(b.queues, make(chan inboxMessage, queueLen))
	}
	return b
}

// put adds a frame, and blocks while its sender's queue is full. It drops frames from outside the roster.
func (b *inbox) put(ctx context.Context, from treaty.Nation, raw []byte) {
	i, ok := b.queueOf[from]
	if !ok {
		return
	}
	select {
	case b.queues[i] <- inboxMessage{from, raw}:
		b.signal()
	case <-ctx.Done():
	}
}

func (b *inbox) signal() {
	select {
	case b.ready <- struct{}{}:
	default:
	}
}

// take removes up to limit frames round-robin, and preserves each sender's order.
func (b *inbox) take(limit int) (out []inboxMessage) {
	empty := 0
	for empty < len(b.queues) && len(out) < limit {
		select {
		case m := <-b.queues[b.next]:
			out = append(out, m)
			empty = 0
		default:
			empty++
		}
		b.next = (b.next + 1) % len(b.queues)
	}
	if empty < len(b.queues) {
		b.signal()
	}
	return out
}
