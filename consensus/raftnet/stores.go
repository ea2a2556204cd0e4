package raftnet

import (
	"errors"
	"fmt"
	"io"
	"runtime"

	"github.com/hashicorp/raft"
)

// hashicorp/raft panics on some errors of its stores. The wrappers in this file prevent those errors, or stop Raft in
// an orderly way.

// guardedLogs wraps the log store. It refuses to truncate applied entries, and stops the node if an entry is
// unreadable.
type guardedLogs struct {
	LogStore
	ses   *session
	fsm   *fsm
	fatal func(error)
}

var errAfterSnapshot = errors.New("entries beyond the certified point that raft was restored to stay in the log")

// DeleteRange deletes entries, but returns an error in two cases. Raft logs that error and continues.
//
// First, it refuses to delete the entries that follow a snapshot. Raft tries to delete its whole log after installing a
// snapshot, but keeps its old last index, and would panic when the missing entries commit.
//
// Second, it refuses to truncate applied entries, because Raft never rolls back its state machine. Within a view, no
// honest leader overwrites applied entries.
func (l *guardedLogs) DeleteRange(min, max uint64) error {
	last, err := l.LastIndex()
	if err != nil {
		return err
	}
	restored := l.fsm.restored().index
	if min <= restored && restored < last && max >= last {
		return errAfterSnapshot
	}
	if max >= last && min <= l.ses.applied() && min > restored {
		return fmt.Errorf("cannot truncate from entry %d: a view's leader must not overwrite applied entries", min)
	}
	return l.LogStore.DeleteRange(min, max)
}

// StoreLogs appends entries. If Raft was restored from a certificate beyond the end of the stored log, StoreLogs first
// deletes that log. The new entries follow the certificate, and would otherwise leave a gap (see restored.go).
func (l *guardedLogs) StoreLogs(es []*raft.Log) error {
	last, err := l.LastIndex()
	if err != nil {
		return err
	}
	if last > 0 && last < l.fsm.restored().index {
		if err := l.LogStore.DeleteRange(1, last); err != nil {
			return err
		}
	}
	return l.LogStore.StoreLogs(es)
}

// GetLog reads an entry. After a restore from a certificate, the log may lack the certificate's last entry, but Raft
// still reads that entry to compare its term. GetLog then returns a placeholder of type raft.LogBarrier with the right
// term. The placeholder is never replicated: a leader would first need the preceding entry, and followers refuse that
// type.
//
// An unreadable entry stops the node. So does a missing entry that Raft is about to apply, on which Raft would panic.
func (l *guardedLogs) GetLog(i uint64, e *raft.Log) error {
	err := l.LogStore.GetLog(i, e)
	if at := l.fsm.restored(); errors.Is(err, raft.ErrLogNotFound) && i > 0 && i == at.index {
		*e = raft.Log{Index: at.index, Term: at.term, Type: raft.LogBarrier}
		return nil
	}
	applying := err != nil && calledBy("github.com/hashicorp/raft.(*Raft).processLogs")
	if err != nil && (applying || !errors.Is(err, raft.ErrLogNotFound)) {
		err = unreadable(i, err)
		l.fatal(err)
	}
	if applying {
		// Raft's processLogs would panic on this error and crash the process, so end its goroutine instead. Raft's
		// other callers do not panic on it.
		runtime.Goexit()
	}
	return err
}

func unreadable(i uint64, err error) error {
	return fmt.Errorf("entry %d of the Raft log cannot be read: %w (run truceline node fsck --dir D --repair)", i, err)
}

// calledBy reports whether the function with the given name is on the current goroutine's stack.
func calledBy(name string) bool {
	var stack [32]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(1, stack[:])])
	for {
		f, more := frames.Next()
		if f.Function == name || !more {
			return f.Function == name
		}
	}
}

// StoreLog appends one entry, like StoreLogs.
func (l *guardedLogs) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// guardedStable wraps the stable store, and ends the calling goroutine if the term cannot be stored. Otherwise Raft
// would panic and crash the process. This way Raft's main loop stops and runs its deferred functions, and OnFatal lets
// the node shut down in an orderly way.
type guardedStable struct {
	raft.StableStore
	fatal func(error)
}

// SetUint64 stores a number. If that fails for Raft's current term, it reports a fatal error and ends the calling
// goroutine.
func (s *guardedStable) SetUint64(key []byte, v uint64) error {
	err := s.StableStore.SetUint64(key, v)
	if err != nil && string(key) == "CurrentTerm" {
		s.fatal(fmt.Errorf("raft: cannot keep term %d: %w", v, err))
		runtime.Goexit()
	}
	return err
}

// indexedSnapshots attaches a snapshot's index and term to its reader, because Raft passes only the reader to
// fsm.Restore.
type indexedSnapshots struct{ raft.SnapshotStore }

type openedSnapshot struct {
	io.ReadCloser
	position
}

// Open returns a snapshot whose reader is an *openedSnapshot.
func (s indexedSnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	m, r, err := s.SnapshotStore.Open(id)
	if err != nil {
		return nil, nil, err
	}
	return m, &openedSnapshot{r, position{m.Index, m.Term}}, nil
}
