package raftnet_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// A node that catches up wipes its log twice, although the leader resends acknowledged entries only once in rewindEvery
// heartbeat timeouts. Would catch a leader that delays the node beyond that period, because Raft's backoff has grown to
// 10 s.
func TestWipedTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		c.propose(l, 0, 10)
		c.agree(10, c.nodes...)
		c.certify(l, c.nodes...)
		victim := c.nodes[(l.i+1)%4]
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { // keep proposing entries
			defer close(done)
			for n := 10; ctx.Err() == nil; n++ {
				p, err := l.group.Propose(fmt.Appendf(nil, "entry %d", n))
				if err != nil || p.Wait(ctx) != nil {
					return
				}
			}
		}()
		for range 2 {
			time.Sleep(time.Second) // virtual time, under synctest
			must(t, victim.group.Reopen(t.Context(), victim.back))
		}
		time.Sleep(10*timing.Heartbeat + 5*time.Second) // virtual time, under synctest
		if has, of := len(victim.have()), len(l.have()); has < of-10 {
			t.Errorf("it has %d of %d entries", has, of)
		}
		stop()
		<-done
	})
}
