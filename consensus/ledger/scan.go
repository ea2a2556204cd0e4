package ledger

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"iter"
)

// scanMode selects how a scan treats the entries that have moved to the archive.
type scanMode bool

const (
	skipArchived scanMode = false
	readArchived scanMode = true
)

// scan calls yield for the entries [from, to) until yield returns false. An entry is valid only during the call. A
// concurrent Prune is harmless, because Prune deletes a tile's entries and stores its prunedTile in one atomic batch.
// Errors: ErrCorrupt, ErrArchived.
func (s store) scan(from, to uint64, mode scanMode, yield func(uint64, []byte) bool) error {
	if from >= to {
		return nil
	}
	it, err := s.db.NewIter(s.numberKey(kindEntry, from), s.numberKey(kindEntry, to))
	if err != nil {
		return fmt.Errorf("ledger: read entries: %w", err)
	}
	defer it.Close() // read only; its error is checked below
	absent := absentEntries{store: s, mode: mode}
	key := s.numberKey(kindEntry, 0)
	it.First()
	for i := from; i < to; i++ {
		binary.BigEndian.PutUint64(key[2:], i)
		stored := it.Valid() && bytes.Equal(it.Key(), key)
		var entry []byte
		switch {
		case stored:
			entry, err = it.ValueAndErr()
		case it.Error() != nil:
			err = it.Error()
		default:
			entry, err = absent.get(i)
		}
		if err != nil {
			return fmt.Errorf("ledger: read entry %d: %w", i, err)
		}
		if (stored || mode == readArchived) && !yield(i, entry) {
			return nil
		}
		if stored {
			it.Next()
		} else if mode == skipArchived && absent.row.isEmpty() {
			i |= tileWidth - 1
		}
	}
	return nil
}

// entries returns all entries in [from, to), including archived ones.
func (s store) entries(from, to uint64) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		err := s.scan(from, to, readArchived, func(_ uint64, e []byte) bool { return yield(e, nil) })
		if err != nil {
			yield(nil, err)
		}
	}
}

// eachRetained calls the given function for each entry in [from, to) that is not archived. It stops at the first error.
func (s store) eachRetained(from, to uint64, do func(uint64, []byte) error) (err error) {
	readErr := s.scan(from, to, skipArchived, func(i uint64, e []byte) bool {
		err = do(i, e)
		return err == nil
	})
	return cmp.Or(err, readErr)
}

// absentEntries looks up entries that have no key in the store, and caches the last tile that it read.
type absentEntries struct {
	store store
	mode  scanMode

	tile     uint64
	row      *prunedTile
	archived [][]byte
}

// get looks up entry i, which is absent from the store. It returns ErrCorrupt unless the entry was moved to the
// archive. In mode readArchived it returns the entry from the archive, and otherwise nil.
func (a *absentEntries) get(i uint64) (entry []byte, err error) {
	if a.row == nil || a.tile != i/tileWidth {
		a.tile, a.archived = i/tileWidth, nil
		if a.row, err = a.store.prunedTile(a.tile); err != nil {
			return nil, err
		}
	}
	if a.row == nil || a.row.retains(i) {
		return nil, fmt.Errorf("%w: entry %d is missing", ErrCorrupt, i)
	}
	if a.mode == skipArchived {
		return nil, nil
	}
	if a.archived == nil {
		if a.archived, _, err = a.store.archivedTile(a.tile, a.row); err != nil {
			return nil, err
		}
	}
	return a.archived[i%tileWidth], nil
}
