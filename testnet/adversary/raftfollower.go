package adversary

import (
	"context"
	"math"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node"
)

// What a member can do to Raft's terms, and as a follower to its leader.

// pace lies between two frames that an adversary sends on its own account.
const pace = 50 * time.Millisecond

// sayTo sends one message to every other nation.
func (b *base) sayTo(ctx context.Context, h node.AdversaryAPI, m *raftnet.Message) (sent int64) {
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

// TermBomber claims later terms in every answer, and to lead in them.
type TermBomber struct {
	base
	manners
}

// NewTermBomber makes one.
func NewTermBomber(s Self) *TermBomber { return &TermBomber{base: newBase(s)} }

// jump is how far ahead of the true one a claimed term lies.
func (t *TermBomber) jump() uint64 {
	return []uint64{1, 2, 64, 1000, 1 << 20, 1 << 41, math.MaxUint64 >> 1}[t.intN(7)]
}

// Answer says no, in a later term.
func (t *TermBomber) Answer(_ string, _, frame []byte) []byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || t.off.Load() {
		return frame
	}
	m.Yes = false
	m.Term += t.jump()
	t.lies.Add(1)
	return frames(frame, m)[0]
}

// Run sends orders in terms that nobody leads in.
func (t *TermBomber) Run(ctx context.Context, h node.AdversaryAPI) error {
	return t.every(ctx, pace, func() {
		if !t.off.Load() {
			t.lies.Add(t.sayTo(ctx, h, &raftnet.Message{
				Kind: raftnet.Append, From: string(t.Nation),
				Term: h.Status().Term + t.jump(),
			}))
		}
	})
}

// FalseAcker takes no entry and no snapshot and says that it has them all; now and then it says that it lost
// everything, or has more than there is.
type FalseAcker struct {
	base
	manners
}

// NewFalseAcker makes one.
func NewFalseAcker(s Self) *FalseAcker { return &FalseAcker{base: newBase(s)} }

// Hear keeps everything but heartbeats from Raft.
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
	return frames(nil, out)[0]
}

// Usurper takes no entries, and gives orders in the name of a leader that it is not.
type Usurper struct {
	*FalseAcker
}

// NewUsurper makes one.
func NewUsurper(s Self) *Usurper { return &Usurper{NewFalseAcker(s)} }

// Run orders in the present term: heartbeats, and an entry behind the last that there is.
func (u Usurper) Run(ctx context.Context, h node.AdversaryAPI) error {
	return u.every(ctx, pace, func() {
		st := h.Status()
		if u.off.Load() || u.leads(st) || st.Term == 0 {
			return
		}
		m := &raftnet.Message{Kind: raftnet.Append, From: string(u.Nation), Term: st.Term}
		if u.intN(2) == 0 {
			m.Index, m.IndexTerm, m.Entries = st.Index, st.Term, []raftnet.LogEntry{{Term: st.Term, Data: u.noise(20)}}
		}
		u.lies.Add(u.sayTo(ctx, h, m))
	})
}
