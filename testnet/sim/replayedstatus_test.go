package sim

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"truceline/consensus/finality"
	"truceline/consensus/raftnet"
	"truceline/node"
	"truceline/node/peer"
	"truceline/testnet/adversary"
	"truceline/treaty"
)

// replayer forks the Raft log once, as adversary.Forker does. Then it keeps replaying the honest nations' status
// messages about the discarded branch, together with copies that it signs itself.
type replayer struct {
	*adversary.Forker
	self  adversary.Self
	phase atomic.Int32 // 1: replicates to one nation only; 2: to all, which discards the first branch

	mu   sync.Mutex
	kept []*finality.Opened
}

func (r *replayer) In(from treaty.Nation, c peer.Class, msg []byte) bool {
	if c == peer.Votes && len(msg) > 2 && msg[0] == 1 {
		if o, err := finality.Parse(msg[1:]); err == nil && o.Type == treaty.TypeStatus {
			m, err := o.Finish(r.self.Net)
			if err == nil && m.Status != nil {
				r.mu.Lock()
				same := func(k *finality.Opened) bool {
					a, _ := k.Finish(r.self.Net)
					return a.From == m.From && a.Status.Frontier == m.Status.Frontier
				}
				r.kept = slices.DeleteFunc(r.kept, func(k *finality.Opened) bool { return k.Height < m.Status.Height })
				if !slices.ContainsFunc(r.kept, same) && len(r.kept) < 64 {
					r.kept = append(r.kept, o)
				}
				r.mu.Unlock()
			}
		}
	}
	return true
}

// Out withholds the replayer's votes and proposals once the attack has begun, and its records during phase 1.
func (r *replayer) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Records && r.phase.Load() == 1 {
		return nil
	}
	if c == peer.Votes && len(msg) > 2 && msg[0] == 1 && r.phase.Load() > 0 {
		if o, err := finality.Parse(msg[1:]); err == nil && (o.Type == treaty.TypeVote || o.Type == treaty.TypeProposal) {
			return nil
		}
	}
	return [][]byte{msg}
}

// Ask forks the log as Forker does. During phase 1 only nation 2 receives entries, and the others only heartbeats.
func (r *replayer) Ask(to string, frame []byte) [][]byte {
	out := r.Forker.Ask(to, frame)
	if r.phase.Load() != 1 || treaty.Nation(to) == r.self.Net.Nations()[2] {
		return out
	}
	m, err := raftnet.ReadMessage(frame)
	if err != nil || m.Kind != raftnet.Append {
		return out
	}
	b, err := (&raftnet.Message{Kind: raftnet.Append, From: m.From, Term: m.Term}).Frame()
	if err != nil {
		return out
	}
	return [][]byte{b}
}

func (r *replayer) Run(ctx context.Context, h node.AdversaryAPI) error {
	signer, err := treaty.NewSigner(r.self.Net, r.self.Nation, r.self.Key)
	if err != nil {
		return err
	}
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if r.phase.Load() != 2 {
			continue
		}
		r.mu.Lock()
		kept := slices.Clone(r.kept)
		r.mu.Unlock()
		for _, o := range kept {
			m, _ := o.Finish(r.self.Net)
			mine, err := signer.Sign(treaty.TypeStatus, treaty.Encode(m.Status))
			if err != nil {
				return err
			}
			for _, k := range r.self.Net.Nations() {
				if k != r.self.Nation {
					h.Send(k, peer.Votes, append([]byte{1}, mine...))
					h.Send(k, peer.Votes, append([]byte{1}, o.Signed.Raw...))
				}
			}
		}
	}
}

// A liar replays an honest nation's old status about a branch of the Raft log that all have discarded. Would catch
// nations that believe the branch still exists, and repeatedly discard their current log.
func TestReplayedStatuses(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, switchableOptions(4, seed+2, func(s adversary.Self) (switchable, error) {
			f, err := adversary.NewForker(s)
			return &replayer{Forker: f, self: s}, err
		}))
		w.StartAll()
		w.Ready()
		w.forceLeader(0)
		w.Settle(time.Minute)
		a := hostile[*replayer](w)[0]
		a.phase.Store(1)
		w.behave(false)
		w.Submit(2, "for one only")
		time.Sleep(9 * time.Second)
		a.phase.Store(2)
		stop := w.Chatter(200 * time.Millisecond)
		defer stop()
		time.Sleep(time.Second)
		w.SubmitFinal(1, "after a fork", 15*time.Second)
		stop()
		w.Close()
	})
}
