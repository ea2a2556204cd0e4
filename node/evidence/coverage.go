package evidence

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// PutCoverage keeps where fire was covered in the quarter-hour that begins at a time, as package judging writes it.
// What is there already stays: after a restart there may be less left to compute it from. Order: synced, as nothing
// brings it again.
func (s *Store) PutCoverage(quarter treaty.Time, cells []byte) error {
	k := key(kindCoverage, kv.Uint64(uint64(quarter)))
	if have, err := s.has(k); have || err != nil {
		return err
	}
	return s.write(k, cells)
}

// Coverage is what PutCoverage kept; nil: nothing.
func (s *Store) Coverage(quarter treaty.Time) ([]byte, error) {
	raw, err := s.get(key(kindCoverage, kv.Uint64(uint64(quarter))))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return raw, err
}

// PutOverloads stores where evidence went unjudged in a quarter-hour, as package judging encodes it, in place of what
// was there. Order: synced.
func (s *Store) PutOverloads(quarter treaty.Time, marks []byte) error {
	return s.write(key(kindOverloads, kv.Uint64(uint64(quarter))), marks)
}

// Overloads returns what PutOverloads stored, or nil.
func (s *Store) Overloads(quarter treaty.Time) ([]byte, error) {
	raw, err := s.get(key(kindOverloads, kv.Uint64(uint64(quarter))))
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	return raw, err
}

// FirstCoverage is the first quarter-hour of which there is any; 0: there is none.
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

// ForgetCoverage forgets the coverage and overloads of all quarter-hours before a time. Order: none; what a crash
// brings back is forgotten again.
func (s *Store) ForgetCoverage(before treaty.Time) error {
	for _, kind := range []byte{kindCoverage, kindOverloads} { // a day that is filed again still finds its overloads
		if err := s.db.DeleteRange(key(kind), key(kind, kv.Uint64(uint64(before))), pebble.NoSync); err != nil {
			return fmt.Errorf("forget the coverage before %s: %w", before, err)
		}
	}
	return nil
}
