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

// restartAll restarts all nodes with a changed configuration.
func (c *cluster) restartAll(change func(*Config)) {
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

// Raft entries without records do not change the ledger, and so are never certified. Records must still be ordered
// after any number of them, and after all nodes restart. Would catch a limit on uncertified Raft entries, with which
// one hostile leader could halt the network permanently within three seconds.
func TestEmptyRaftEntries(t *testing.T) {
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
					t.Fatalf("only %d entries were proposed before the deadline", n)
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
			t.Fatalf("no record is ordered after the empty entries: %v", err)
		}
		fill(20_000)
		c.restartAll(func(*Config) {})
		if _, err := c.nodes[ks[2]].SubmitFinal(ctx, &treaty.Remark{Text: "after the power cut"}); err != nil {
			t.Fatalf("no record is ordered after a restart: %v", err)
		}
	})
}

// Finality stalls while Raft continues, until the limit of tentative entries is reached. No leader can order further
// records before the next certificate, so omitting them is not censorship. Would catch a deadlock in which the nations
// object to every checkpoint: Raft waits for finality, and finality for Raft.
func TestFullLedgerIsNotCensorship(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		ctx, cancel := context.WithTimeout(t.Context(), 60*time.Second)
		defer cancel()
		ks := c.fix.Net.Nations()
		g := &voteDropper{target: ks[1]}
		g.above.Store(math.MaxUint64)
		c.restartAll(func(cfg *Config) {
			cfg.Tamper, cfg.MaxTentative, cfg.Inclusion, cfg.Complain, cfg.Progress = g, 64, time.Second, time.Hour,
				time.Hour
		})
		if _, err := c.nodes[ks[0]].SubmitFinal(ctx, &treaty.Remark{Text: "all is well"}); err != nil {
			t.Fatal(err)
		}
		g.mute.Store(true) // no quorum of votes arrives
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
		time.Sleep(time.Second) // let the proposals in flight commit
		last := submit()
		time.Sleep(2 * time.Second)
		if _, _, ok := c.nodes[ks[0]].ledger.Find(last.ID); ok {
			t.Fatal("the ledger is not full, so the test is vacuous")
		}
		g.mute.Store(false)
		for _, k := range ks {
			if err := c.nodes[k].WaitFinal(ctx, last.ID); err != nil {
				t.Fatalf("%s: finality did not resume: %v", k, err)
			}
		}
	})
}
