// Package pool holds signed records until they are ordered, in one bounded queue for each nation. Every node holds
// every nation's records, so they survive the loss of a node, and a leader that omits one is noticed.
//
// The pool admits exactly the records that the tally applies, and holds back those of a paused nation. The caller
// verifies signatures. The pool is safe for concurrent use.
package pool

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// Each nation's queue has its own limits, so a nation that exceeds them delays only itself.
const (
	// MaxPerNation bounds how many records of one author may wait beyond its last applied one. That many records take
	// about 4 s at the highest measured rate.
	MaxPerNation = 8192
	// MaxBytesPerNation bounds the total size of one author's waiting records.
	MaxBytesPerNation = 16 << 20
	// MaxEntry bounds one Raft entry. hashicorp/raft suggests at most 512 KiB.
	MaxEntry = 512 << 10
	// packSize is the size up to which Pack fills a Raft entry. An entry travels in one frame, which must cross a slow
	// connection within seconds.
	packSize = 64 << 10
)

// ErrFull means that the author's queue is full until some of its records are ordered.
var ErrFull = errors.New("this nation's queue is full; wait until some of its records are ordered")

// Pool holds one queue for each nation. The zero value is not usable; call New.
type Pool struct {
	net *treaty.Network

	mu        sync.Mutex
	queues    map[treaty.Nation]*authorQueue
	nations   []treaty.Nation
	byID      map[treaty.Hash]*treaty.Record
	firstTurn int // the queue with which the next entry begins
	// `arrivals` counts the records that were added. batchEnd is the value of that counter when Pack began its current
	// group of records.
	arrivals, batchEnd uint64
	added              chan struct{}
}

// authorQueue is one author's queue; Pool.mu guards it.
type authorQueue struct {
	applied   uint64 // the last sequence number in the ledger, tentative or final
	proposed  uint64 // the last sequence number that this node has proposed as the leader
	held      map[uint64]heldRecord
	bytes     int
	appliedAt time.Time // when `applied` last increased
	allowance tally.Allowance
	resumedAt time.Time // when the author's latest pause ended
}

// next returns the author's first unordered record, unless the author is paused. The record's wait counts from the end
// of the pause, since no leader could order it earlier.
func (l *authorQueue) next() (h heldRecord, ok bool) {
	h, ok = l.held[l.applied+1]
	if l.resumedAt.After(h.at) {
		h.at = l.resumedAt
	}
	return h, ok && !l.allowance.Paused
}

type heldRecord struct {
	r      *treaty.Record
	at     time.Time
	serial uint64 // the record's number in the order of arrival (Pool.arrivals)
}

// New returns an empty Pool for the members of a network.
func New(net *treaty.Network) *Pool {
	nations := net.Nations()
	p := &Pool{
		net:    net,
		queues: map[treaty.Nation]*authorQueue{}, nations: nations, byID: map[treaty.Hash]*treaty.Record{},
		added: make(chan struct{}, 1),
	}
	for _, n := range nations {
		p.queues[n] = &authorQueue{held: map[uint64]heldRecord{}, allowance: tally.Allowance{Left: tally.MaxAllowance}}
	}
	return p
}

// Added returns a channel that receives when there may be records to propose. Signalling it never blocks.
func (p *Pool) Added() <-chan struct{} { return p.added }

// Add stores a verified record, and reports whether it is new. It may return ErrFull or an error of Network.Admit.
func (p *Pool) Add(r *treaty.Record, now time.Time) (bool, error) {
	if err := p.net.Admit(r); err != nil {
		return false, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.queues[r.Nation]
	if r.Seq <= l.applied {
		return false, nil
	}
	if _, have := l.held[r.Seq]; have {
		return false, nil // a duplicate or a conflicting record: the first one stays
	}
	// The author's next record in sequence is accepted even if the queue is full. Otherwise an author could fill the
	// leader's queue with later records, and so make the leader omit a record that all other nodes hold.
	if r.Seq != l.applied+1 && (r.Seq > l.applied+MaxPerNation || l.bytes+len(r.Raw()) > MaxBytesPerNation) {
		return false, fmt.Errorf("%s, record %d: %w", r.Nation, r.Seq, ErrFull)
	}
	p.arrivals++
	l.held[r.Seq] = heldRecord{r, now, p.arrivals}
	l.bytes += len(r.Raw())
	p.byID[r.ID] = r
	p.signal()
	return true, nil
}

func (p *Pool) signal() {
	select {
	case p.added <- struct{}{}:
	default:
	}
}

// Get returns a record by its id. Records in the pool need no further verification.
func (p *Pool) Get(id treaty.Hash) (*treaty.Record, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	r, ok := p.byID[id]
	return r, ok
}

// Held returns an author's record with the given sequence number, or nil.
func (p *Pool) Held(n treaty.Nation, seq uint64) *treaty.Record {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l := p.queues[n]; l != nil {
		return l.held[seq].r
	}
	return nil
}

// Applied tells the pool that a nation's records up to seq are in the ledger.
func (p *Pool) Applied(n treaty.Nation, seq uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.queues[n]
	if l == nil {
		return
	}
	for s := l.applied + 1; s <= seq; s++ {
		if h, ok := l.held[s]; ok {
			l.bytes -= len(h.r.Raw())
			delete(l.held, s)
			delete(p.byID, h.r.ID)
		}
		if len(l.held) == 0 {
			break
		}
	}
	if seq > l.applied {
		l.applied, l.appliedAt = seq, time.Now()
	}
	l.proposed = max(l.proposed, seq)
}

// SetAllowances tells the pool how much each nation may add to the ledger. Call it whenever the tally has changed, before
// Applied or Rewind.
func (p *Pool) SetAllowances(of func(treaty.Nation) tally.Allowance, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, n := range p.nations {
		l, a := p.queues[n], of(n)
		// A pause may have begun and ended within one Raft entry. The tally has refused the records proposed meanwhile.
		if a.PausedUntil != l.allowance.PausedUntil || a.Paused != l.allowance.Paused {
			l.proposed, l.resumedAt = l.applied, now
			p.signal()
		}
		l.allowance = a
	}
}

// Rewind lowers a nation's last applied sequence number after a rollback. The pool has already dropped the records
// above it, so the caller must add them again unless Raft redelivers them.
func (p *Pool) Rewind(n treaty.Nation, seq uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l := p.queues[n]; l != nil {
		l.applied, l.proposed = seq, seq
	}
}

// Repropose makes proposed but unapplied records available to Pack again, since a change of leader may lose them.
func (p *Pool) Repropose() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.queues {
		l.proposed = l.applied
	}
	p.batchEnd = p.arrivals
	p.signal()
}

