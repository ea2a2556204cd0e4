package raftnet_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/raftlog"
	"truceline/consensus/raftnet"
	"truceline/internal/kv"
)

// Would catch a group that elects no leader, loses an entry, or announces a commit only with the next AppendEntries.
// With 10 ms of latency, a follower must apply an entry 40 ms after the proposal, and not CommitTimeout (200 ms) later.
func TestLeadAndCommit(t *testing.T) {
	for _, n := range []int{4, 5} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, n)
				defer c.close()
				l := c.leader()
				c.propose(l, 0, 20)
				c.agree(20, c.nodes...)
				start := time.Now()
				c.propose(l, 20, 21)
				if d := time.Since(start); d > 41*time.Millisecond {
					t.Errorf("committed after %v of virtual time, want 2 times one way and nearly nothing else", d)
				}
				time.Sleep(15 * time.Millisecond)
				for _, o := range c.nodes {
					if got := len(o.have()); got != 21 {
						t.Errorf("%s has %d entries 15 ms after the commit, want 21: the nudge did not come", o.id, got)
					}
				}
				follower := c.nodes[(l.i+1)%n]
				if _, err := follower.group.Propose([]byte("x")); !errors.Is(err, raftnet.ErrNotLeader) {
					t.Errorf("a follower took a proposal: %v", err)
				}
				for who, whys := range l.group.Refused() {
					t.Errorf("honest %s was refused: %v", who, whys)
				}
			})
		})
	}
}

// Would catch an old leader that keeps leading or cannot rejoin, a Wait that never returns, and an entry of the old
// view that survives into the new one.
func TestNextView(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 5)
		defer c.close()
		old := c.leader()
		c.propose(old, 0, 5)
		c.agree(5, c.nodes...)
		c.certify(old, c.nodes...)
		c.propose(old, 5, 7)
		c.cut[old.i].Store(true)
		p, err := old.group.Propose([]byte("never"))
		must(t, err)
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := p.Wait(ctx); !errors.Is(err, raftnet.ErrLost) {
			t.Errorf("a leader that is cut off said %v, want ErrLost", err)
		}
		c.lead(c.nodes[3])
		l := c.leader()
		if l != c.nodes[3] || l.group.Term() != 64*c.view.Number {
			t.Fatalf("%s leads in term %d", l.id, l.group.Term())
		}
		c.propose(l, 7, 10)
		c.cut[old.i].Store(false)
		time.Sleep(10 * time.Second) // virtual time, under synctest
		if l.mu.Lock(); !slices.Contains(l.behind, old.id) {
			t.Errorf("nobody is told that %s is behind: %v", old.id, l.behind)
		}
		l.mu.Unlock()
		old.enter()
		c.agree(8, c.nodes...)
		for i, e := range old.have() {
			if want := fmt.Sprintf("entry %d", i+2*(i/5)); string(e.Data) != want {
				t.Errorf("entry %d is %q, want %q", i, e.Data, want)
			}
		}
	})
}

// A leader that has lost its lease must lead again in the next term of its view, unless it has used up the view's
// terms.
func TestLeadsAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		c.propose(l, 0, 3)
		c.cut[l.i].Store(true)
		time.Sleep(5 * time.Second) // virtual time, under synctest
		c.cut[l.i].Store(false)
		c.propose(c.leader(), 3, 6)
		c.agree(6, c.nodes...)
		if term := l.group.Term(); term <= 64 || term > 127 {
			t.Errorf("it leads in term %d", term)
		}
		l.stop()
		must(t, func() error { // simulate many restarts, which use up the view's terms
			db, err := kv.Open(l.fs, "db")
			if err != nil {
				return err
			}
			store, err := raftlog.Open(raftlog.Config{DB: db, Floor: func() uint64 {
				return 0
			}, OnTruncate: func(uint64) error { return nil }, OnFatal: func(error) {}})
			if err != nil {
				return err
			}
			return errors.Join(store.SetUint64([]byte("CurrentTerm"), 127), db.Close())
		}())
		l.start()
		time.Sleep(10 * time.Second) // virtual time, under synctest
		if id, self := l.group.Leader(); self || l.group.CanLead() {
			t.Errorf("%q leads in term %d, and may: %v", id, l.group.Term(), l.group.CanLead())
		}
		c.lead(c.nodes[1])
		c.propose(c.leader(), 6, 9)
		l = c.leader()
		// enter the next view, without reopening Raft
		l.group.Enter(raftnet.View{Number: c.view.Number + 1, Leader: c.nodes[2].id})
		if _, self := l.group.Leader(); self {
			t.Error("it leads on although the next view was entered")
		}
		if !l.group.CanLead() {
			t.Error("it is said to have used up the terms of a view that it has yet to begin")
		}
	})
}

