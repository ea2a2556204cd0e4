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

// slowCluster has four nodes whose disks take 2 s a sync while that is set. In real time: virtual time stands still
// while anybody waits for a mutex, which Pebble holds during a sync.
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

// The leader's disk takes 2 s a sync. Would catch a leader that has all nations wait for its disk for the ten minutes
// that it may lead, and a node that does not tell its operator.
func TestSlowLeaderGoes(t *testing.T) {
	fullset.Only(t, "syncs of 2 s in real time")
	c, slow := slowCluster(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ks := c.fix.Net.Nations()
	if _, err := c.nodes[ks[0]].SubmitFinal(ctx, &treaty.Remark{Text: "all are there"}); err != nil {
		t.Fatal(err)
	}
	leader, _ := c.nodes[ks[0]].group.Leader()
	sick, well := c.nodes[treaty.Nation(leader)], c.nodes[ks[0]]
	if sick == well {
		well = c.nodes[ks[1]]
	}
	slow[leader].Store(true)
	defer slow[leader].Store(false) // or it takes long to stop
	go func() { _, _ = well.SubmitFinal(ctx, &treaty.Remark{Text: "all wait"}) }()
	began, told := time.Now(), false
	for now := leader; now == leader || now == ""; now, _ = well.group.Leader() {
		if time.Since(began) > 30*time.Second {
			t.Fatal("the slow nation leads on")
		}
		told = told || strings.Contains(sick.Status().Problem, "disk is slow")
		time.Sleep(100 * time.Millisecond)
	}
	t.Logf("gone after %s", time.Since(began))
	// it may have become slow since the last look
	if problem := sick.Status().Problem; !told && !strings.Contains(problem, "disk is slow") {
		t.Errorf("its operator reads: %q", problem)
	}
	at := time.Now()
	if _, err := well.SubmitFinal(ctx, &treaty.Remark{Text: "one is slow"}); err != nil || time.Since(at) > 5*time.Second {
		t.Errorf("FINAL after %s: %v", time.Since(at), err)
	}
}

// All disks are slow. Would catch a leader that goes then: no other is quicker.
func TestAllSlowStay(t *testing.T) {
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
	told := 0
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		for k, n := range c.nodes {
			if _, slow := n.disk.now(); slow {
				told++
			}
			if n.diskSlowsLeader() {
				t.Fatalf("%s would go", k)
			}
		}
	}
	if told == 0 {
		t.Error("no disk is called slow")
	}
}

// Would catch a leader that goes because one sync took long, and a disk that is slow each time and not called so.
func TestSlowIsMoreThanOnce(t *testing.T) {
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
					time.Sleep(syncEvery)
				}
			}()
			was := false
			for range 50 {
				time.Sleep(100 * time.Millisecond)
				_, slow := s.now()
				was = was || slow
			}
			if <-done; was != c.slow {
				t.Errorf("syncs of %v: slow %v", c.syncs, was)
			}
		})
	}
}
