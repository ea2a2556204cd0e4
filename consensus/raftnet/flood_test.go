package raftnet_test

import (
	"bytes"
	"math"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"truceline/consensus/raftnet"
)

// Would catch a follower that makes its leader resend the log in a tight loop, by rejecting every request or all but
// snapshots.
func TestFollowerRefusesWithoutEnd(t *testing.T) {
	for name, last := range map[string]uint64{
		"has nothing": 0, "a number that wraps": math.MaxUint64,
		"has all": 1 << 40, "takes snapshots": 0,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, 4)
				defer c.close()
				liar := c.nodes[1]
				liar.stop()
				var refused atomic.Int64
				for _, class := range []string{"append", "heartbeat", "snapshot"} {
					liar.answers(class, func(frame []byte) []byte {
						m, err := raftnet.ReadMessage(frame)
						must(t, err)
						b, err := (&raftnet.Message{
							Kind: m.Kind + 1, Term: m.Term, Index: last,
							Yes: len(m.Entries) == 0,
						}).Frame()
						must(t, err)
						if len(m.Entries) > 0 {
							refused.Add(1)
							b[len(b)-1] = 1 // NoRetryBackoff
						}
						return b
					})
				}
				l := c.leader()
				c.propose(l, 0, 20)
				if name == "takes snapshots" {
					must(t, l.store.CompactTo(c.certify(l, l)))
					c.propose(l, 20, 40)
				}
				time.Sleep(30 * time.Second) // virtual time, under synctest
				if n := refused.Load(); n == 0 || n > 60 {
					t.Errorf("the leader sent entries %d times in half a minute to who refuses them", n)
				}
			})
		})
	}
}

// Would catch a member that keeps a node busy with invalid frames, and fills its disk with log lines about them.
func TestRefusedWithoutEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		liar, victim := c.nodes[1], c.nodes[2]
		order := liar.begin(victim.group.Term(), 1, 1, "x")
		refused := func() uint64 { return victim.group.Refused()[liar.id]["not-the-leader"] }
		began := time.Now()
		for range 500 {
			s := liar.stream(victim, "append")
			if ask(t, s, order) != nil {
				t.Fatal("answered")
			}
			_ = s.Reset()
		}
		n, took := refused(), time.Since(began)
		if most := 32 * (1 + uint64(took/timing.Election)); n < 32 || n > most {
			t.Errorf("%d streams refused within %s, want 32 to %d", n, took, most)
		}
		time.Sleep(timing.Election) // virtual time, under synctest
		if ask(t, liar.stream(victim, "append"), order); refused() != n+1 {
			t.Error("not heard again")
		}
		c.propose(l, 0, 3)
		c.agree(3, c.nodes...)
	})
}

// Would catch a leader that piles up requests in a node whose Raft is busy. Replacing a stream does not cancel its
// pending request.
func TestRequestsDoNotPileUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		liar, victim := c.nodes[1], c.nodes[2]
		term, index, before := c.byHand(liar)
		s := liar.stream(victim, "append")
		if ask(t, s, liar.begin(term, index, before, "x")) == nil {
			t.Fatal("not obeyed")
		}
		victim.slow.Store(int64(10 * time.Second))
		_, err := s.Write(liar.say(raftnet.Message{ // truncating unapplied entries keeps Raft busy
			Kind: raftnet.Append, Term: term + 1, Index: index, IndexTerm: before,
			Entries: []raftnet.LogEntry{{Type: uint8(raft.LogNoop), Term: term + 1}},
		}))
		must(t, err)
		time.Sleep(100 * time.Millisecond) // virtual time, under synctest
		beat := liar.say(raftnet.Message{Kind: raftnet.Append, Term: term + 1})
		for range 500 {
			_, err := liar.stream(victim, "append").Write(beat)
			must(t, err)
		}
		time.Sleep(100 * time.Millisecond) // virtual time, under synctest
		stacks := make([]byte, 16<<20)
		stacks = stacks[:runtime.Stack(stacks, true)]
		if n := bytes.Count(stacks, []byte("raftnet.(*session).dispatch(")); n == 0 || n > 10 {
			t.Errorf("%d requests of one member wait", n)
		}
		victim.slow.Store(0)
		time.Sleep(20 * time.Second) // virtual time, under synctest
	})
}

// Would catch a leader that floods Raft with requests that it must reject, each with a log line.
func TestRefusedByRaftWithoutEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		liar, victim := c.nodes[1], c.nodes[2]
		term, _, _ := c.byHand(liar)
		s := liar.stream(victim, "append")
		beyond := liar.say(raftnet.Message{Kind: raftnet.Append, Term: term, Index: 1 << 40, IndexTerm: term})
		heard := 0
		for range 30 {
			for range 100 {
				_, err := s.Write(beyond)
				must(t, err)
			}
			for range 100 {
				if b := ask(t, s); b == nil {
					t.Fatal("ended")
				} else if m, err := raftnet.ReadMessage(b); err == nil && m.Kind == raftnet.Append+1 {
					heard++
				}
			}
		}
		if heard != 256 {
			t.Errorf("raft refused %d of 3000 requests", heard)
		}
		// An honest leader is rejected as often by a node with a long divergent log, so its heartbeats must still pass.
		_, err := s.Write(liar.say(raftnet.Message{Kind: raftnet.Append, Term: term}))
		must(t, err)
		if m, err := raftnet.ReadMessage(ask(t, s)); err != nil || m.Kind != raftnet.Append+1 {
			t.Errorf("a heartbeat is refused with the rest: %+v, %v", m, err)
		}
	})
}
