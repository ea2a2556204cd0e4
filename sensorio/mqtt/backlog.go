package mqtt

import (
	"math"
	"time"
)

// brokerQueue is the number of messages that Mosquitto queues for a client by default. It drops further ones, although
// it acknowledges them to their sender, and MQTT has no way to tell the subscriber.
const brokerQueue = 1000

// backlog detects the messages that a broker drops from a full queue during one connection. Mosquitto numbers a
// client's messages before it drops them, so they leave a hole in the packet identifiers. MQTT allows any numbering,
// so a hole counts only after a full queue's worth of consecutive identifiers.
type backlog struct {
	last        uint16 // the identifier of the previous message
	consecutive int
	// arrivals is a ring of the latest messages' arrival times. It has room for all that the broker holds when it starts
	// to drop, both in flight and queued, so its oldest entry is the start of that backlog.
	arrivals [defaultMaxInflight + brokerQueue]time.Time
	next     int
}

// newBacklog returns the backlog of a new connection, which may have built up during the preceding outage. Only the
// last minute matters, because the intake reports every longer outage.
func newBacklog(now time.Time) *backlog {
	b := new(backlog)
	for i := range b.arrivals {
		b.arrivals[i] = now.Add(-time.Minute)
	}
	return b
}

// note records a message of QoS 1. It returns how many messages the broker dropped before it, and since when.
func (b *backlog) note(id uint16, now time.Time) (dropped int, since time.Time) {
	const ids = math.MaxUint16 // 0 is not an identifier
	switch skipped := (int(id) - int(b.last) - 1 + ids) % ids; {
	case skipped == 0:
		b.consecutive++
	case b.consecutive >= brokerQueue && skipped < ids/2: // a larger step is backwards, to a reused identifier
		dropped = skipped
	default:
		b.consecutive = 1
	}
	b.last, since, b.arrivals[b.next] = id, b.arrivals[b.next], now
	b.next = (b.next + 1) % len(b.arrivals)
	return dropped, since
}
