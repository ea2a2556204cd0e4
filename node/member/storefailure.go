package member

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// storeError is a disk that failed in a way Pebble cannot go on from: full, or gone. What is on it is intact; nothing
// more can be written.
type storeError struct{ text string }

func (e *storeError) Error() string {
	return "the store cannot be written or read: " + e.text +
		"; free space or repair the disk, then start the node again: nothing acknowledged is lost. If bytes are damaged, truceline node fsck says which"
}

// full reports whether an error is want of room.
func full(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// storeFailure is the one moment from which on a store is of no use, and its cause.
type storeFailure struct {
	once   sync.Once
	why    *storeError   // set before failed is closed
	failed chan struct{} // closed when it has happened
	report func(*storeError)
}

func newStoreFailure(report func(*storeError)) *storeFailure {
	return &storeFailure{failed: make(chan struct{}), report: report}
}

// raise does not return: Pebble would report a failed commit as done, unlock what is not locked, or try again for ever.
// Its caller waits for the end of the process; guard does not wait for that caller.
func (b *storeFailure) raise(text string) {
	b.once.Do(func() {
		b.why = &storeError{text}
		b.report(b.why)
		close(b.failed)
	})
	select {}
}

// guard does what needs the store, or says why the store cannot go on.
func (b *storeFailure) guard(do func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-b.failed:
		return b.why
	}
}

// stopOnStoreFailure stops the node, because Pebble cannot go on.
func (n *Member) stopOnStoreFailure(err *storeError) {
	n.log.Error("this node stops", slog.Any("error", err))
	n.stop(err)
}

// pebbleLog passes Pebble's messages on.
type pebbleLog struct{ n *Member }

func (l pebbleLog) Infof(string, ...any) {}
func (l pebbleLog) Errorf(format string, args ...any) {
	l.n.log.Error("store", slog.String("message", fmt.Sprintf(format, args...)))
}

func (l pebbleLog) Fatalf(format string, args ...any) {
	l.n.storeFailure.raise(fmt.Sprintf(format, args...))
}

// pebbleEvents hears of what Pebble does not call fatal.
func (n *Member) pebbleEvents() *pebble.EventListener {
	var mu sync.Mutex
	var said, failing time.Time
	// of the last flush; Pebble ends one that had nothing to write with an error too, and does not mean it
	var last error
	var meant bool
	return &pebble.EventListener{
		BackgroundError: func(err error) {
			mu.Lock()
			defer mu.Unlock()
			now := time.Now()
			if last != nil && errors.Is(err, last) {
				if meant = true; failing.IsZero() {
					failing = now
				}
			}
			if full(err) || meant && now.Sub(failing) >= n.cfg.FlushPatience {
				n.storeFailure.raise(err.Error())
			}
			if now.Sub(said) >= time.Second {
				said = now
				n.log.Error("store", slog.String("message", "background error: "+err.Error()))
			}
		},
		FlushEnd: func(f pebble.FlushInfo) {
			mu.Lock()
			defer mu.Unlock()
			if !meant {
				failing = time.Time{}
			}
			last, meant = f.Err, false
		},
		WALCreated: func(w pebble.WALCreateInfo) {
			// else Open returns it; here the process would end with a word about Pebble's locks
			if w.Err != nil && n.db != nil {
				n.storeFailure.raise(w.Err.Error())
			}
		},
	}
}
