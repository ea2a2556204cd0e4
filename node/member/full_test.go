package member

import (
	"context"
	"errors"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/raftnet"
	"truceline/internal/fullset"
	"truceline/treaty"
)

// again starts all nodes with another configuration.
func (c *cluster) again(change func(*Config)) {
	c.t.Helper()
	for _, k := range c.fix.Net.Nations() {
		c.stop[k]()
	}
	for _, k := range c.fix.Net.Nations() {
		cfg := c.cfg[k]
		change(&cfg)
		c.cfg[k] = cfg
		c.start(k)
	}
}

// A leader orders entries without a record: they change nothing, so there is nothing to certify. However many there
// are, the next leader must be able to order something, also after a power cut of everybody. Catches a bound on what
// stands above the certified point: one liar could end the order for good in three seconds.
func TestEntriesOfNothing(t *testing.T) {
	fullset.InCI(t)
	synctest.Test(t, func(t *testing.T) {
		if testing.Short() {
			t.Skip("60,000 entries")
		}
		c := newCluster(t, 4)
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Second)
		defer cancel()
		ks := c.fix.Net.Nations()
		if _, err := c.nodes[ks[0]].SubmitFinal(ctx, &treaty.Remark{Text: "all is well"}); err != nil {
			t.Fatal(err)
		}
		fill := func(many int) {
			for n := 0; n < many; {
				if ctx.Err() != nil {
					t.Fatalf("%d entries in time: this tests nothing", n)
				}
				for _, k := range ks {
					if _, err := c.nodes[k].group.Propose([]byte{1}); err == nil {
						n++
					} else if errors.Is(err, raftnet.ErrBusy) {
						time.Sleep(time.Millisecond)
					}
				}
			}
		}
		fill(40_000)
		if _, err := c.nodes[ks[1]].SubmitFinal(ctx, &treaty.Remark{Text: "anybody?"}); err != nil {
			t.Fatalf("nothing can be ordered any more: %v", err)
		}
		fill(20_000)
		c.again(func(*Config) {})
		if _, err := c.nodes[ks[2]].SubmitFinal(ctx, &treaty.Remark{Text: "after the power cut"}); err != nil {
			t.Fatalf("nothing can be ordered any more after a restart: %v", err)
		}
	})
}

// Finality is out while the order goes on until it is full. Then records wait that nobody can order before the next
// certificate, and to leave them out is not censorship. Catches nations that object for ever: the order waits for
// finality, and finality for the order.
func TestFullOrderIsNoCensorship(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		ctx, cancel := context.WithTimeout(t.Context(), 60*time.Second)
		defer cancel()
		ks := c.fix.Net.Nations()
		g := &gag{spot: ks[1]}
		g.above.Store(math.MaxUint64)
		c.again(func(cfg *Config) {
			cfg.Tamper, cfg.MaxTentative, cfg.Inclusion, cfg.Complain, cfg.Progress = g, 64, time.Second, time.Hour,
				time.Hour
		})
		if _, err := c.nodes[ks[0]].SubmitFinal(ctx, &treaty.Remark{Text: "all is well"}); err != nil {
			t.Fatal(err)
		}
		g.mute.Store(true) // f+1 nations' votes do not arrive
		submit := func() *treaty.Record {
			r, err := c.nodes[ks[0]].author.Submit(ctx, &treaty.Remark{Text: "hours of records"})
			if err != nil {
				t.Fatal(err)
			}
			return r
		}
		for !c.nodes[ks[0]].ledger.Crowded() {
			submit()
			time.Sleep(10 * time.Millisecond)
		}
		time.Sleep(time.Second) // what is under way
		last := submit()
		time.Sleep(2 * time.Second)
		if _, _, ok := c.nodes[ks[0]].ledger.Find(last.ID); ok {
			t.Fatal("the order is not full: this tests nothing")
		}
		g.mute.Store(false)
		for _, k := range ks {
			if err := c.nodes[k].WaitFinal(ctx, last.ID); err != nil {
				t.Fatalf("%s: finality does not come back: %v", k, err)
			}
		}
	})
}
