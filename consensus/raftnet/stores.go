package raftnet

import (
	"errors"
	"fmt"
	"io"
	"runtime"

	"github.com/hashicorp/raft"
)

// Raft's answer to some store errors is to panic. These wrappers know where, and stop raft instead.

// logs watches for truncations of what was applied, and for entries that cannot be read.
type logs struct {
	LogStore
	ses   *session
	fsm   *fsm
	fatal func(error)
}

var errBeyond = errors.New("entries beyond the certified point that raft was restored to stay in the log")

// DeleteRange keeps what lies beyond a snapshot. Raft removes its whole log after it has installed one, and goes on
// believing that it ends where it did: it would panic on the missing entries when they commit. It logs the refusal and
// goes on.
//
// It also refuses to overwrite entries that were applied: raft never un-applies, and within a view no honest leader
// asks for it.
func (l *logs) DeleteRange(min, max uint64) error {
	last, err := l.LastIndex()
	if err != nil {
		return err
	}
	restored := l.fsm.restored().index
	if min <= restored && restored < last && max >= last {
		return errBeyond
	}
	if max >= last && min <= l.ses.applied() && min > restored {
		return fmt.Errorf("entries from %d on were applied: the leader of a view does not take them back", min)
	}
	return l.LogStore.DeleteRange(min, max)
}

// StoreLogs drops a log that ends before the certified point raft was restored to: what comes now follows that point
// (behind.go).
func (l *logs) StoreLogs(es []*raft.Log) error {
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

// GetLog also knows the term of the entry that raft was restored to, which a log that begins behind it does not hold:
// raft compares with it. It is none to be sent on: a leader looks for the entry before it first, and no follower takes
// a Barrier.
//
// An entry that cannot be read stops the node. What raft must apply it must have: there it would panic.
func (l *logs) GetLog(i uint64, e *raft.Log) error {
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
		runtime.Goexit() // as in SetUint64. Elsewhere raft takes the error, and waits for the goroutine that asked
	}
	return err
}

func unreadable(i uint64, err error) error {
	return fmt.Errorf("entry %d of the Raft log cannot be read: %w (run truceline node fsck --dir D --repair)", i, err)
}

// calledBy reports whether a function is on the stack.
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

// StoreLog is StoreLogs of one entry.
func (l *logs) StoreLog(e *raft.Log) error { return l.StoreLogs([]*raft.Log{e}) }

// stable ends the goroutine that cannot keep raft's term. Raft would panic and take the process with it; this way
// raft's main loop stops, its deferred functions run, and the node, which OnFatal tells, can stop in good order.
type stable struct {
	raft.StableStore
	fatal func(error)
}

// SetUint64 keeps a number, or ends the calling goroutine if it is raft's term and cannot be kept.
func (s *stable) SetUint64(key []byte, v uint64) error {
	err := s.StableStore.SetUint64(key, v)
	if err != nil && string(key) == "CurrentTerm" {
		s.fatal(fmt.Errorf("raft: cannot keep term %d: %w", v, err))
		runtime.Goexit()
	}
	return err
}

// snapshots lets the state machine know which index it is restored to: raft hands it bytes only.
type snapshots struct{ raft.SnapshotStore }

type openedSnapshot struct {
	io.ReadCloser
	place
}

// Open remembers the index beside the reader.
func (s snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	m, r, err := s.SnapshotStore.Open(id)
	if err != nil {
		return nil, nil, err
	}
	return m, &openedSnapshot{r, place{m.Index, m.Term}}, nil
}
