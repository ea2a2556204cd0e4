package raftnet

import (
	"bytes"
	"context"
	"sync"

	"github.com/hashicorp/raft"
)

// Proposal is a proposed entry whose outcome the caller can wait for.
type Proposal struct {
	term uint64
	done chan struct{}
	err  error
	// Index is the entry's index in the Raft log. It is valid after Wait has returned nil.
	Index uint64
}

// Wait blocks until this node has applied the entry. It returns ErrLost if leadership ended first, so that the outcome
// is unknown.
func (p *Proposal) Wait(ctx context.Context) error {
	select {
	case <-p.done:
		return p.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// proposals tracks the entries that this node has proposed but not yet applied. The key is the address of an entry's
// first byte, because on the leader Raft applies the same slice that it was given. Raft's own futures are not used,
// because some of them never complete when Raft stops.
type proposals struct {
	mu      sync.Mutex
	limit   int
	pending map[*byte]*Proposal
}

func (ps *proposals) init(limit int) { ps.limit, ps.pending = limit, map[*byte]*Proposal{} }

func (ps *proposals) add(data []byte, term uint64) (*Proposal, error) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if len(ps.pending) >= ps.limit {
		return nil, ErrBusy
	}
	p := &Proposal{term: term, done: make(chan struct{})}
	ps.pending[&data[0]] = p
	return p, nil
}

// resolve completes the proposals whose entries are among ls.
func (ps *proposals) resolve(ls []*raft.Log) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if len(ps.pending) == 0 {
		return
	}
	for _, l := range ls {
		if len(l.Data) == 0 {
			continue
		}
		if p := ps.pending[&l.Data[0]]; p != nil {
			delete(ps.pending, &l.Data[0])
			p.Index = l.Index
			close(p.done)
		}
	}
}

// failStale fails proposals with ErrLost: all of them if this node is not leading, and otherwise those of other terms.
func (ps *proposals) failStale(leading bool, term uint64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for k, p := range ps.pending {
		if !leading || p.term != term {
			delete(ps.pending, k)
			p.err = ErrLost
			close(p.done)
		}
	}
}

// Propose submits one entry to Raft on the leader. It blocks only if Raft's queue of MaxAppendEntries entries is full.
// After ErrNotLeader, ErrBusy or ErrTooLarge the entry was not submitted.
func (g *Group) Propose(data []byte) (*Proposal, error) {
	if len(data) == 0 || len(data) > MaxEntry {
		return nil, ErrTooLarge
	}
	r := g.raft.Load()
	if _, leads := g.Leader(); r == nil || !leads {
		return nil, ErrNotLeader
	}
	term := r.CurrentTerm()
	data = bytes.Clone(data) // Raft retains the slice, and its address identifies the proposal
	p, err := g.proposals.add(data, term)
	if err != nil {
		return nil, err
	}
	r.Apply(data, 0)
	// Leadership may have ended before the proposal was added. The goroutine that watches Raft's state (see
	// Group.start) has then already called failStale, and has missed this proposal.
	if r.State() != raft.Leader || r.CurrentTerm() != term {
		g.proposals.failStale(r.State() == raft.Leader, r.CurrentTerm())
	}
	return p, nil
}

// watchers holds the callbacks of WatchLeader, and the leader that was last reported to them.
type watchers struct {
	mu     sync.Mutex
	fns    []func(string, bool)
	leader string
	self   bool
}

func (w *watchers) add(fn func(string, bool)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.fns = append(w.fns, fn)
	fn(w.leader, w.self)
}

func (w *watchers) notify(leader string, self bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if leader == w.leader && self == w.self {
		return
	}
	w.leader, w.self = leader, self
	for _, fn := range w.fns {
		fn(leader, self)
	}
}
