package raftnet_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// A node that catches up wipes its log twice within the time in which its leader believes that once. Would catch a
// leader that lets it wait for longer than that, because raft has come to wait 10 s between its attempts.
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
		go func() { // the order goes on
			defer close(done)
			for n := 10; ctx.Err() == nil; n++ {
				p, err := l.group.Propose(fmt.Appendf(nil, "entry %d", n))
				if err != nil || p.Wait(ctx) != nil {
					return
				}
			}
		}()
		for range 2 {
			time.Sleep(time.Second) // virtual
			must(t, victim.group.Reopen(t.Context(), victim.back))
		}
		time.Sleep(10*timing.Heartbeat + 5*time.Second) // virtual
		if has, of := len(victim.have()), len(l.have()); has < of-10 {
			t.Errorf("it has %d of %d entries", has, of)
		}
		stop()
		<-done
	})
}
