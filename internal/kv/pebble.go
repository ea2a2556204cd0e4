package kv

import (
	"fmt"
	"log/slog"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Format is the Pebble format of all releases. Pebble never lowers a store's format, so a newer one would prevent a
// downgrade to an earlier release.
const Format = pebble.FormatValueSeparation

// Open opens or creates a database that logs nothing, and panics if it cannot write its write-ahead log.
func Open(fs vfs.FS, dir string) (DB, error) { return OpenSized(fs, dir, 4<<20) }

// OpenSized is Open with a chosen size of the memtable. Inlining it would expose Pebble's types to the caller.
//
//go:noinline
func OpenSized(fs vfs.FS, dir string, memTableBytes uint64) (DB, error) {
	return OpenWith(dir, &pebble.Options{
		FS: fs, Logger: Logger{}, FormatMajorVersion: Format,
		MemTableSize: memTableBytes, MemTableStopWritesThreshold: 4,
	})
}

// OpenCache opens a database whose content can be fetched again, in memory if `dir` is empty. A read of corrupt data
// calls `corrupt` and returns an error, where another database would panic.
//
//go:noinline
func OpenCache(dir string, corrupt func(error)) (DB, error) {
	options := &pebble.Options{
		FS: vfs.Default, Logger: Logger{}, FormatMajorVersion: Format, MemTableSize: 8 << 20,
		CacheSize:     64 << 20, // the memtables count against it, and would leave nothing of the default
		EventListener: &pebble.EventListener{DataCorruption: func(c pebble.DataCorruptionInfo) { corrupt(c.Details) }},
	}
	if dir == "" {
		options.FS = vfs.NewMem()
	}
	return OpenWith(dir, options)
}

// OpenWith opens a database with the caller's own options.
func OpenWith(dir string, options *pebble.Options) (DB, error) {
	db, err := pebble.Open(dir, options)
	if err != nil {
		return nil, err
	}
	return database{db}, nil
}

// Logger is a pebble.Logger that discards informational messages.
type Logger struct {
	Log   *slog.Logger      // receives errors; nil discards them
	Fatal func(text string) // must not return; nil panics with an error
}

func (Logger) Infof(string, ...any) {}

func (l Logger) Errorf(format string, args ...any) {
	if l.Log != nil {
		l.Log.Error("store", slog.String("message", fmt.Sprintf(format, args...)))
	}
}

func (l Logger) Fatalf(format string, args ...any) {
	if l.Fatal == nil {
		panic(fmt.Errorf(format, args...))
	}
	l.Fatal(fmt.Sprintf(format, args...))
}

type (
	database struct{ *pebble.DB }
	batch    struct{ *pebble.Batch }
	snapshot struct{ *pebble.Snapshot }
)

func (d database) NewBatch() Batch                 { return batch{d.DB.NewBatch()} }
func (d database) NewBatchWithSize(size int) Batch { return batch{d.DB.NewBatchWithSize(size)} }
func (d database) NewIndexedBatch() Batch          { return batch{d.DB.NewIndexedBatch()} }
func (d database) NewSnapshot() Snapshot           { return snapshot{d.DB.NewSnapshot()} }
func (d database) Checkpoint(dir string) error     { return d.DB.Checkpoint(dir, pebble.WithFlushedWAL()) }

func (d database) NewIter(from, to []byte) (Iterator, error) { return newIter(d.DB, from, to) }
func (b batch) NewIter(from, to []byte) (Iterator, error)    { return newIter(b.Batch, from, to) }
func (s snapshot) NewIter(from, to []byte) (Iterator, error) { return newIter(s.Snapshot, from, to) }

func newIter(r pebble.Reader, from, to []byte) (Iterator, error) {
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to})
	if err != nil {
		return nil, err
	}
	return it, nil
}
