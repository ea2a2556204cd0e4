package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// leaf is an entry with its id.
type leaf struct {
	entry []byte
	id    treaty.Hash
	// author is the nation that signed the record. It is set only by layer.apply, and is empty for derived entries.
	author treaty.Nation
}

// mark is a copy of the tally's state at a ledger size. It stays in memory until that size is final.
type mark struct {
	size    uint64
	machine Machine
}

// maxMarks bounds the copies of the tally's state in memory. Beyond that number, every second copy is dropped, which
// only lengthens a later replay.
const maxMarks = 16

// markBytesPerEntry bounds the cost of storing the tally's state, which grows to hundreds of megabytes under sustained
// fire. Between two marks lies at least one entry for this many bytes of the earlier one. Replaying those entries takes
// about as long as decoding the mark.
const markBytesPerEntry = 2 << 10

// layer is the newest part of the ledger, held in memory. It has the entries from index `base` on, and the tally's
// state after the last entry. It is not safe for concurrent use.
type layer struct {
	cfg     *Config
	machine Machine
	// `base` is the index of the first entry that is not final. edgeHashes holds the roots of the full Merkle subtrees
	// before that entry. No other earlier hash is needed to extend the tree.
	base       uint64
	edgeHashes map[int64]tlog.Hash

	leaves segment[leaf]
	hashes segment[tlog.Hash] // indexed by tlog.StoredHashIndex
	ids    map[treaty.Hash]uint64
	bytes  uint64
	// records counts each nation's records in the layer.
	records map[treaty.Nation]uint64

	// `bounds` holds a checkpoint for each Raft entry that changed the ledger's size, in ascending order. A
	// checkpoint's Merkle root is zero until it is first needed, and never changes afterwards. `clocks` holds the
	// ledger time and the tally's other counters at each checkpoint.
	bounds       []treaty.Checkpoint
	clocks       []clockReading
	rootsKnown   int // how many of the first checkpoints in `bounds` have their roots computed
	marks        []mark
	lastMark     uint64      // ledger size at the last copy of the tally's state, in memory or stored
	markBytes    int         // size of the tally's state when it was last stored
	lastMarkTime treaty.Time // ledger time at the last copy of the tally's state; zero before this layer's first

	snapshots []mark // tally states for snapshots that are not stored yet, oldest first

	lastIndex uint64 // last Raft index applied
}

// newLayer returns an empty layer that begins at size. r supplies the stored hashes below size.
func newLayer(cfg *Config, m Machine, size uint64, r tlog.HashReader) (*layer, error) {
	t := &layer{
		cfg: cfg, machine: m, ids: map[treaty.Hash]uint64{}, records: map[treaty.Nation]uint64{}, lastMark: size,
	}
	if err := t.rebase(size, r); err != nil {
		return nil, err
	}
	t.leaves.base, t.hashes.base = size, uint64(tlog.StoredHashCount(int64(size)))
	return t, nil
}

// rebase sets base to size, and loads edgeHashes from r. It records the hashes that tlog.TreeHash reads, because those
// are exactly the roots of the full subtrees.
func (t *layer) rebase(size uint64, r tlog.HashReader) error {
	edge := map[int64]tlog.Hash{}
	_, err := tlog.TreeHash(int64(size), tlog.HashReaderFunc(func(indexes []int64) ([]tlog.Hash, error) {
		hs, err := r.ReadHashes(indexes)
		for i, h := range hs {
			edge[indexes[i]] = h
		}
		return hs, err
	}))
	if err != nil {
		return err
	}
	t.base, t.edgeHashes = size, edge
	return nil
}

// end returns the size of the log including this layer.
func (t *layer) end() uint64 { return t.leaves.end() }

// hash returns the hash at the given tlog.StoredHashIndex. The hash must be in the layer or in edgeHashes.
func (t *layer) hash(index int64) (tlog.Hash, error) {
	if i := uint64(index); i >= t.hashes.base {
		if i < t.hashes.end() {
			return t.hashes.at(i), nil
		}
	} else if h, ok := t.edgeHashes[index]; ok {
		return h, nil
	}
	return tlog.Hash{}, fmt.Errorf("%w: stored hash %d is not at the edge of %d leaves", ErrCorrupt, index, t.base)
}

