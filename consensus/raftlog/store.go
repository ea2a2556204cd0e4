package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"

	"truceline/internal/kv"
)

// ErrCertified means that a truncation would remove certified entries. The leader that caused it is faulty or hostile.
var ErrCertified = errors.New("entries at or below the certified point are never truncated")

// Config holds the dependencies of a Store.
type Config struct {
	// DB is shared with other packages; the Store uses only keys under Prefix. The method Fatalf of the database's
	// logger must panic. Pebble calls Fatalf when a commit fails, as on a full disk, and reports success if Fatalf
	// returns. The Store turns the panic into an error.
	DB kv.DB
	// Floor returns the index of the latest certified entry whose state this node holds, or 0 before the first
	// certificate.
	Floor func() uint64
	// OnTruncate is called before the entries at index `min` and above are removed, which happens when a new leader
	// overwrites them. The node must save the removed entries that it has applied, and rebuild the uncertified part of
	// its ledger. If OnTruncate returns an error, the entries stay. OnTruncate runs on Raft's main goroutine, so it
	// must not block.
	OnTruncate func(min uint64) error
	// OnFatal is called once, when a write has failed. The node must stop.
	OnFatal func(error)
}

// Validate returns an error that lists every missing field.
func (c *Config) Validate() error {
	var errs []error
	if c.DB == nil {
		errs = append(errs, errors.New("the field DB is missing"))
	}
	if c.Floor == nil {
		errs = append(errs, errors.New("the field Floor is missing: without it certified entries are not protected"))
	}
	if c.OnTruncate == nil {
		errs = append(errs, errors.New("the field OnTruncate is missing: the node must roll back applied entries itself"))
	}
	if c.OnFatal == nil {
		errs = append(errs, errors.New("the field OnFatal is missing"))
	}
	if len(errs) > 0 {
		return fmt.Errorf("raft log: %w", errors.Join(errs...))
	}
	return nil
}

// Store is a raft.LogStore, raft.StableStore and raft.MonotonicLogStore. It is safe for concurrent use.
type Store struct {
	cfg Config

	writeMu sync.Mutex // serializes writers, so that readers do not wait for an fsync

	mu          sync.RWMutex
	first, last uint64 // the range of stored indexes; both are 0 if the log is empty
	cache       cache
	failed      error
}

var (
	_ raft.LogStore          = (*Store)(nil)
	_ raft.StableStore       = (*Store)(nil)
	_ raft.MonotonicLogStore = (*Store)(nil)
)

// Open returns a Store for the log in cfg.DB, after reading its first and last index.
func Open(cfg Config) (*Store, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	s := &Store{cfg: cfg, cache: newCache()}
	it, err := cfg.DB.NewIter(logKey(0), logEnd())
	if err != nil {
		return nil, fmt.Errorf("raft log: open: %w", err)
	}
	if it.First() {
		s.first, err = indexOf(it.Key())
		if err == nil && it.Last() {
			s.last, err = indexOf(it.Key())
		}
	}
	if err = errors.Join(err, it.Error(), it.Close()); err != nil {
		return nil, fmt.Errorf("raft log: open: %w", err)
	}
	return s, nil
}

func indexOf(key []byte) (uint64, error) {
	if len(key) != 10 {
		return 0, fmt.Errorf("%w: key %x", ErrMalformed, key)
	}
	return binary.BigEndian.Uint64(key[2:]), nil
}

// IsMonotonic returns true: the log allows no gaps, so Raft must empty it after installing a snapshot.
func (s *Store) IsMonotonic() bool { return true }

// FirstIndex returns the lowest stored index, or 0 if the log is empty.
func (s *Store) FirstIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.first, nil
}

// LastIndex returns the highest stored index, or 0 if the log is empty.
func (s *Store) LastIndex() (uint64, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.last, nil
}

// GetLog reads the entry at index into l. For a missing entry it returns raft.ErrLogNotFound unwrapped, because Raft
// compares with == to decide whether to send a snapshot.
func (s *Store) GetLog(index uint64, l *raft.Log) error {
	s.mu.RLock()
	e, ok := s.cache.get(index)
	held := s.first <= index && index <= s.last && index > 0
	s.mu.RUnlock()
	if ok {
		*l = e
		return nil
	}
	if !held {
		return raft.ErrLogNotFound
	}
	b, closer, err := s.cfg.DB.Get(logKey(index))
	if errors.Is(err, kv.ErrNotFound) {
		return raft.ErrLogNotFound // removed by a concurrent writer
	}
	if err != nil {
		return fmt.Errorf("raft log: read index %d: %w", index, err)
	}
	err = decodeEntry(index, b, l)
	return errors.Join(err, closer.Close())
}

// StoreLog appends one entry, like StoreLogs.
func (s *Store) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs appends entries in one synced batch. They must directly follow the last stored entry.
func (s *Store) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return nil
	}
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	next := logs[0].Index
	switch {
	case s.last > 0 && next != s.last+1:
		return fmt.Errorf("raft log: entry %d does not follow the last one, %d", next, s.last)
	case s.last == 0 && next != 1 && next > s.cfg.Floor()+1:
		return fmt.Errorf("raft log: empty log cannot begin at %d: the certified point is %d", next, s.cfg.Floor())
	}
	size := 0
	for i, l := range logs {
		if err := checkStorable(l); err != nil {
			return fmt.Errorf("raft log: store: %w", err)
		}
		if l.Index != next+uint64(i) {
			return fmt.Errorf("raft log: entry %d is at the index of entry %d", l.Index, next+uint64(i))
		}
		size += entryHeaderLen + len(l.Data) + 24
	}
	b := s.cfg.DB.NewBatchWithSize(size)
	defer b.Close()
	var buf []byte
	for _, l := range logs {
		buf = encodeEntry(buf[:0], l)
		if err := b.Set(logKey(l.Index), buf, nil); err != nil {
			return s.fatal(fmt.Errorf("raft log: store entries from %d: %w", next, err))
		}
	}
	if err := s.commit(b); err != nil {
		return s.fatal(fmt.Errorf("raft log: store entries from %d: %w", next, err))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.last == 0 {
		s.first = next
	}
	s.last = logs[len(logs)-1].Index
	for _, l := range logs {
		s.cache.add(l)
	}
	return nil
}

// commit commits a batch with Sync, unless the store has failed. It turns the panic of Pebble's Fatalf into an error
// (see Config.DB).
func (s *Store) commit(b kv.Batch) (err error) {
	s.mu.RLock()
	err = s.failed
	s.mu.RUnlock()
	if err != nil {
		return err
	}
	defer func() {
		if p := recover(); p != nil {
			if e, ok := p.(error); ok {
				err = e
			} else {
				err = fmt.Errorf("%v", p)
			}
		}
	}()
	return b.Commit(kv.Sync)
}

// fatal marks the store as failed, and returns err. Only the first call invokes OnFatal.
func (s *Store) fatal(err error) error {
	s.mu.Lock()
	failedBefore := s.failed != nil
	if !failedBefore {
		s.failed = err
	}
	s.mu.Unlock()
	if !failedBefore {
		s.cfg.OnFatal(fmt.Errorf("%w (free the disk and start the node again; acknowledged data is intact)", err))
	}
	return err
}

// Failed returns the write error that stopped the store, or nil.
func (s *Store) Failed() error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.failed
}
