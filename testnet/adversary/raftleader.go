package adversary

import (
	"bytes"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node"
	"truceline/treaty"
)

// What a leader of the order can do to it. Each of these is harmless while it does not lead.

// manners are those of an adversary that can be made to behave: a test lets it get to where it does harm first.
type manners struct {
	off  atomic.Bool
	lies atomic.Int64
}

// Behave switches it off, or on again: true makes it honest.
func (m *manners) Behave(well bool) { m.off.Store(well) }

// Lies is how often it has lied: a test that needs them can see that there were any.
func (m *manners) Lies() int64 { return m.lies.Load() }

// frames is what leaves instead of a frame: the message, or the frame as it was when there is no such message.
func frames(frame []byte, m *raftnet.Message) [][]byte {
	if b, err := m.Frame(); err == nil {
		return [][]byte{b}
	}
	return [][]byte{frame}
}

// leads reports whether this nation leads the order, as far as its node knows.
func (b *base) leads(st node.Status) bool { return st.Network.Node.Leader == string(b.Nation) }

// rewriter has one changed entry for each that its Raft orders, the same whenever it is sent again.
type rewriter struct {
	term    uint64
	changed map[uint64][]byte // by index; nil for an entry that stays
}

// maxChanged bounds what a rewriter remembers; beyond, it tells the truth.
const maxChanged = 1 << 16

// rewrite changes the entries of a leader's own term, and says whether it has changed any.
func (r *rewriter) rewrite(m *raftnet.Message, change func([]byte) []byte) (lied bool) {
	if m.Term != r.term || r.changed == nil {
		r.term, r.changed = m.Term, map[uint64][]byte{}
	}
	for i := range m.Entries {
		e, at := &m.Entries[i], m.Index+1+uint64(i)
		if e.Term != m.Term || len(e.Data) == 0 {
			continue
		}
		data, known := r.changed[at]
		if !known && len(r.changed) < maxChanged {
			data = change(e.Data)
			r.changed[at] = data
		}
		if data != nil {
			e.Data, lied = data, true
		}
	}
	return lied
}

// Forker shows, as leader, two orders: half of the nations get entries from which the records are gone.
type Forker struct {
	base
	manners
	other rewriter // guarded by mu
}

// NewForker makes one. It never fails.
func NewForker(s Self) (*Forker, error) { return &Forker{base: newBase(s)}, nil }

// Ask changes the entries that one half gets. The other order is kept up with everything that is sent to anybody.
func (f *Forker) Ask(to string, frame []byte) [][]byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || m.Kind != raftnet.Append || len(m.Entries) == 0 {
		return [][]byte{frame}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	lied := f.other.rewrite(m, func([]byte) []byte {
		if f.off.Load() {
			return nil
		}
		return []byte{1} // the version of an entry, and no record
	})
	if !lied || (slices.Index(f.others(), treaty.Nation(to))+int(f.Seed%2))%2 == 0 {
		return [][]byte{frame}
	}
	f.lies.Add(1)
	return frames(frame, m)
}

// Idler sends, as leader, heartbeats and nothing else: no entries, no word of what is ordered.
type Idler struct {
	base
	manners
}

// NewIdler makes one.
func NewIdler(s Self) *Idler { return &Idler{base: newBase(s)} }

// Ask makes a heartbeat of everything that a leader sends.
func (i *Idler) Ask(_ string, frame []byte) [][]byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || m.Kind != raftnet.Append || i.off.Load() {
		return [][]byte{frame}
	}
	i.lies.Add(1)
	return frames(frame, &raftnet.Message{Kind: raftnet.Append, From: m.From, Term: m.Term})
}

// CommitLiar tells, as leader, one half of the nations that everything they hold is ordered, and the other half that
// nothing is.
type CommitLiar struct {
	base
	manners
}

// NewCommitLiar makes one.
func NewCommitLiar(s Self) *CommitLiar { return &CommitLiar{base: newBase(s)} }

