// Package database opens a member's Pebble store, and detects a store that has failed, vanished or been copied.
package database

import (
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/errors/oserror"
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
)

// Config configures Open.
type Config struct {
	FS                        vfs.FS
	Dir                       string // the data folder
	CacheBytes, MemTableBytes int64
	// FlushPatience is how long flushes may keep failing before the store counts as failed.
	FlushPatience time.Duration
	Failure       *Failure
	Log           *slog.Logger
}

// Open opens the store of a running node, of an ended accord or of a copied ledger. It creates one only in a folder
// that has never had one.
func Open(cfg Config) (kv.DB, error) {
	var opened atomic.Bool
	opts := &pebble.Options{
		FS: watchedFS{cfg.FS, cfg.Failure}, MemTableSize: uint64(cfg.MemTableBytes), L0CompactionThreshold: 4,
		MemTableStopWritesThreshold: 4, Logger: kv.Logger{Log: cfg.Log, Fatal: cfg.Failure.Raise},
		EventListener:      eventListener(cfg, &opened),
		FormatMajorVersion: kv.Format,
	}
	// Pebble takes the memory of two memtables out of the cache, so add that to its size.
	cache := pebble.NewCache(cfg.CacheBytes + 2*cfg.MemTableBytes)
	defer cache.Unref()
	opts.Cache = cache
	// Use Bloom filters. Before a node attests a breach, it looks up whether each cited detection was already used, and
	// most of these lookups miss.
	for i := range opts.Levels {
		opts.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
	}
	opts.EnsureDefaults()
	exists, err := Exists(cfg.FS, cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("%w: run truceline node fsck --dir D --repair", err)
	}
	opts.ErrorIfNotExists = exists
	store := cfg.FS.PathJoin(cfg.Dir, Name)
	if !exists {
		if err := cfg.FS.Remove(cfg.FS.PathJoin(store, firstMarker)); err != nil && !oserror.IsNotExist(err) {
			return nil, err
		}
	}
	db, err := kv.OpenWith(store, opts)
	if IsFull(err) {
		return nil, &Error{err.Error()}
	}
	if err != nil {
		return nil, fmt.Errorf("%w (is another process using this folder? If not: "+
			"truceline node fsck --dir D lists the damage, and --repair repairs it)", err)
	}
	opened.Store(true)
	return db, nil
}
