package ledger

import (
	"fmt"
	"iter"
	"sync"
	"sync/atomic"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// tree reads and proves the stored entries of a Merkle log: the ledger's final layer, or the public log.
type tree struct {
	store   store
	failed  func(error) // Config.ReadFailed
	missing atomic.Pointer[Range]

	mu           sync.Mutex
	finalSize    uint64 // entries at or above this index are not served
	cosignedSize uint64 // proofs and tiles are served only below this index
	cosignedNote []byte
}

// FinalSize returns the number of final entries.
func (l *tree) FinalSize() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.finalSize
}

// CosignedSize returns the size of the last cosigned checkpoint, or 0 if there is none. Observers may see the entries
// below it.
func (l *tree) CosignedSize() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cosignedSize
}

// Cosigned returns the last cosigned checkpoint, and reports whether there is one. The caller must not modify the note.
func (l *tree) Cosigned() (size uint64, note []byte, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cosignedSize, l.cosignedNote, l.cosignedSize > 0
}

// Entry returns the final entry at index i. Errors: ErrNotFinal, ErrArchived, ErrIncomplete.
func (l *tree) Entry(i uint64) ([]byte, error) {
	if size := l.FinalSize(); i >= size {
		return nil, fmt.Errorf("%w: entry %d, the final size is %d", ErrNotFinal, i, size)
	}
	if err := l.checkPresent(i, i+1); err != nil {
		return nil, err
	}
	e, ok, err := l.store.get(l.store.numberKey(kindEntry, i))
	if err == nil && !ok {
		return (&absentEntries{store: l.store, mode: readArchived}).get(i)
	}
	return e, err
}

// Entries returns an iterator over the entries in [from, to) with their indexes, except seals that have moved to the
// archive. An entry's bytes are valid only until the next iteration. After the loop, call the returned function to get
// any error. Errors: ErrNotFinal, ErrIncomplete, ErrCorrupt.
func (l *tree) Entries(from, to uint64) (iter.Seq2[uint64, []byte], func() error) {
	return l.scan(from, to, skipArchived)
}

// AllEntries is like Entries, but reads the archive instead of skipping seals. It can also fail with ErrArchived.
func (l *tree) AllEntries(from, to uint64) (iter.Seq2[uint64, []byte], func() error) {
	return l.scan(from, to, readArchived)
}

func (l *tree) scan(from, to uint64, mode scanMode) (iter.Seq2[uint64, []byte], func() error) {
	var failed error
	seq := func(yield func(uint64, []byte) bool) {
		failed = nil
		if size := l.FinalSize(); from > to || to > size {
			failed = fmt.Errorf("%w: entries [%d, %d), the final size is %d", ErrNotFinal, from, to, size)
			return
		}
		failed = l.checkPresent(from, to)
		if failed == nil {
			failed = l.store.scan(from, to, mode, yield)
		}
	}
	return seq, func() error { return failed }
}

// checkCosigned returns ErrNotFinal unless `size` is between 1 and the cosigned size. `what` names the request in the
// error message.
func (l *tree) checkCosigned(what string, size uint64) error {
	if have := l.CosignedSize(); size == 0 || size > have {
		return fmt.Errorf("%w: %s at size %d, the cosigned size is %d", ErrNotFinal, what, size, have)
	}
	return nil
}

// ProveRecord returns the inclusion proof of an entry in the tree of the given size, which must not exceed the cosigned
// size. Errors: ErrNotFinal.
func (l *tree) ProveRecord(index, size uint64) (tlog.RecordProof, error) {
	if err := l.checkCosigned("inclusion proof", size); err != nil {
		return nil, err
	}
	if index >= size {
		return nil, fmt.Errorf("%w: entry %d is not in a tree of %d", ErrNotFinal, index, size)
	}
	return tlog.ProveRecord(int64(size), int64(index), l.store)
}

// ProveTree returns the consistency proof between two sizes, which must not exceed the cosigned size. Errors:
// ErrNotFinal.
func (l *tree) ProveTree(older, newer uint64) (tlog.TreeProof, error) {
	if err := l.checkCosigned("consistency proof", newer); err != nil {
		return nil, err
	}
	if older == 0 || older > newer {
		return nil, fmt.Errorf("%w: no consistency proof from %d to %d", ErrNotFinal, older, newer)
	}
	return tlog.ProveTree(int64(newer), int64(older), l.store)
}

// RootAt returns the Merkle root at a size, which must not exceed the final size. Errors: ErrNotFinal.
func (l *tree) RootAt(size uint64) (treaty.Hash, error) {
	if have := l.FinalSize(); size > have {
		return treaty.Hash{}, fmt.Errorf("%w: root at %d, the final size is %d", ErrNotFinal, size, have)
	}
	h, err := tlog.TreeHash(int64(size), l.store)
	return treaty.Hash(h), err
}

// findBelow returns the index of the entry with the given id. It reports false unless that index is below size.
func (l *tree) findBelow(id treaty.Hash, size uint64) (index uint64, ok bool) {
	index, found, err := l.store.indexOf(id)
	if err != nil {
		l.failed(fmt.Errorf("look up entry %s: %w", id.Short(), err))
	}
	return index, found && index < size
}
