package member

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/internal/fullset"
	"truceline/treaty"
)

// slowCluster returns four nodes, each with a flag that makes its syncs take 2 s. It needs real time: virtual time does
// not advance while a goroutine waits for a mutex, and Pebble holds one during a sync.
func slowCluster(t *testing.T) (c *cluster, slow map[string]*atomic.Bool) {
	c, slow = newCluster(t, 4), map[string]*atomic.Bool{}
	ks := c.fix.Net.Nations()
	for _, k := range ks {
		c.stop[k]()
	}
	for _, k := range ks {
		on, cfg := new(atomic.Bool), c.cfg[k]
		cfg.FS = errorfs.Wrap(cfg.FS, errorfs.InjectorFunc(func(op errorfs.Op) error {
			switch op.Kind {
			case errorfs.OpFileSync, errorfs.OpFileSyncData, errorfs.OpFileSyncTo:
				if on.Load() {
					time.Sleep(2 * time.Second)
				}
			}
			return nil
		}))
		slow[string(k)], c.cfg[k] = on, cfg
		c.start(k)
	}
	return c, slow
}

// The leader's syncs take 2 s. Would catch a leader that slows all nations for its whole tenure of ten minutes, and one
// that does not warn its operator.
func TestSlowLeaderResigns(t *testing.T) {
	fullset.Only(t, "syncs of 2 s in real time")
	c, slow := slowCluster(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ks := c.fix.Net.Nations()
	if _, err := c.nodes[ks[0]].SubmitFinal(ctx, &treaty.Remark{Text: "all are there"}); err != nil {
		t.Fatal(err)
	}
	leader, _ := c.nodes[ks[0]].group.Leader()
	slowNode, fastNode := c.nodes[treaty.Nation(leader)], c.nodes[ks[0]]
	if slowNode == fastNode {
		fastNode = c.nodes[ks[1]]
	}
	slow[leader].Store(true)
	defer slow[leader].Store(false) // for a fast shutdown
	go func() { _, _ = fastNode.SubmitFinal(ctx, &treaty.Remark{Text: "all wait"}) }()
	began, reported := time.Now(), false
	for now := leader; now == leader || now == ""; now, _ = fastNode.group.Leader() {
		if time.Since(began) > 30*time.Second {
			t.Fatal("the slow nation is still the leader")
		}
		reported = reported || strings.Contains(slowNode.Status().Problem, "disk is slow")
		time.Sleep(100 * time.Millisecond)
	}
	t.Logf("the leader changed after %s", time.Since(began))
	// The disk may have been classified as slow since the last poll.
	if problem := slowNode.Status().Problem; !reported && !strings.Contains(problem, "disk is slow") {
		t.Errorf("the status reports %q, want a slow disk", problem)
	}
	at := time.Now()
	_, err := fastNode.SubmitFinal(ctx, &treaty.Remark{Text: "one is slow"})
	if err != nil || time.Since(at) > 5*time.Second {
		t.Errorf("FINAL after %s: %v", time.Since(at), err)
	}
}

// Would catch a leader that resigns when all disks are slow, although no other leader would be faster.
func TestLeaderStaysIfAllDisksAreSlow(t *testing.T) {
	fullset.Only(t, "syncs of 2 s in real time")
	c, slow := slowCluster(t)
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Second)
	defer cancel()
	n := c.nodes[c.fix.Net.Nations()[0]]
	if _, err := n.SubmitFinal(ctx, &treaty.Remark{Text: "all are there"}); err != nil {
		t.Fatal(err)
	}
	for _, on := range slow {
		on.Store(true)
		defer on.Store(false)
	}
	go func() { _, _ = n.SubmitFinal(ctx, &treaty.Remark{Text: "all are slow"}) }()
	reported := 0
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		for k, n := range c.nodes {
			if _, slow := n.disk.latency.current(); slow {
				reported++
			}
			if n.disk.slowsLeader() {
				t.Fatalf("%s would resign", k)
			}
		}
	}
	if reported == 0 {
		t.Error("no disk is reported as slow")
	}
}

// Would catch a leader that resigns after a brief delay, and a persistently slow disk that goes unreported.
func TestDiskLatency(t *testing.T) {
	for _, c := range []struct {
		syncs []time.Duration
		slow  bool
	}{
		{[]time.Duration{2 * time.Second, 0, 0}, false},
		{[]time.Duration{1200 * time.Millisecond, 1200 * time.Millisecond}, true},
		{[]time.Duration{4 * time.Second}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var s diskLatency
			done := make(chan struct{})
			go func() {
				defer close(done)
				for _, d := range c.syncs {
					_ = s.measure(func() error { time.Sleep(d); return nil })
					time.Sleep(probeInterval)
				}
			}()
			was := false
			for range 50 {
				time.Sleep(100 * time.Millisecond)
				_, slow := s.current()
				was = was || slow
			}
			<-done
			if was != c.slow {
				t.Errorf("syncs of %v: slow %v", c.syncs, was)
			}
		})
	}
}