// Overdue returns a record that is next in its author's sequence and has waited longer than `limit`, or nil. If the
// author's waiting records exceed [Share] bytes, the wait counts only from when the previous record was applied. A
// nation therefore cannot make the leader look like a censor by flooding it.
func (p *Pool) Overdue(now time.Time, limit time.Duration) *treaty.Record {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, n := range p.nations {
		l := p.queues[n]
		h, ok := l.next()
		since := h.at
		if l.bytes > Share && l.appliedAt.After(since) {
			since = l.appliedAt
		}
		if ok && now.Sub(since) > limit {
			return h.r
		}
	}
	return nil
}

// NextRecord is an author's first unordered record, with its time of arrival. Flooded means that the author's waiting
// records exceed [Share] bytes, so a delay is expected.
type NextRecord struct {
	Record  *treaty.Record
	Since   time.Time
	Flooded bool
}

// Share is the number of bytes that an author's waiting records may total before the author counts as flooding. Up to
// that size, the author can expect timely ordering. The shares of 40 nations total 20 MiB, which the slowest measured
// network orders within seconds.
const Share = 512 << 10

// NextRecords returns the next record of each author that has one and is not paused.
func (p *Pool) NextRecords() (next []NextRecord) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, n := range p.nations {
		l := p.queues[n]
		if h, ok := l.next(); ok {
			next = append(next, NextRecord{h.r, h.at, l.bytes > Share})
		}
	}
	return next
}

// Orderable returns, for each author in roster order, the sequence number up to which its records are applied or are in
// the pool without a gap. Records in the pool count only up to Share bytes, so that a flood of records does not make
// the leader look slow. Nor do they count beyond the author's allowance, after which it may be paused.
func (p *Pool) Orderable() []uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	seqs := make([]uint64, len(p.nations))
	for i, n := range p.nations {
		l := p.queues[n]
		seqs[i] = l.applied
		for room := min(Share, l.allowance.Left); room > 0 && !l.allowance.Paused; seqs[i]++ {
			h, ok := l.held[seqs[i]+1]
			if !ok {
				break
			}
			room -= len(h.r.Raw())
		}
	}
	return seqs
}

// After returns an author's waiting records with numbers above seq, in order, up to the first gap.
func (p *Pool) After(author treaty.Nation, seq uint64) (rs []*treaty.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := p.queues[author]
	for seq = max(seq, l.applied) + 1; l.held[seq].r != nil; seq++ {
		rs = append(rs, l.held[seq].r)
	}
	return rs
}

// Waiting returns the records that have been in the pool for at least the given age, as one list for each author that
// has any. A list begins with the author's next record. The size of a list in bytes is limited to [Share] divided by
// the number of nations, so that one author cannot saturate a connection.
func (p *Pool) Waiting(now time.Time, age time.Duration) (byAuthor [][]*treaty.Record) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, n := range p.nations {
		var rs []*treaty.Record
		l, room := p.queues[n], Share/len(p.nations)
		for seq := l.applied + 1; l.held[seq].r != nil; seq++ {
			h := l.held[seq]
			room -= len(h.r.Raw())
			if now.Sub(h.at) < age || room < 0 && len(rs) > 0 {
				break
			}
			rs = append(rs, h.r)
		}
		if len(rs) > 0 {
			byAuthor = append(byAuthor, rs)
		}
	}
	return byAuthor
}

// Lens returns the length of each nation's queue.
func (p *Pool) Lens() map[treaty.Nation]int {
	p.mu.Lock()
	defer p.mu.Unlock()
	lens := make(map[treaty.Nation]int, len(p.queues))
	for n, l := range p.queues {
		lens[n] = len(l.held)
	}
	return lens
}
