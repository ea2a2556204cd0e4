package raftnet

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// fsm hands committed entries to the Applier.
type fsm struct {
	to Applier
	// before is told what has committed, before it is applied.
	before func(last *raft.Log)
	// after is told which entries the Applier has taken.
	after func(entries []*raft.Log)

	applied atomic.Uint64         // highest index the Applier has taken or was restored to
	back    atomic.Pointer[place] // of the last Restore
}

// place is an entry of the order.
type place struct{ index, term uint64 }

// restored is the certified point that raft was restored to last; zero for none.
func (f *fsm) restored() place {
	if p := f.back.Load(); p != nil {
		return *p
	}
	return place{}
}

var (
	_ raft.FSM         = (*fsm)(nil)
	_ raft.BatchingFSM = (*fsm)(nil)
)

// Apply takes one entry.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch takes entries that committed together. Configurations are entry 1 only and mean nothing to the Applier.
func (f *fsm) ApplyBatch(ls []*raft.Log) []any {
	none := make([]any, len(ls))
	if len(ls) == 0 {
		return none
	}
	f.before(ls[len(ls)-1])
	for _, l := range ls {
		if l.Type == raft.LogCommand {
			f.to.Apply(l.Index, l.Term, l.Data)
		}
	}
	f.applied.Store(ls[len(ls)-1].Index)
	f.after(ls)
	return none
}

// Restore goes to a certified point.
func (f *fsm) Restore(r io.ReadCloser) error {
	defer r.Close()
	var at place
	if w, ok := r.(raft.ReadCloserWrapper); ok {
		if o, ok := w.WrappedReadCloser().(*openedSnapshot); ok {
			at = o.place
		}
	}
	if at.index == 0 {
		return errors.New("raft restore: the snapshot has no index")
	}
	b, err := io.ReadAll(io.LimitReader(r, MaxSnapshot+1))
	if err != nil || len(b) > MaxSnapshot {
		return fmt.Errorf("raft restore: %d bytes, the limit is %d: %w", len(b), MaxSnapshot,
			errors.Join(err, errFrame))
	}
	if err := f.to.Restore(b); err != nil {
		return fmt.Errorf("raft restore to entry %d: %w", at.index, err)
	}
	f.back.Store(&at)
	f.applied.Store(at.index)
	return nil
}

// Snapshot is never taken: snapshots are certified points, and raft's periodic ones are off.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	return nil, errors.New("raft takes no snapshots here: only certified points are kept")
}
