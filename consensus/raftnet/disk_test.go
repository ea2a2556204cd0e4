package raftnet_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/raftnet"
	"truceline/internal/fullset"
)

// Would catch a full disk that crashes the process, blocks Close, is not reported, or loses acknowledged entries.
func TestFullDiskStopsTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 5)
		defer c.close()
		l := c.leader()
		c.propose(l, 0, 5)
		c.agree(5, c.nodes...)
		sick := c.nodes[(l.i+1)%5]
		sick.full.On()
		c.propose(l, 5, 8)          // the other four nodes commit without it
		time.Sleep(5 * time.Second) // virtual time, under synctest
		sick.mu.Lock()
		store := sick.fatal
		sick.mu.Unlock()
		if store == nil {
			t.Error("the store does not say so")
		}
		clone := sick.fs.CrashClone(vfs.CrashCloneCfg{})
		sick.stop()
		sick.full.Off()
		sick.fs, sick.fatal, sick.raftFatal = clone, nil, nil
		sick.start()
		c.leader()
		c.agree(8, c.nodes...)
		c.propose(c.leader(), 8, 10)
		c.agree(10, c.nodes...)
	})
}

// Would catch a crash or an unreported error if a full disk prevents storing the term, on which Raft itself panics.
func TestFullDiskInRaft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		liar, sick := c.nodes[1], c.nodes[2]
		term, index, before := c.byHand(liar)
		sick.full.On()
		ask(t, liar.stream(sick, "append"), liar.begin(term, index, before))
		sick.mu.Lock()
		defer sick.mu.Unlock()
		if sick.raftFatal == nil || !strings.Contains(sick.raftFatal.Error(), "cannot keep term") {
			t.Errorf("raft reported: %v", sick.raftFatal)
		}
	})
}

// Would catch a damaged entry that crashes the process, blocks Close or is not reported. Raft panics if it cannot read
// an entry to apply, and a leader retries forever if it cannot read an entry to send.
func TestUnreadableEntryStopsTheNode(t *testing.T) {
	for i, role := range []string{"leader", "follower"} {
		t.Run(role, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, 4)
				defer c.close()
				l := c.leader()
				c.propose(l, 0, 5)
				c.agree(5, c.nodes...)
				sick := c.nodes[(l.i+i)%4]
				sick.unread.Store(l.group.LastIndex() + 1)
				_, err := l.group.Propose([]byte("x"))
				must(t, err)
				time.Sleep(5 * time.Second) // virtual time, under synctest
				said := func() string { sick.mu.Lock(); defer sick.mu.Unlock(); return fmt.Sprint(sick.raftFatal) }()
				if !strings.Contains(said, syscall.EIO.Error()) || !strings.Contains(said, "truceline node fsck") {
					t.Errorf("reported: %s", said)
				}
			})
		})
	}
}

// Would catch an AppendEntries that is refused forever because it exceeds a frame. Raft limits only the number of
// entries, and not their bytes.
func TestLargeEntries(t *testing.T) {
	fullset.InCI(t)
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		defer c.close()
		l := c.leader()
		lag := c.nodes[(l.i+1)%4]
		lag.stop()
		var ps []*raftnet.Proposal
		for range 24 { // 12 MiB: three frames
			p, err := l.group.Propose(make([]byte, raftnet.MaxEntry))
			must(t, err)
			ps = append(ps, p)
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		for _, p := range ps {
			must(t, p.Wait(ctx))
		}
		lag.start()
		c.agree(24, c.nodes...)
		if _, err := l.group.Propose(make([]byte, raftnet.MaxEntry+1)); !errors.Is(err, raftnet.ErrTooLarge) {
			t.Errorf("an oversized entry: %v", err)
		}
	})
}
