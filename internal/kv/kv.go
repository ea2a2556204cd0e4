// Package kv has helpers for reading from a Pebble database.
package kv

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// Key returns a database key: the prefix of the package that owns it, the kind of value, and the parts that identify
// the value.
func Key(prefix, kind byte, parts ...[]byte) []byte {
	k := append(make([]byte, 0, 48), prefix, kind)
	for _, p := range parts {
		k = append(k, p...)
	}
	return k
}

// Get returns a copy of the value of a key, or nil if the key does not exist.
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

// Each calls the given function for every key in [from, to) in order, and stops at the first error. The key and value
// are valid only during the call.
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
