package raftlog

import (
	"encoding/binary"
	"errors"
	"fmt"

	"truceline/internal/kv"
	"truceline/treaty"
)

const (
	maxStableKey   = 64
	maxStableValue = treaty.MaxViewProof
)

// errNotFound has the exact text that Raft expects for a missing key. With Pebble's "pebble: not found", Raft fails to
// start.
var errNotFound = errors.New("not found")

// Set stores a value, and syncs it to disk.
func (s *Store) Set(key, val []byte) error {
	if len(key) > maxStableKey || len(val) > maxStableValue {
		return fmt.Errorf("raft stable store: key %q or its value of %d bytes is too large", key, len(val))
	}
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	b := s.cfg.DB.NewBatch()
	defer b.Close()
	err := b.Set(stableKey(key), val, nil)
	if err == nil {
		err = s.commit(b)
	}
	if err != nil {
		return s.fatal(fmt.Errorf("raft stable store: set %q: %w", key, err))
	}
	return nil
}

// Get returns the value of a key. For a missing key, the error has the text "not found".
func (s *Store) Get(key []byte) ([]byte, error) {
	v, err := kv.Get(s.cfg.DB, stableKey(key))
	if err != nil {
		return nil, fmt.Errorf("raft stable store: %w", err)
	}
	if v == nil {
		return nil, errNotFound
	}
	return v, nil
}

// SetUint64 stores a number, and syncs it to disk.
func (s *Store) SetUint64(key []byte, val uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, val))
}

// GetUint64 returns the number under a key. For a missing key, the error has the text "not found".
func (s *Store) GetUint64(key []byte) (uint64, error) {
	b, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(b) != 8 {
		return 0, fmt.Errorf("raft stable store: %q has %d bytes, want 8", key, len(b))
	}
	return binary.BigEndian.Uint64(b), nil
}
