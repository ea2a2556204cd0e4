package ledger

import (
	"errors"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Saved is a ledger or public log that was read from files, without certificates. It has the methods that observers
// need. The caller verifies the entries, appends them, and calls [Saved.Seal] before the first read.
type Saved struct {
	tree
	db   kv.DB
	time treaty.Time
}

// NewSaved returns an empty log in memory.
func NewSaved(log *slog.Logger) (*Saved, error) {
	db, err := kv.Open(vfs.NewMem(), "")
	if err != nil {
		return nil, err
	}
	return &Saved{tree: tree{store: store{db: db, prefix: PublicPrefix}, failed: logFailure(log)}, db: db}, nil
}

// DB returns the log's database, in which the caller may also store an index. The caller closes it.
func (s *Saved) DB() kv.DB { return s.db }

// Append adds entries to the end of the log.
func (s *Saved) Append(entries [][]byte) error {
	t, err := newLayer(nil, nil, s.finalSize, s.store)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := t.push(e, treaty.EntryID(e)); err != nil {
			return err
		}
	}
	b := s.db.NewBatch()
	err = s.store.putLeaves(b, s.finalSize, t.leaves.items, t.hashes.items)
	s.finalSize = t.end()
	return errors.Join(err, b.Commit(kv.NoSync), b.Close())
}

// Seal marks the log as complete, and is unrelated to a nation's seals. It sets the cosigned checkpoint that covers all
// entries, and the ledger time at the last entry.
func (s *Saved) Seal(checkpoint []byte, at treaty.Time) {
	s.cosignedSize, s.cosignedNote, s.time = s.finalSize, checkpoint, at
}

// Find looks an entry up by its treaty.EntryID. Every entry is final.
func (s *Saved) Find(id treaty.Hash) (index uint64, final, ok bool) {
	index, ok = s.findBelow(id, s.finalSize)
	return index, ok, ok
}

// FinalLedgerTime returns the ledger time at the last entry.
func (s *Saved) FinalLedgerTime() treaty.Time { return s.time }

// CosignedLedgerTime equals FinalLedgerTime, because all saved entries are cosigned.
func (s *Saved) CosignedLedgerTime() treaty.Time { return s.time }