// Would catch an entry acknowledged and then lost in a power cut, of one node and of all of them at once.
func TestPowerCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rng := rand.New(rand.NewPCG(1, 2))
		c := newCluster(t, 4)
		defer c.close()
		n := 0
		for round := range 6 {
			l := c.leader()
			c.propose(l, n, n+10)
			n += 10
			switch round % 3 {
			case 0:
				l.crash(rng)
				l.start()
			case 1:
				for _, o := range c.nodes {
					o.crash(rng)
				}
				for _, o := range c.nodes {
					o.start()
				}
			default:
				o := c.nodes[(l.i+1)%4]
				o.crash(rng)
				c.propose(c.leader(), n, n+5)
				n += 5
				o.start()
			}
			c.leader()
			c.agree(n, c.nodes...)
		}
	})
}

// A certificate serves as the snapshot for a follower behind the leader's compacted log. Would catch a leader that
// cannot send it or sends it forever, a follower that ends up with other entries, and a failed restart from a snapshot
// or a compacted log.
func TestFarBehindFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		lag := c.nodes[(l.i+1)%4]
		c.propose(l, 0, 5)
		c.agree(5, c.nodes...)
		lag.stop()
		l = c.leader()
		c.propose(l, 5, 50)
		var up []*node
		for _, n := range c.nodes {
			if n != lag {
				up = append(up, n)
			}
		}
		c.agree(50, up...)
		floor := c.certify(l, up...)
		for _, n := range up {
			must(t, n.store.CompactTo(floor))
		}
		c.propose(l, 50, 60)
		lag.start()
		c.agree(60, c.nodes...)
		if lag.restores != 1 {
			t.Errorf("the follower restored %d times, want once", lag.restores)
		}
		c.propose(c.leader(), 60, 65)

		for _, n := range []*node{lag, l} { // restart one node from a snapshot, and one from a compacted log
			n.stop()
			n.start()
			if first, _ := n.store.FirstIndex(); first < floor {
				t.Errorf("%s: log begins at %d, compacted to %d", n.id, first, floor)
			}
		}
		c.leader()
		c.agree(65, c.nodes...)
		c.propose(c.leader(), 65, 70)
		c.agree(70, c.nodes...)
	})
}

// Would catch a node that cannot rejoin after Reopen has wiped the entries above its last certificate.
func TestReopenAtCertifiedPoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		c.propose(l, 0, 10)
		c.agree(10, c.nodes...)
		c.certify(l, c.nodes...)
		c.propose(l, 10, 15)
		c.agree(15, c.nodes...)
		n := c.nodes[(l.i+1)%4]
		must(t, n.group.Reopen(context.Background(), n.back))
		c.agree(15, c.nodes...)
		if n.restores == 0 {
			t.Errorf("%s was not restored from the certified point", n.id)
		}
		c.propose(c.leader(), 15, 20)
		c.agree(20, c.nodes...)
		if err := l.group.Reopen(context.Background(), func() error { return errors.New("not now") }); err == nil {
			t.Error("a failed prepare was ignored")
		}
		if _, err := l.group.Propose([]byte("x")); !errors.Is(err, raftnet.ErrNotLeader) {
			t.Errorf("a stopped group took a proposal: %v", err)
		}
		must(t, l.group.Reopen(context.Background(), func() error { return nil }))
		c.leader()
		c.agree(20, c.nodes...)
	})
}

// Would catch a node that cannot rejoin because its stored term is far ahead of the view, as an earlier release may
// have left it.
func TestTermOfNoView(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		c.propose(l, 0, 3)
		c.agree(3, c.nodes...)
		lost := c.nodes[(l.i+1)%4]
		must(t, lost.group.Reopen(context.Background(), func() error {
			return errors.Join(lost.back(), lost.store.SetUint64([]byte("CurrentTerm"), 52_000))
		}))
		c.propose(l, 3, 6)
		c.agree(6, c.nodes...)
		c.lead(lost)
		if got := c.leader().group.Term(); got != 128 {
			t.Errorf("it leads in term %d", got)
		}
	})
}
