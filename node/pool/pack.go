package pool

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// Pack returns the next Raft entry, or nil if no record is ready. An entry exceeds packSize only if it holds a single
// record.
//
// Records are packed in groups, first come, first served. A group (called a batch in this file) consists of all records
// that have arrived by the time the previous group is used up. Within a group, records are ordered by their signed
// time, so that ledger time does not advance past a seal that is still waiting. The order of arrival would not ensure
// that, because after an outage each author's backlog arrives in one piece. An author that backdates its records moves
// ahead only within their group. An attestation follows its incident even if it is dated earlier (see packer.dueTime).
//
// An author whose waiting records exceed [Share] bytes belongs to no group. It may add one record in each pass over the
// authors, and so delays only itself.
func (p *Pool) Pack() []byte { return p.PackWithout(nil) }

// PackWithout is like Pack, but leaves out each record for which `omit` returns true, together with the later records
// of its author. `omit` may be nil, and must not call the pool. Hostile leaders use this method in exercises.
func (p *Pool) PackWithout(omit func(*treaty.Record) bool) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := packer{omit: omit, waiting: p.byID}
	var batched, flooded []*cursor
	for i := range p.nations {
		switch c := (&cursor{queue: p.queues[p.nations[(p.firstTurn+i)%len(p.nations)]]}); {
		case !e.load(c):
		case c.queue.bytes > Share:
			flooded = append(flooded, c)
		default:
			batched = append(batched, c)
		}
	}
	p.firstTurn = (p.firstTurn + 1) % len(p.nations)
	for len(batched)+len(flooded) > 0 {
		for range len(batched) {
			i := earliest(batched, p.batchEnd)
			if i < 0 && !e.full {
				p.batchEnd = p.arrivals
				i = earliest(batched, p.batchEnd)
			}
			if i < 0 { // the remaining records of this group go into the next entry
				batched = nil
				break
			}
			if !e.take(batched[i]) {
				batched = slices.Delete(batched, i, i+1)
			}
		}
		flooded = slices.DeleteFunc(flooded, func(c *cursor) bool { return !e.take(c) })
	}
	return e.entry
}

// packer builds one Raft entry.
type packer struct {
	omit    func(*treaty.Record) bool
	waiting map[treaty.Hash]*treaty.Record // Pool.byID
	entry   []byte
	full    bool // a record of the current group (see Pack) did not fit into the entry
}

// cursor is an author's queue with its next record to propose.
type cursor struct {
	queue *authorQueue
	next  heldRecord
	due   treaty.Time // the time by which `next` is ordered within its group
}

// load sets c.next to the author's next record, and reports whether there is one to pack.
func (e *packer) load(c *cursor) bool {
	c.next = c.queue.held[c.queue.proposed+1]
	if c.next.r == nil || c.queue.allowance.Paused || e.omit != nil && e.omit(c.next.r) {
		return false
	}
	c.due = e.dueTime(c.next.r)
	return true
}

// maxClockSkew bounds how far an incident can postpone its attestations, since its proposer may have dated it falsely.
const maxClockSkew = 5 * time.Second

// dueTime returns a record's signed time, but for an attestation a time after that of its incident. After a rollback
// both wait together, and the attester's clock may be slow. The tally refuses an attestation to an unknown incident,
// and the nation could then vote again only after the incident's deadline.
func (e *packer) dueTime(r *treaty.Record) treaty.Time {
	if r.Attestation == nil || e.waiting[r.Attestation.Incident] == nil {
		return r.Time
	}
	return max(r.Time, min(e.waiting[r.Attestation.Incident].Time, r.Time.Add(maxClockSkew))+1)
}

// take appends an author's next record if it fits, and reports whether the author may add another.
func (e *packer) take(c *cursor) bool {
	raw := c.next.r.Raw()
	if e.entry == nil {
		e.entry = []byte{entryVersion}
	} else if len(e.entry)+len(raw)+binary.MaxVarintLen32 > packSize {
		e.full = e.full || c.queue.bytes <= Share
		return false // a smaller record of another nation may fit
	}
	e.entry = append(binary.AppendUvarint(e.entry, uint64(len(raw))), raw...)
	c.queue.proposed++
	return e.load(c)
}

// earliest returns the index of the cursor whose next record is due first, or -1. It considers only records of the
// current group, whose arrival numbers are at most batchEnd.
func earliest(cursors []*cursor, batchEnd uint64) int {
	first := -1
	for i, c := range cursors {
		if c.next.serial <= batchEnd && (first < 0 || c.before(cursors[first])) {
			first = i
		}
	}
	return first
}

// before orders the cursors' next records by their due time, and then by their arrival.
func (c *cursor) before(o *cursor) bool {
	return cmp.Or(cmp.Compare(c.due, o.due), c.next.at.Compare(o.next.at)) < 0
}

// OnlySeals reports whether all records that Pack would take are seals, and together fill less than half an entry.
func (p *Pool) OnlySeals() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	size := 0
	for _, l := range p.queues {
		for seq := l.proposed + 1; l.held[seq].r != nil && !l.allowance.Paused; seq++ {
			r := l.held[seq].r
			size += len(r.Raw())
			if r.Seal == nil || size >= packSize/2 {
				return false
			}
		}
	}
	return true
}

// entryVersion is the first byte of a Raft entry.
const entryVersion = 1

// SplitEntry splits a Raft entry into its length-prefixed records, without parsing them. It checks all lengths, because
// the leader may be hostile.
func SplitEntry(b []byte) ([][]byte, error) {
	if len(b) > MaxEntry || len(b) == 0 || b[0] != entryVersion {
		return nil, fmt.Errorf("%w: entry of %d bytes", treaty.ErrMalformed, len(b))
	}
	b = b[1:]
	var raws [][]byte
	for len(b) > 0 {
		n, k := binary.Uvarint(b)
		if k <= 0 || n == 0 || n > treaty.MaxRecord || n > uint64(len(b)-k) {
			return nil, fmt.Errorf("%w: entry: length of record %d", treaty.ErrMalformed, len(raws))
		}
		raws = append(raws, b[k:k+int(n)])
		b = b[k+int(n):]
	}
	return raws, nil
}
