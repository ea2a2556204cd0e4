// Package pqcheckpoint stores a log's post-quantum notes: checkpoints with a quorum's ML-DSA-44 cosignatures. It
// accepts a note only for a checkpoint that is FINAL in this node's own log, and keeps the last note of each day.
//
// A key consists of [Prefix], a letter for the log ('l' for the ledger, 'p' for the public log), the start of the day
// and the checkpoint's size. Numbers are 8 bytes, big-endian. The value is the note.
package pqcheckpoint

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"truceline/internal/kv"
	"truceline/internal/postquantum"
	"truceline/publish/index"
	"truceline/treaty"
)

// Prefix is the first byte of all keys.
const Prefix = 'n'

const day = treaty.Time(24 * time.Hour)

// Note is a checkpoint with verified post-quantum cosignatures. The zero value means that there is no note.
type Note struct {
	Size uint64
	Text []byte
}

// Store holds one log's notes: checkpoints with post-quantum cosignatures. It is safe for concurrent use.
type Store struct {
	// Keys is nil if too few nations have an ML-DSA-44 key. The store is then always empty.
	Keys  *postquantum.Log
	Index *index.Index

	db     kv.DB
	log    *slog.Logger
	kind   byte
	adding sync.Mutex
	latest atomic.Pointer[Note]
}

// Open opens the notes of the log that x indexes.
func Open(db kv.DB, x *index.Index, log *slog.Logger) (_ *Store, err error) {
	s := &Store{Index: x, db: db, log: log, kind: 'l'}
	if x.Net().IsPublicLog() {
		s.kind = 'p'
	}
	latest := Note{}
	s.Keys, err = postquantum.NewLog(x.Net())
	if err == nil {
		latest, err = s.UpTo(math.MaxInt64)
	}
	if err != nil && !errors.Is(err, postquantum.ErrNoKeys) {
		return nil, fmt.Errorf("open the post-quantum notes: %w", err)
	}
	s.latest.Store(&latest)
	return s, nil
}

// Latest returns the note that covers the most entries, or the zero Note.
func (s *Store) Latest() Note {
	// After a repair, the log may for a while have fewer entries than the latest note covers.
	if n := s.latest.Load(); n.Size <= s.Index.Log().CosignedSize() {
		return *n
	}
	return Note{}
}

// UpTo returns the latest note that covers at most `size` entries.
func (s *Store) UpTo(size uint64) (Note, error) {
	if n := s.latest.Load(); n != nil && n.Size <= size {
		return *n, nil
	}
	return s.last(0, math.MaxInt64, size)
}

// OfDay returns the last note of the day that begins at a ledger time.
func (s *Store) OfDay(start treaty.Time) (Note, error) {
	return s.last(start, start+day, s.Index.Log().CosignedSize())
}

func (s *Store) dayKey(start treaty.Time) []byte {
	return kv.Key(Prefix, s.kind, kv.Uint64(uint64(start)))
}

// last returns the last valid note that belongs to a day in [from, to) and covers at most `size` entries.
func (s *Store) last(from, to treaty.Time, size uint64) (n Note, _ error) {
	it, err := s.db.NewIter(s.dayKey(from), s.dayKey(to))
	if err != nil {
		return n, err
	}
	for ok := it.Last(); ok && s.Keys != nil; ok = it.Prev() {
		key := it.Key()
		if len(key) != 2+8+8 || binary.BigEndian.Uint64(key[10:]) > size {
			continue
		}
		c, err := s.Keys.VerifyNote(it.Value())
		if err == nil {
			n = Note{c.Size, bytes.Clone(it.Value())}
			break
		}
		s.log.Warn("a stored post-quantum note is corrupt, and is ignored", slog.Any("error", err))
	}
	return n, it.Close()
}

// ErrRefused means that a note is invalid, or that its checkpoint is not FINAL in this node's log.
var ErrRefused = errors.New("the post-quantum note is refused")

// Add verifies a note and stores it durably, unless the latest stored note covers at least as many entries.
func (s *Store) Add(text []byte) error {
	c, err := s.Keys.VerifyNote(text)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	if c.Size > s.Index.Indexed() {
		return fmt.Errorf("%w: size %d is not FINAL here", ErrRefused, c.Size)
	}
	if root, err := s.Index.Log().RootAt(c.Size); err != nil || root != c.Root {
		return errors.Join(fmt.Errorf("%w: this log lacks its root at size %d", ErrRefused, c.Size), err)
	}
	at, err := s.Time(c.Size)
	if err != nil {
		return err
	}
	s.adding.Lock()
	defer s.adding.Unlock()
	if c.Size <= s.Latest().Size {
		return nil
	}
	start, b := at-at%day, s.db.NewBatch()
	defer func() { _ = b.Close() }()
	key := append(s.dayKey(start), kv.Uint64(c.Size)...)
	if err := errors.Join(b.DeleteRange(s.dayKey(start), key, nil), b.Set(key, text, nil)); err != nil {
		return err
	}
	if err := b.Commit(kv.Sync); err != nil {
		return fmt.Errorf("store a post-quantum note: %w", err)
	}
	s.latest.Store(&Note{c.Size, text})
	return nil
}

// Time returns the ledger time of the last treaty.HourlyCount among the log's first `size` entries. If there is none,
// it returns the time of the log's first entry.
func (s *Store) Time(size uint64) (treaty.Time, error) {
	for before := treaty.Time(math.MaxInt64); size > 0; {
		i, at, err := s.Index.HourlyCount(before)
		if err != nil || at != 0 && i < size {
			return at, err
		}
		if at == 0 {
			break
		}
		before = at - 1
	}
	return s.Index.StartTime()
}
