package evidence

import (
	"encoding/binary"
	"errors"
	"fmt"

	"truceline/internal/kv"
	"truceline/treaty"
)

// PutCoverage stores the encoded coverage of the quarter-hour that begins at the given time. It never overwrites a
// value, because a restarted node may have less data to compute it from. The write is synced, since no log could
// restore it after a crash.
func (s *Store) PutCoverage(quarter treaty.Time, cells []byte) error {
	k := key(kindCoverage, kv.Uint64(uint64(quarter)))
	if have, err := s.has(k); have || err != nil {
		return err
	}
	return s.write(k, cells)
}

// Coverage returns the value that PutCoverage stored, or nil.
func (s *Store) Coverage(quarter treaty.Time) ([]byte, error) {
	raw, err := s.get(key(kindCoverage, kv.Uint64(uint64(quarter))))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return raw, err
}

// PutOverloads replaces the encoded list of places where evidence went unjudged in a quarter-hour. The write is synced.
func (s *Store) PutOverloads(quarter treaty.Time, marks []byte) error {
	return s.write(key(kindOverloads, kv.Uint64(uint64(quarter))), marks)
}

// Overloads returns the value that PutOverloads stored, or nil.
func (s *Store) Overloads(quarter treaty.Time) ([]byte, error) {
	raw, err := s.get(key(kindOverloads, kv.Uint64(uint64(quarter))))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return raw, err
}

// FirstCoverage returns the earliest quarter-hour with stored coverage, or 0.
func (s *Store) FirstCoverage() (quarter treaty.Time, err error) {
	err = s.each(kindCoverage, nil, func(k, _ []byte) (bool, error) {
		if len(k) != 8 {
			return false, fmt.Errorf("%w: a quarter-hour's key has %d bytes", ErrCorrupt, len(k))
		}
		quarter = treaty.Time(binary.BigEndian.Uint64(k))
		return false, nil
	})
	return quarter, err
}

// ForgetCoverage deletes the coverage and overloads of all quarter-hours before a time. The write is not synced: values
// that reappear after a crash are deleted again.
func (s *Store) ForgetCoverage(before treaty.Time) error {
	// Delete the overloads (the places where evidence went unjudged) last. If a crash leaves the coverage in place, the
	// day's coverage is reported again, and that report needs the overloads.
	for _, kind := range []byte{kindCoverage, kindOverloads} {
		if err := s.db.DeleteRange(key(kind), key(kind, kv.Uint64(uint64(before))), kv.NoSync); err != nil {
			return fmt.Errorf("delete coverage before %s: %w", before, err)
		}
	}
	return nil
}
