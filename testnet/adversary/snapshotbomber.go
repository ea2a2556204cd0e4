package adversary

import (
	"context"
	"encoding/binary"
	"sync"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node"
	"truceline/treaty"
)

// SnapshotBomber sends, as leader, snapshots that are none, one after the other: of a gigabyte, of noise, of another
// roster, of the past, of true certificates at a wrong place. A slow one sends one in good form, byte by byte.
type SnapshotBomber struct {
	base
	manners
	slow bool
	old  *treaty.Certificate // the first it had; guarded by mu
	sent [5]int64            // of each kind; guarded by mu
}

// NewSnapshotBomber makes one.
func NewSnapshotBomber(s Self, slow bool) *SnapshotBomber {
	return &SnapshotBomber{base: newBase(s), slow: slow}
}

// Run bombs.
func (s *SnapshotBomber) Run(ctx context.Context, h node.AdversaryAPI) error {
	if s.slow {
		return s.drip(ctx, h)
	}
	kind := 0
	return s.every(ctx, 2*pace, func() {
		if st := h.Status(); s.leads(st) && !s.off.Load() {
			kind = (kind + 1) % len(s.sent)
			if b := s.bomb(st, h.Certified(), kind); b != nil {
				for _, k := range s.others() {
					if h.Order(ctx, string(k), 0, b) == nil {
						s.mu.Lock()
						s.sent[kind]++
						s.mu.Unlock()
						s.lies.Add(1)
					}
				}
			}
		}
	})
}

// bomb is a frame of a kind, nil when it cannot be made yet.
func (s *SnapshotBomber) bomb(st node.Status, cert *treaty.Certificate, kind int) []byte {
	m := &raftnet.Message{
		Kind: raftnet.Snapshot, From: string(s.Nation), Term: st.Term, Index: st.Index + 1000, IndexTerm: st.Term,
		Config: raftnet.RosterBytes(s.Net), Data: s.noise(1000),
	}
	s.mu.Lock()
	if s.old == nil {
		s.old = cert
	}
	old := s.old
	s.mu.Unlock()
	if cert != nil {
		m.Data = treaty.Encode(cert)
	}
	switch {
	case kind == 0: // as large as a length can say
		b := binary.BigEndian.AppendUint32(nil, 1<<30)
		return append(append(b, byte(raftnet.Snapshot)), s.noise(2000)...)
	case kind == 1:
		m.Data = s.noise(1000)
	case kind == 2:
		m.Config = m.Config[:len(m.Config)-3]
	case cert == nil:
		return nil
	case kind == 3: // true, and of the past
		m.Index, m.IndexTerm, m.Data = old.Checkpoint.Index, old.Checkpoint.Term, treaty.Encode(old)
	}
	b, err := m.Frame()
	if err != nil {
		return nil
	}
	return b
}

// drip sends to all at once, a byte every half second.
func (s *SnapshotBomber) drip(ctx context.Context, h node.AdversaryAPI) error {
	var wg sync.WaitGroup
	for _, k := range s.others() {
		wg.Go(func() {
			_ = s.every(ctx, pace, func() {
				if st := h.Status(); s.leads(st) && !s.off.Load() {
					if b := s.bomb(st, h.Certified(), 4); b != nil && h.Order(ctx, string(k), 500*time.Millisecond, b) == nil {
						s.lies.Add(1)
					}
				}
			})
		})
	}
	wg.Wait()
	return nil
}

// Sent is how many bombs of each kind it has sent.
func (s *SnapshotBomber) Sent() [5]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sent
}