// ReadHashes implements tlog.HashReader for the layer's own hashes and its edgeHashes.
func (t *layer) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	hashes := make([]tlog.Hash, len(indexes))
	for i, index := range indexes {
		var err error
		if hashes[i], err = t.hash(index); err != nil {
			return nil, err
		}
	}
	return hashes, nil
}

// push appends an entry and the hashes that it completes. It computes the same hashes as
// tlog.StoredHashesForRecordHash, without the allocations; TestPushIsTlog compares the two.
func (t *layer) push(entry []byte, id treaty.Hash) error {
	if len(entry) > treaty.MaxRecord {
		return fmt.Errorf("%w: leaf %d has %d bytes, at most %d", treaty.ErrTooLarge, t.end(), len(entry),
			treaty.MaxRecord)
	}
	n, h := t.end(), tlog.RecordHash(entry)
	at := t.hashes.end()
	t.hashes.push(h)
	for level := 0; n>>level&1 == 1; level++ {
		left, err := t.hash(tlog.StoredHashIndex(level, int64(n>>level-1)))
		if err != nil {
			t.hashes.items = t.hashes.items[:at-t.hashes.base]
			return err
		}
		h = tlog.NodeHash(left, h)
		t.hashes.push(h)
	}
	t.leaves.push(leaf{entry: entry, id: id})
	t.ids[id] = n
	t.bytes += uint64(len(entry))
	return nil
}

// apply passes a record to the tally. If the tally takes it, apply appends the record and its derived entries to the
// layer and to out.
func (t *layer) apply(r *treaty.Record, out []Leaf) (_ []Leaf, taken bool, err error) {
	before := t.machine.LedgerTime()
	taken, derived := t.machine.Apply(r)
	if !taken {
		return out, false, nil
	}
	out = append(out, Leaf{Index: t.end(), Entry: r.Raw(), Record: r})
	if err := t.push(r.Raw(), r.ID); err != nil {
		return out, true, err
	}
	t.leaves.items[len(t.leaves.items)-1].author = r.Nation
	t.records[r.Nation]++
	for _, d := range derived {
		out = append(out, Leaf{Index: t.end(), Entry: d})
		if err := t.push(d, treaty.HashOf(d)); err != nil {
			return out, true, fmt.Errorf("derived by record %s of %s: %w", r.ID.Short(), r.Nation, err)
		}
	}
	t.snapshotIfDue(before)
	return out, true, nil
}

// clockReading holds the results of a Machine's LedgerTime, Closed and Published at one ledger size.
type clockReading struct {
	time      treaty.Time
	closed    treaty.Window
	published uint64
}

func clockOf(m Machine) clockReading { return clockReading{m.LedgerTime(), m.Closed(), m.Published()} }

// endRaftEntry records a checkpoint at the end of a Raft entry. From time to time it also copies the tally's state, as
// a starting point for replays.
func (t *layer) endRaftEntry(index, term uint64) {
	t.bounds = append(t.bounds, treaty.Checkpoint{Size: t.end(), Index: index, Term: term})
	t.clocks = append(t.clocks, clockOf(t.machine))
	// Pruning cannot go beyond the last stored copy of the tally's state. So a ledger with an archive makes a copy once
	// in every horizon, even if it has few new entries.
	now := t.machine.LedgerTime()
	stale := t.cfg.Archive != nil && now.Sub(t.lastMarkTime) >= t.cfg.Net.Accord.Policy.Horizon()
	if t.end()-t.lastMark < t.markEvery() && !stale {
		return
	}
	t.lastMark, t.lastMarkTime = t.end(), now
	t.marks = append(t.marks, mark{size: t.end(), machine: t.machine.Clone()})
	if len(t.marks) > maxMarks {
		kept := t.marks[:0]
		for i, m := range t.marks {
			if i%2 == 0 {
				kept = append(kept, m)
			}
		}
		clear(t.marks[len(kept):])
		t.marks = kept
	}
}

// markEvery returns the number of entries from the last copy of the tally's state to the next.
func (t *layer) markEvery() uint64 {
	return max(t.cfg.MarkEvery, uint64(t.markBytes/markBytesPerEntry))
}

