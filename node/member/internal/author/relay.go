package author

import (
	"context"
	"sync"
	"time"

	"truceline/node/peer"
	"truceline/node/pool"
	"truceline/treaty"
)

// Relay sends the pool's records to the peers.
//
//   - This nation's records go to every peer at once, and once per connection. They go in the order of their numbers,
//     since the tally cannot take a fresh seal before the records that precede it.
//   - Another nation's record goes to the leader after ForwardAfter, in case its author cannot reach the leader.
//   - A message can be lost unnoticed, for example if the receiver's pool is full. So while an author's next record is
//     not ordered, the relay repeats it at growing intervals. It goes to every peer, so that all notice if the leader
//     omits it. The leader also gets the author's later records again.
//
// Forwarded and repeated records wait until the queue to the peer is empty, so they never pile up in front of a fresh
// seal.
type Relay struct {
	self  treaty.Nation
	pool  *pool.Pool
	queue func(to treaty.Nation) peer.QueueState
	send  func(to treaty.Nation, raw []byte)

	mu    sync.Mutex
	peers []*relayPeer
}

// relayPeer is the send state of one peer on the present connection.
type relayPeer struct {
	nation  treaty.Nation
	epoch   uint64
	leads   bool
	authors map[treaty.Nation]*relayCursor
}

// relayCursor tracks which of one author's records a peer has been sent.
type relayCursor struct {
	sent     uint64 // the highest sequence number sent
	next     uint64 // the author's first unordered record; 0 restarts the interval between repeats
	interval time.Duration
	repeatAt time.Time
}

const (
	// ForwardAfter is how long another nation's record waits before it is forwarded to the leader.
	ForwardAfter = time.Second
	relayTick    = 250 * time.Millisecond
	// firstRepeat and maxRepeat bound the interval between repeats of an unordered record. With the default timeouts, a
	// record is repeated twice before the leader is blamed for it.
	firstRepeat = 3 * time.Second
	maxRepeat   = 30 * time.Second
)

// NewRelay returns a Relay. `queue` returns the state of the send queue to a peer.
func NewRelay(net *treaty.Network, self treaty.Nation, p *pool.Pool, queue func(treaty.Nation) peer.QueueState,
	send func(treaty.Nation, []byte),
) *Relay {
	r := &Relay{self: self, pool: p, queue: queue, send: send}
	for _, k := range net.Nations() {
		if k != self {
			r.peers = append(r.peers, &relayPeer{nation: k, authors: map[treaty.Nation]*relayCursor{}})
		}
	}
	return r
}

// Run forwards and repeats records until ctx ends.
func (r *Relay) Run(ctx context.Context, leader func() treaty.Nation) error {
	tick := time.NewTicker(relayTick)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case now := <-tick.C:
			r.step(now, leader())
		}
	}
}

// SendOwn sends this nation's unsent records to every connected peer.
func (r *Relay) SendOwn() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.peers {
		r.sendOwnTo(p)
	}
}

// sendOwnTo sends this nation's unsent records to one peer. It reports whether the peer was connected and its queue was
// empty.
func (r *Relay) sendOwnTo(p *relayPeer) (idle bool) {
	q := r.queue(p.nation)
	if !q.Connected {
		return false
	}
	// After a reconnection, send everything again, but only once the queue is empty. Otherwise a peer whose stream
	// keeps breaking would fill the queue with copies.
	if q.Epoch != p.epoch && q.Empty {
		p.epoch = q.Epoch
		clear(p.authors)
	}
	c := p.cursor(r.self)
	for _, record := range r.pool.After(r.self, c.sent) {
		r.send(p.nation, record.Raw())
		c.sent = record.Seq
	}
	return q.Empty
}

// step sends the records that are due at the given time.
func (r *Relay) step(now time.Time, leader treaty.Nation) {
	r.mu.Lock()
	defer r.mu.Unlock()
	waiting := r.pool.Waiting(now, ForwardAfter)
	for _, p := range r.peers {
		if !r.sendOwnTo(p) {
			continue
		}
		leads := p.nation == leader
		for _, records := range waiting {
			c := p.cursor(records[0].Nation)
			if leads && !p.leads {
				c.next = 0 // repeat the record soon to a new leader, however long the interval had grown
			}
			repeat := c.repeatDue(now, records[0].Seq)
			if !leads {
				records = records[:1]
			}
			for _, record := range records {
				if repeat || leads && record.Seq > c.sent {
					r.send(p.nation, record.Raw())
					c.sent = max(c.sent, record.Seq)
				}
			}
		}
		p.leads = leads
	}
}

func (p *relayPeer) cursor(author treaty.Nation) *relayCursor {
	if p.authors[author] == nil {
		p.authors[author] = new(relayCursor)
	}
	return p.authors[author]
}

// repeatDue reports whether it is time to repeat the author's first unordered record, whose sequence number is `next`.
// If so, it doubles the interval.
func (c *relayCursor) repeatDue(now time.Time, next uint64) bool {
	if c.next != next {
		// The record has already waited for ForwardAfter, which counts towards the first interval.
		c.next, c.interval, c.repeatAt = next, firstRepeat, now.Add(firstRepeat-ForwardAfter)
	}
	if now.Before(c.repeatAt) {
		return false
	}
	c.interval = min(2*c.interval, maxRepeat)
	c.repeatAt = now.Add(c.interval)
	return true
}
