package member

import (
	"context"
	"math"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/finality"
	"truceline/internal/kv"
	"truceline/node/finalize"
	"truceline/node/peer"
	"truceline/treaty"
)

// gag loses votes: all while mute, and above a height all commits, and all prepares but those for one nation, which may
// not pass them on.
type gag struct {
	mute  atomic.Bool
	above atomic.Uint64
	spot  treaty.Nation
}

func (g *gag) Author(b treaty.Body) treaty.Body          { return b }
func (g *gag) In(treaty.Nation, peer.Class, []byte) bool { return true }
func (g *gag) Serve(treaty.Nation) bool                  { return true }
func (g *gag) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Votes && len(msg) > 1 {
		if x, err := treaty.DecodeCertificate(msg[1:]); err == nil && msg[0] == finalize.WireCertificate && x.Step == treaty.StepPrepare && x.Height > g.above.Load() {
			return nil
		}
		o, err := finality.Parse(msg[1:])
		if err == nil && o.Type == treaty.TypeVote &&
			(g.mute.Load() || o.Height > g.above.Load() && (o.Step == treaty.StepCommit || to != g.spot)) {
			return nil
		}
	}
	return [][]byte{msg}
}

// lockOf is what a node is locked on, at a height or above it.
func lockOf(t *testing.T, n *Member, height uint64) *treaty.Certificate {
	t.Helper()
	raw, err := kv.Get(n.db, finalize.KeyVoted)
	if err != nil {
		t.Fatal(err)
	}
	s, err := finality.DecodeState(raw)
	if err != nil {
		t.Fatal(err)
	}
	if s.Height < height {
		return nil
	}
	return s.Lock
}

// One nation alone is locked on a checkpoint when everybody takes the order again: as after a leader that showed two
// orders, and a liar that showed its votes to that one nation only. Nothing else may become final then, and nobody
// holds it any more. Would catch finality that stands still for good.
func TestLockOutlivesItsOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		ctx, cancel := context.WithTimeout(t.Context(), 60*time.Second)
		defer cancel()
		ks := c.fix.Net.Nations()
		g := &gag{spot: ks[1]}
		g.above.Store(math.MaxUint64)
		c.again(func(cfg *Config) { cfg.Tamper = g })
		if _, err := c.nodes[ks[0]].SubmitFinal(ctx, &treaty.Remark{Text: "all is well"}); err != nil {
			t.Fatal(err)
		}
		c.stop[ks[3]]() // else the three others could do without who is locked
		ks = ks[:3]
		// While one height waits, ten entries of the order gather for the next, whose checkpoint is on the last of
		// them. Ordered again, the same records are in fewer entries: Raft's new log is shorter than what is certified.
		g.mute.Store(true)
		first := c.nodes[ks[0]].final.Height()
		var waiting []treaty.Hash
		for range 10 {
			r, err := c.nodes[ks[0]].author.Submit(ctx, &treaty.Remark{Text: "who prepares me?"})
			if err != nil {
				t.Fatal(err)
			}
			for waiting = append(waiting, r.ID); ctx.Err() == nil; time.Sleep(time.Millisecond) {
				if _, _, ok := c.nodes[ks[0]].ledger.Find(r.ID); ok {
					break
				}
			}
		}
		g.above.Store(first)
		g.mute.Store(false)
		lock := func() *treaty.Certificate { return lockOf(t, c.nodes[g.spot], first+1) }
		for lock() == nil {
			if ctx.Err() != nil {
				t.Fatal("nobody is locked: this tests nothing")
			}
			time.Sleep(10 * time.Millisecond)
		}
		on, since := lock().Checkpoint, lock().Round
		var stopped, done sync.WaitGroup // nobody's Raft runs while anybody has the old order
		stopped.Add(len(ks))
		for _, k := range ks {
			n := c.nodes[k]
			done.Go(func() {
				n.discardLog.Store(true)
				if err := n.group.Reopen(ctx, func() error {
					defer stopped.Wait()
					defer stopped.Done()
					err := n.final.Alone(ctx, func() error { return n.rollBackToCertificate(ctx, nil) })
					if n.ledger.Holds(on) {
						t.Errorf("%s has what the lock is on: this tests nothing", k)
					}
					return err
				}); err != nil {
					t.Errorf("%s: %v", k, err)
				}
			})
		}
		done.Wait()
		for _, k := range ks { // votes that are said again would do in the same round
			for c.nodes[k].final.Round() <= since && ctx.Err() == nil {
				time.Sleep(10 * time.Millisecond)
			}
		}
		g.above.Store(math.MaxUint64)
		for _, k := range ks {
			for _, id := range waiting {
				if err := c.nodes[k].WaitFinal(ctx, id); err != nil {
					t.Fatalf("%s: %v; height %d, round %d", k, err, c.nodes[k].final.Height(), c.nodes[k].final.Round())
				}
			}
		}
		cert := c.nodes[ks[0]].ledger.Certified()
		if _, err := c.nodes[ks[2]].SubmitFinal(ctx, &treaty.Remark{Text: "it goes on"}); err != nil {
			t.Errorf("after certificate %d: %v", cert.Height, err)
		}
	})
}