// root returns the Merkle root at a size between base and end.
func (t *layer) root(size uint64) (treaty.Hash, error) {
	h, err := tlog.TreeHash(int64(size), t)
	return treaty.Hash(h), err
}

// checkpoint returns the layer's i-th checkpoint, and computes its Merkle root if necessary.
func (t *layer) checkpoint(i int) (treaty.Checkpoint, error) {
	if t.bounds[i].Root.IsZero() {
		root, err := t.root(t.bounds[i].Size)
		if err != nil {
			return treaty.Checkpoint{}, err
		}
		t.bounds[i].Root = root
	}
	return t.bounds[i], nil
}

// find returns the index of the checkpoint c in t.bounds, and reports whether the layer has that checkpoint.
func (t *layer) find(c treaty.Checkpoint) (i int, ok bool) {
	i, ok = slices.BinarySearchFunc(t.bounds, c.Size, func(b treaty.Checkpoint, size uint64) int {
		return cmp.Compare(b.Size, size)
	})
	if !ok || t.bounds[i].Index != c.Index || t.bounds[i].Term != c.Term {
		return 0, false
	}
	own, err := t.checkpoint(i)
	return i, err == nil && own == c
}

// boundaries returns all of the layer's checkpoints, with their Merkle roots computed.
func (t *layer) boundaries() ([]treaty.Checkpoint, error) {
	for ; t.rootsKnown < len(t.bounds); t.rootsKnown++ {
		if _, err := t.checkpoint(t.rootsKnown); err != nil {
			return nil, err
		}
	}
	return t.bounds[:t.rootsKnown:t.rootsKnown], nil
}

// markAt returns the last copy of the tally's state at or below the given ledger size.
func (t *layer) markAt(size uint64) (mark, bool) {
	for _, m := range slices.Backward(t.marks) {
		if m.size <= size {
			return m, true
		}
	}
	return mark{}, false
}

// trim removes the entries below size, which have become final, with their hashes, checkpoints and copies of the
// tally's state.
func (t *layer) trim(size uint64) error {
	if err := t.rebase(size, t); err != nil {
		return err
	}
	for i := t.leaves.base; i < size; i++ {
		lf := t.leaves.at(i)
		t.bytes -= uint64(len(lf.entry))
		if lf.author != "" {
			t.records[lf.author]--
		}
		if t.ids[lf.id] == i { // otherwise the id points to a later entry with the same bytes
			delete(t.ids, lf.id)
		}
	}
	if len(t.ids) == 0 {
		t.ids = map[treaty.Hash]uint64{} // release the memory, because a map never shrinks
	}
	t.leaves.drop(size)
	t.hashes.drop(uint64(tlog.StoredHashCount(int64(size))))
	n, _ := slices.BinarySearchFunc(t.bounds, size+1, func(b treaty.Checkpoint, size uint64) int {
		return cmp.Compare(b.Size, size)
	})
	t.bounds, t.clocks, t.rootsKnown = dropFirst(t.bounds, n), dropFirst(t.clocks, n), max(0, t.rootsKnown-n)
	isFinal := func(m mark) bool { return m.size <= size }
	t.marks, t.snapshots = slices.DeleteFunc(t.marks, isFinal), slices.DeleteFunc(t.snapshots, isFinal)
	return nil
}

// segment is a contiguous part of a longer sequence: items[i] has the index base+i.
type segment[T any] struct {
	base  uint64
	items []T
}

func (s *segment[T]) end() uint64              { return s.base + uint64(len(s.items)) }
func (s *segment[T]) at(i uint64) T            { return s.items[i-s.base] }
func (s *segment[T]) push(v T)                 { s.items = append(s.items, v) }
func (s *segment[T]) view(from, to uint64) []T { return s.items[from-s.base : to-s.base : to-s.base] }

func (s *segment[T]) drop(to uint64) {
	s.items, s.base = dropFirst(s.items, int(to-s.base)), to
}

// dropFirst returns s without its first n items. It copies the rest if that is the smaller part, which releases memory
// at an amortized cost of one copy per item. It never modifies s, so earlier slices of s stay valid.
func dropFirst[T any](s []T, n int) []T {
	if rest := s[n:]; n < len(rest) {
		return rest
	}
	return append([]T(nil), s[n:]...)
}
