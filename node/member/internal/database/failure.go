package database

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
)

// Error is a disk failure from which Pebble cannot recover, such as a full or missing disk. The data that was stored
// before is intact.
type Error struct{ text string }

func (e *Error) Error() string {
	return "the store cannot be written or read: " + e.text +
		"; free space or repair the disk, then start the node again: nothing acknowledged is lost. " +
		"If bytes are damaged, stop the node and run truceline node fsck --dir D --repair"
}

// IsFull reports whether err means that the disk or quota is full.
func IsFull(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// Failure records the first fatal error of a store, and releases the callers of Guard.
type Failure struct {
	cause   atomic.Pointer[Error]
	report  func(*Error)
	once    sync.Once
	blocked chan struct{} // closed once a goroutine is blocked for ever
}

// NewFailure returns a Failure that calls `report` once, with the cause.
func NewFailure(report func(*Error)) *Failure {
	return &Failure{blocked: make(chan struct{}), report: report}
}

// Note records a failed read as fatal. It returns, because the reader may serve another accord, which must continue.
func (f *Failure) Note(err error) {
	text, _, _ := strings.Cut(err.Error(), "\n")
	if cause := (&Error{text}); f.cause.CompareAndSwap(nil, cause) {
		f.report(cause)
	}
}

// Raise records a fatal error and blocks for ever. If it returned, Pebble would report a failed commit as successful,
// release a lock that it does not hold, or retry without end.
func (f *Failure) Raise(text string) {
	f.Note(errors.New(text))
	f.blockIfFailed()
}

func (f *Failure) blockIfFailed() {
	if f.Err() != nil {
		f.once.Do(func() { close(f.blocked) })
		select {}
	}
}

// Err returns the store's fatal error, or nil.
func (f *Failure) Err() error {
	if cause := f.cause.Load(); cause != nil {
		return cause
	}
	return nil
}

// Guard calls `do` and returns its result. If the store has failed, Guard returns the store's fatal error instead. It
// may then return before `do`, because a write to a failed store never returns.
func (f *Failure) Guard(do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return cmp.Or(f.Err(), err)
	case <-f.blocked:
		return f.Err()
	}
}

// Close closes the store unless it has failed. Closing writes, so a failed store stays open until the process ends.
func (f *Failure) Close(db kv.DB) error {
	if f.Err() != nil {
		return nil
	}
	return db.Close()
}

// eventListener returns a listener that makes errors fatal (Failure.Raise) if Pebble would otherwise retry them for
// ever.
func eventListener(cfg Config, opened *atomic.Bool) *pebble.EventListener {
	var mu sync.Mutex
	var loggedAt, failingSince time.Time
	// Pebble reports an error even for a flush that had nothing to write. So a flush counts as failed only if
	// BackgroundError is then called with the same error.
	var flushErr error
	var flushFailed bool
	return &pebble.EventListener{
		DataCorruption: func(c pebble.DataCorruptionInfo) {
			cfg.Failure.Note(fmt.Errorf("%s is corrupt: %w", c.Path, c.Details))
		},
		BackgroundError: func(err error) {
			cfg.Failure.blockIfFailed()
			mu.Lock()
			defer mu.Unlock()
			now := time.Now()
			if flushErr != nil && errors.Is(err, flushErr) {
				flushFailed = true
				if failingSince.IsZero() {
					failingSince = now
				}
			}
			if IsFull(err) || flushFailed && now.Sub(failingSince) >= cfg.FlushPatience {
				cfg.Failure.Raise(err.Error())
			}
			if now.Sub(loggedAt) >= time.Second {
				loggedAt = now
				cfg.Log.Error("store", slog.String("message", "background error: "+err.Error()))
			}
		},
		FlushEnd: func(f pebble.FlushInfo) {
			mu.Lock()
			defer mu.Unlock()
			if !flushFailed {
				failingSince = time.Time{}
			}
			flushErr, flushFailed = f.Err, false
		},
		WALCreated: func(w pebble.WALCreateInfo) {
			// While the store is being opened, Pebble returns this error itself. Afterwards it would crash with a
			// misleading message about locks, so raise the real error first.
			if w.Err != nil && opened.Load() {
				cfg.Failure.Raise(w.Err.Error())
			}
		},
	}
}