// Ask changes the commit index.
func (c *CommitLiar) Ask(to string, frame []byte) [][]byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || m.Kind != raftnet.Append || c.off.Load() {
		return [][]byte{frame}
	}
	m.Commit = 0
	if (slices.Index(c.others(), treaty.Nation(to))+int(c.Seed%2))%2 == 0 {
		m.Commit = 1 << 60
	}
	c.lies.Add(1)
	return frames(frame, m)
}

// Poison orders, as leader, entries that are none. Some are well formed in Raft's eyes and hold no records, broken ones
// or noise: these all get alike. Others no honest leader can send: wrong terms, gaps, configurations,
// unknown types.
type Poison struct {
	base
	manners
	other rewriter // guarded by mu
	sent  [6]int64 // of each kind of broken entry; guarded by mu
}

// NewPoison makes one. It never fails.
func NewPoison(s Self) (*Poison, error) { return &Poison{base: newBase(s)}, nil }

// Ask spoils one entry of three.
func (p *Poison) Ask(_ string, frame []byte) [][]byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || m.Kind != raftnet.Append || len(m.Entries) == 0 {
		return [][]byte{frame}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.other.rewrite(m, p.spoil) {
		return [][]byte{frame}
	}
	p.lies.Add(1)
	return frames(frame, m)
}

// spoil is what an entry becomes, nil when it stays. The lock is held.
func (p *Poison) spoil(data []byte) []byte {
	if p.off.Load() || p.rng.IntN(3) > 0 {
		return nil
	}
	noise := make([]byte, 1+p.rng.IntN(300))
	for i := range noise {
		noise[i] = byte(p.rng.Uint32())
	}
	switch p.rng.IntN(4) {
	case 0:
		return noise
	case 1:
		return append([]byte{1, 200, 1}, make([]byte, 200)...) // a record of zeroes
	case 2:
		return bytes.Clone(data[:1+p.rng.IntN(len(data))])
	default:
		bad := bytes.Clone(data)
		bad[p.rng.IntN(len(bad))] ^= 1 << p.rng.IntN(8)
		return bad
	}
}

// Run sends what an honest leader cannot, one of each kind in every round.
func (p *Poison) Run(ctx context.Context, h node.AdversaryAPI) error {
	return p.every(ctx, 4*pace*time.Duration(len(p.sent)), func() {
		for kind := range p.sent {
			p.send(ctx, h, kind)
		}
	})
}

func (p *Poison) send(ctx context.Context, h node.AdversaryAPI, kind int) {
	st := h.Status()
	if p.off.Load() || !p.leads(st) {
		return
	}
	m := &raftnet.Message{
		Kind: raftnet.Append, From: string(p.Nation), Term: st.Term, Index: st.Index,
		IndexTerm: st.Term,
	}
	e := raftnet.LogEntry{Term: st.Term, Data: p.noise(1 + p.intN(100))}
	switch kind {
	case 0: // a configuration, which Raft panics on
		e.Type = 5
	case 1: // another roster
		e.Type, e.Data = 5, raftnet.RosterBytes(p.Net)[:20]
	case 2: // AddPeer, RemovePeer, Barrier, unknown
		e.Type = []byte{2, 3, 4, 6, 99}[p.intN(5)]
	case 3: // a term that is to come
		e.Term += 7
	case 4: // a gap
		m.Index, m.IndexTerm, e.Term = m.Index+1000, st.Term-1, st.Term-1
	case 5: // the founding again
		m.Index, m.IndexTerm, e = 0, 0, raftnet.LogEntry{Type: 5, Term: 1, Data: raftnet.RosterBytes(p.Net)}
	}
	m.Entries = []raftnet.LogEntry{e}
	b, err := m.Frame()
	if err != nil {
		return
	}
	for _, k := range p.others() {
		if h.Order(ctx, string(k), 0, b) == nil {
			p.mu.Lock()
			p.sent[kind]++
			p.mu.Unlock()
		}
	}
}

// Sent is how many entries of each broken kind it has sent.
func (p *Poison) Sent() [6]int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sent
}
