package adversary

import (
	"bytes"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node"
	"truceline/node/status"
	"truceline/treaty"
)

// This file holds the attacks of a Raft leader on the log. Each adversary is harmless while it does not lead.

// toggle switches an adversary's attack off and on, so that a test can let it become leader before it attacks.
type toggle struct {
	off  atomic.Bool
	lies atomic.Int64
}

// Behave makes the adversary honest if `well` is true, and hostile again if it is false.
func (m *toggle) Behave(well bool) { m.off.Store(well) }

// Lies returns the number of hostile acts so far. Tests use it to verify that the attack took place.
func (m *toggle) Lies() int64 { return m.lies.Load() }

// reframe returns the encoding of the modified message m, or the original frame if m cannot be encoded.
func reframe(frame []byte, m *raftnet.Message) [][]byte {
	if b, err := m.Frame(); err == nil {
		return [][]byte{b}
	}
	return [][]byte{frame}
}

// leads reports whether the node's status names this nation as the Raft leader.
func (b *base) leads(st status.Status) bool { return st.Network.Node.Leader == string(b.Nation) }

// rewriter replaces the data of Raft entries. It remembers each replacement, so that a resent entry is changed
// identically.
type rewriter struct {
	term    uint64
	changed map[uint64][]byte // replacement data by log index; nil for an unchanged entry
}

// maxChanged limits the entries that a rewriter remembers. Further entries are sent unchanged.
const maxChanged = 1 << 16

// rewrite applies `change` to the data of each entry from the leader's own term, and reports whether any entry was
// changed.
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

// Forker, as Raft leader, shows two different logs: half of the nations receive entries without their records.
type Forker struct {
	base
	toggle
	other rewriter // guarded by mu
}

// NewForker returns a Forker. The error is always nil.
func NewForker(s Self) (*Forker, error) { return &Forker{base: newBase(s)}, nil }

// Ask removes the records from the Raft entries that go to one half of the nations. It passes every request through the
// rewriter, whoever the recipient is. The rewriter remembers each change, so all nations in that half receive the same
// false log.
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
		return []byte{1} // an entry with only its version byte, and no record
	})
	if !lied || (slices.Index(f.others(), treaty.Nation(to))+int(f.Seed%2))%2 == 0 {
		return [][]byte{frame}
	}
	f.lies.Add(1)
	return reframe(frame, m)
}

// Idler, as Raft leader, sends only heartbeats, without entries or a commit index.
type Idler struct {
	base
	toggle
}

// NewIdler returns an Idler.
func NewIdler(s Self) *Idler { return &Idler{base: newBase(s)} }

// Ask replaces every append request with a heartbeat.
func (i *Idler) Ask(_ string, frame []byte) [][]byte {
	m, err := raftnet.ReadMessage(frame)
	if err != nil || m.Kind != raftnet.Append || i.off.Load() {
		return [][]byte{frame}
	}
	i.lies.Add(1)
	return reframe(frame, &raftnet.Message{Kind: raftnet.Append, From: m.From, Term: m.Term})
}

// CommitLiar, as Raft leader, reports to half of the nations that all entries are committed, and to the rest that none
// is.
type CommitLiar struct {
	base
	toggle
}

// NewCommitLiar returns a CommitLiar.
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
	return reframe(frame, m)
}

// Poison, as Raft leader, sends malformed entries of two kinds. Entries of the first kind are valid for Raft, but hold
// corrupt records or random bytes; all nations receive the same bytes. Entries of the second kind violate Raft itself,
// with wrong terms, gaps, configuration changes or unknown types.
type Poison struct {
	base
	toggle
	other rewriter // guarded by mu
	sent  [6]int64 // count of each kind of entry that violates Raft; guarded by mu
}

// NewPoison returns a Poison. The error is always nil.
func NewPoison(s Self) (*Poison, error) { return &Poison{base: newBase(s)}, nil }

// Ask corrupts one entry in three.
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
	return reframe(frame, m)
}

// spoil returns corrupt data for an entry, or nil to leave the entry unchanged. The caller must hold mu.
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

// Run periodically sends one entry of each kind that violates Raft.
func (p *Poison) Run(ctx context.Context, h node.AdversaryAPI) error {
	return p.every(ctx, 4*sendInterval*time.Duration(len(p.sent)), func() {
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
	case 0: // a malformed configuration, on which hashicorp/raft would panic
		e.Type = 5
	case 1: // a configuration with a different roster
		e.Type, e.Data = 5, raftnet.RosterBytes(p.Net)[:20]
	case 2: // AddPeer, RemovePeer, Barrier, or an unknown entry type
		e.Type = []byte{2, 3, 4, 6, 99}[p.intN(5)]
	case 3: // an entry of a future term
		e.Term += 7
	case 4: // a gap in the log
		m.Index, m.IndexTerm, e.Term = m.Index+1000, st.Term-1, st.Term-1
	case 5: // the initial configuration entry, sent again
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

// Sent returns the number of entries sent, for each kind that violates Raft.
func (p *Poison) Sent() [6]int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sent
}
