// Package kv has helpers for reading from a Pebble database.
package kv

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// Key is that of a part of a row: whose it is, its kind, and what tells it from others.
func Key(prefix, kind byte, parts ...[]byte) []byte {
	k := append(make([]byte, 0, 48), prefix, kind)
	for _, p := range parts {
		k = append(k, p...)
	}
	return k
}

// Get reads one value, nil where there is none.
func Get(db pebble.Reader, key []byte) ([]byte, error) {
	v, closer, err := db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read key %q: %w", key, err)
	}
	return append(make([]byte, 0, len(v)), v...), closer.Close()
}

// Each calls do for every key from one up to another, in order, until it returns an error. What do gets is valid during
// the call only.
func Each(db pebble.Reader, from, to []byte, do func(key, value []byte) error) error {
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to})
	if err != nil {
		return err
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		var v []byte
		if v, err = it.ValueAndErr(); err == nil {
			err = do(it.Key(), v)
		}
	}
	return errors.Join(err, it.Error(), it.Close())
}

// Uint64 encodes n so that keys sort in numerical order.
func Uint64(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }
