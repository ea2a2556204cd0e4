package raftnet

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// fsm is the raft.FSM that passes committed entries to the Applier.
type fsm struct {
	applier Applier
	// beforeApply is called with the last entry of a committed batch, before the batch is applied.
	beforeApply func(last *raft.Log)
	// afterApply is called with each batch after it has been applied.
	afterApply func(entries []*raft.Log)

	applied    atomic.Uint64            // the highest index that was applied or restored
	restoredTo atomic.Pointer[position] // the certified Raft entry to which Restore last moved
}

// position identifies an entry of the Raft log.
type position struct{ index, term uint64 }

// restored returns the certified Raft entry to which Restore last moved, or the zero value if Restore was never called.
func (f *fsm) restored() position {
	if p := f.restoredTo.Load(); p != nil {
		return *p
	}
	return position{}
}

var (
	_ raft.FSM         = (*fsm)(nil)
	_ raft.BatchingFSM = (*fsm)(nil)
)

// Apply applies one entry.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch applies entries that committed together. Only commands reach the Applier.
func (f *fsm) ApplyBatch(ls []*raft.Log) []any {
	none := make([]any, len(ls))
	if len(ls) == 0 {
		return none
	}
	f.beforeApply(ls[len(ls)-1])
	for _, l := range ls {
		if l.Type == raft.LogCommand {
			f.applier.Apply(l.Index, l.Term, l.Data)
		}
	}
	f.applied.Store(ls[len(ls)-1].Index)
	f.afterApply(ls)
	return none
}

// Restore resets the Applier to the certificate that r holds.
func (f *fsm) Restore(r io.ReadCloser) error {
	defer r.Close()
	var at position
	if w, ok := r.(raft.ReadCloserWrapper); ok {
		if o, ok := w.WrappedReadCloser().(*openedSnapshot); ok {
			at = o.position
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
	if err := f.applier.Restore(b); err != nil {
		return fmt.Errorf("raft restore to entry %d: %w", at.index, err)
	}
	f.restoredTo.Store(&at)
	f.applied.Store(at.index)
	return nil
}

// Snapshot always fails. Raft's periodic snapshots are disabled, because only certificates serve as snapshots.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	return nil, errors.New("raft takes no snapshots here: only certified points are kept")
}
