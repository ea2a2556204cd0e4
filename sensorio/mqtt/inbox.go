package mqtt

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eclipse/paho.golang/paho"

	"truceline/sensorio"
)

const (
	// Messages of QoS 0 are dropped while this many messages or bytes wait for Read, because their senders cannot be
	// throttled.
	maxWaiting      = 16 << 10
	maxWaitingBytes = 16 << 20
	// lossCheckInterval is how often Read reports lost messages.
	lossCheckInterval = time.Second
	// lossMargin lengthens a reported loss, because the intake dates its end slightly after it was measured.
	lossMargin = 100 * time.Millisecond
)

// inbox holds one connection's messages between the library paho and Read, and counts those that are lost.
type inbox struct {
	waiting chan *paho.Publish
	bytes   atomic.Int64  // of the waiting messages
	dropped atomic.Uint64 // since lastCheck

	mu            sync.Mutex // guards the next three fields
	backlog       *backlog
	brokerDropped int // since lastCheck
	brokerSince   time.Time

	// Only Read uses the remaining fields.
	long      uint64         // the messages that were too long, since lastCheck
	longAcks  []sensorio.Ack // their acknowledgements, which wait until the loss is durable
	lastCheck time.Time
}

func newInbox(maxInflight int) *inbox {
	now := time.Now()
	return &inbox{waiting: make(chan *paho.Publish, maxWaiting+maxInflight), backlog: newBacklog(now), lastCheck: now}
}

// put runs on paho's goroutine. It blocks, until `closed`, only if the broker exceeds Config.MaxInflight.
func (b *inbox) put(p *paho.Publish, closed <-chan struct{}) {
	if p.QoS == 0 && (len(b.waiting) >= maxWaiting || b.bytes.Load() >= maxWaitingBytes) {
		b.dropped.Add(1)
		return
	}
	b.bytes.Add(size(p))
	if p.QoS == 0 {
		b.waiting <- p // there is room
		return
	}
	b.mu.Lock()
	dropped, since := b.backlog.note(p.PacketID, time.Now())
	if b.brokerDropped == 0 {
		b.brokerSince = since
	}
	b.brokerDropped += dropped
	b.mu.Unlock()
	select {
	case b.waiting <- p:
	case <-closed: // the broker will redeliver the message
	}
}

func size(p *paho.Publish) int64 { return int64(len(p.Topic) + len(p.Payload)) }

// noteLong counts a message that was too long. `ack` may be nil.
func (b *inbox) noteLong(ack sensorio.Ack) {
	if b.long++; ack != nil {
		b.longAcks = append(b.longAcks, ack)
	}
}

// takeLoss returns the loss since its previous call, which may be empty, and the Ack of the lost messages.
func (b *inbox) takeLoss() (sensorio.Loss, sensorio.Ack) {
	now, dropped, acks := time.Now(), b.dropped.Swap(0), b.longAcks
	var causes []string
	if dropped > 0 {
		causes = append(causes, "queue full")
	}
	if b.long > 0 {
		causes = append(causes, "too long")
	}
	since := b.lastCheck
	b.mu.Lock()
	if b.brokerDropped > 0 {
		causes, dropped = append(causes, "broker's queue full"), dropped+uint64(b.brokerDropped)
		if b.brokerDropped = 0; b.brokerSince.Before(since) {
			since = b.brokerSince
		}
	}
	b.mu.Unlock()
	l := sensorio.Loss{
		Count: dropped + b.long, Within: now.Sub(since) + lossMargin, Cause: "dropped: " + strings.Join(causes, ", "),
	}
	b.long, b.longAcks, b.lastCheck = 0, nil, now
	return l, func(ctx context.Context, stored error) (err error) {
		for _, ack := range acks {
			err = errors.Join(err, ack(ctx, stored))
		}
		return err
	}
}
