package adversary

import (
	"context"
	"math"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node"
)

// This file holds the attacks that a Raft follower can make: on Raft's term numbers, and on the leader.

// sendInterval is the time between two frames that an adversary sends on its own initiative.
const sendInterval = 50 * time.Millisecond

// broadcast sends a Raft message to every other nation, and returns the number of successful sends.
func (b *base) broadcast(ctx context.Context, h node.AdversaryAPI, m *raftnet.Message) (sent int64) {
	frame, err := m.Frame()
	if err != nil {
		return 0
	}
	for _, k := range b.others() {
		if h.Order(ctx, string(k), 0, frame) == nil {
			sent++
		}
	}
	return sent
}

// TermBomber claims a later Raft term in every response, and also poses as the leader of such later terms.
type TermBomber struct {
	base
	toggle
}

// NewTermBomber returns a TermBomber.
func NewTermBomber(s Self) *TermBomber { return &TermBomber{base: newBase(s)} }

// jump returns a random number of terms to add to the true term.
func (t *TermBomber) jump() uint64 {
	return []uint64{1, 2, 64, 1000, 1 << 20, 1 << 41, math.MaxUint64 >> 1}[t.intN(7)]
}

// Answer turns every response into a rejection with a later term.
func (t *TermBomber) Answer(_ string, _, frame []byte) []byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || t.off.Load() {
		return frame
	}
	m.Yes = false
	m.Term += t.jump()
	t.lies.Add(1)
	return reframe(frame, m)[0]
}

// Run sends append requests for future terms, which have no leader.
func (t *TermBomber) Run(ctx context.Context, h node.AdversaryAPI) error {
	return t.every(ctx, sendInterval, func() {
		if !t.off.Load() {
			t.lies.Add(t.broadcast(ctx, h, &raftnet.Message{
				Kind: raftnet.Append, From: string(t.Nation),
				Term: h.Status().Term + t.jump(),
			}))
		}
	})
}

// FalseAcker acknowledges all entries and snapshots without storing them. Occasionally it claims an empty log, or a log
// longer than the leader's.
type FalseAcker struct {
	base
	toggle
}

// NewFalseAcker returns a FalseAcker.
func NewFalseAcker(s Self) *FalseAcker { return &FalseAcker{base: newBase(s)} }

// Hear intercepts the Raft requests that carry entries or snapshots, and answers them in place of the node. Only
// heartbeats reach the node's Raft instance.
func (f *FalseAcker) Hear(_ string, frame []byte) []byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || f.off.Load() || m.Kind != raftnet.Snapshot && (m.Kind != raftnet.Append || m.Index == 0) {
		return nil
	}
	out := &raftnet.Message{Kind: m.Kind + 1, Term: m.Term, Index: m.Index + uint64(len(m.Entries)), Yes: true}
	switch f.intN(8) {
	case 0:
		out.Yes, out.Index = false, 0
	case 1:
		out.Index = 1 << 60
	}
	f.lies.Add(1)
	return reframe(nil, out)[0]
}

// Usurper stores no entries, and sends append requests although it is not the leader.
type Usurper struct {
	*FalseAcker
}

// NewUsurper returns a Usurper.
func NewUsurper(s Self) *Usurper { return &Usurper{NewFalseAcker(s)} }

// Run sends append requests in the current term: heartbeats, and entries that would extend the log.
func (u Usurper) Run(ctx context.Context, h node.AdversaryAPI) error {
	return u.every(ctx, sendInterval, func() {
		st := h.Status()
		if u.off.Load() || u.leads(st) || st.Term == 0 {
			return
		}
		m := &raftnet.Message{Kind: raftnet.Append, From: string(u.Nation), Term: st.Term}
		if u.intN(2) == 0 {
			m.Index, m.IndexTerm, m.Entries = st.Index, st.Term, []raftnet.LogEntry{{Term: st.Term, Data: u.noise(20)}}
		}
		u.lies.Add(u.broadcast(ctx, h, m))
	})
}
