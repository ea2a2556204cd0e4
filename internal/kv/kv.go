// Package kv puts Pebble behind interfaces with Pebble's method names. The compiler instantiates every generic type
// that a package can reach, so merely naming *pebble.DB costs that package a second of compilation.
package kv

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2"
)

var (
	// Sync makes a write, and all writes before it, durable on return. NoSync does not.
	Sync, NoSync = pebble.Sync, pebble.NoSync

	ErrNotFound = pebble.ErrNotFound
	ErrReadOnly = pebble.ErrReadOnly
)

// Reader reads a database, a snapshot or an indexed batch.
type Reader interface {
	// Get returns a value that is valid until `closer` is closed, or ErrNotFound.
	Get(key []byte) (value []byte, closer io.Closer, err error)
	// NewIter iterates over the keys in [from, to). A nil bound is open.
	NewIter(from, to []byte) (Iterator, error)
}

// writer copies its arguments. A DB takes Sync or NoSync as options, and a Batch ignores them.
type writer interface {
	Set(key, value []byte, o *pebble.WriteOptions) error
	Delete(key []byte, o *pebble.WriteOptions) error
	DeleteRange(from, to []byte, o *pebble.WriteOptions) error
}

// DB is a database. It is safe for concurrent use.
type DB interface {
	Reader
	writer
	io.Closer
	NewBatch() Batch
	NewBatchWithSize(size int) Batch
	NewIndexedBatch() Batch
	NewSnapshot() Snapshot
	LogData(data []byte, o *pebble.WriteOptions) error
	// Checkpoint copies the database, with every write so far, into a new folder.
	Checkpoint(dir string) error
	Flush() error
	Compact(ctx context.Context, from, to []byte, parallel bool) error
	EstimateDiskUsage(from, to []byte) (uint64, error)
}

// Batch is a list of writes that are committed atomically. Only an indexed batch can be read.
type Batch interface {
	Reader
	writer
	io.Closer
	Commit(o *pebble.WriteOptions) error
	Empty() bool
	Len() int // in bytes
	Reset()
}

// Snapshot is the state of a database at one moment.
type Snapshot interface {
	Reader
	io.Closer
}

// Iterator visits keys in order. Its key and value are valid until it moves.
type Iterator interface {
	io.Closer
	First() bool
	Last() bool
	Next() bool
	Prev() bool
	SeekGE(key []byte) bool
	SeekLT(key []byte) bool
	Valid() bool
	Key() []byte
	Value() []byte
	ValueAndErr() ([]byte, error)
	Error() error
}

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
func Get(db Reader, key []byte) ([]byte, error) {
	v, closer, err := db.Get(key)
	if errors.Is(err, ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read key %q: %w", key, err)
	}
	return append(make([]byte, 0, len(v)), v...), closer.Close()
}

// Each calls the given function for every key in [from, to) in order, and stops at the first error. The key and value
// are valid only during the call.
func Each(db Reader, from, to []byte, do func(key, value []byte) error) error {
	it, err := db.NewIter(from, to)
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
