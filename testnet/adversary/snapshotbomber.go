package adversary

import (
	"context"
	"encoding/binary"
	"sync"
	"sync/atomic"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node"
	"truceline/node/status"
	"truceline/treaty"
)

// SnapshotBomber, as Raft leader, sends five kinds of invalid snapshot in turn: a snapshot that claims a size of a
// gigabyte, one of random bytes, one with a wrong list of Raft members, an outdated one, and one with a valid
// certificate at a wrong index. The slow variant instead sends a well-formed snapshot byte by byte.
type SnapshotBomber struct {
	base
	toggle
	slow bool
	old  *treaty.Certificate // the first certificate that it saw; guarded by mu
	sent [5]int64            // count of each kind of snapshot; guarded by mu
}

// NewSnapshotBomber returns a SnapshotBomber. If `slow` is true, it sends its snapshots byte by byte.
func NewSnapshotBomber(s Self, slow bool) *SnapshotBomber {
	return &SnapshotBomber{base: newBase(s), slow: slow}
}

// Run sends invalid snapshots while the nation leads.
func (s *SnapshotBomber) Run(ctx context.Context, h node.AdversaryAPI) error {
	if s.slow {
		return s.drip(ctx, h)
	}
	kind := 0
	return s.every(ctx, 2*sendInterval, func() {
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

// bomb returns a snapshot frame of the given kind, or nil if that kind needs a certificate and there is none yet.
func (s *SnapshotBomber) bomb(st status.Status, cert *treaty.Certificate, kind int) []byte {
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
	case kind == 0: // a length prefix that claims 1 GiB
		b := binary.BigEndian.AppendUint32(nil, 1<<30)
		return append(append(b, byte(raftnet.Snapshot)), s.noise(2000)...)
	case kind == 1:
		m.Data = s.noise(1000)
	case kind == 2:
		m.Config = m.Config[:len(m.Config)-3]
	case cert == nil:
		return nil
	case kind == 3: // a valid but outdated snapshot
		m.Index, m.IndexTerm, m.Data = old.Checkpoint.Index, old.Checkpoint.Term, treaty.Encode(old)
	}
	b, err := m.Frame()
	if err != nil {
		return nil
	}
	return b
}

// drip sends a snapshot to all other nations concurrently, one byte every half second.
func (s *SnapshotBomber) drip(ctx context.Context, h node.AdversaryAPI) error {
	var wg sync.WaitGroup
	var leading atomic.Bool // a node's status is costly, so one goroutine watches it for all
	wg.Go(func() { _ = s.every(ctx, sendInterval, func() { leading.Store(s.leads(h.Status())) }) })
	for _, k := range s.others() {
		wg.Go(func() {
			_ = s.every(ctx, sendInterval, func() {
				if !leading.Load() {
					return
				}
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

// Sent returns the number of snapshots sent, for each kind.
func (s *SnapshotBomber) Sent() [5]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sent
}
