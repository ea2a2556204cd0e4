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

// voteDropper is a Tamper that drops all votes while mute is set. At heights greater than above, it drops all commits
// and prepare certificates, and delivers prepares only to target. Only target can then become locked.
type voteDropper struct {
	mute   atomic.Bool
	above  atomic.Uint64
	target treaty.Nation
}

func (g *voteDropper) Author(b treaty.Body) treaty.Body          { return b }
func (g *voteDropper) In(treaty.Nation, peer.Class, []byte) bool { return true }
func (g *voteDropper) Serve(treaty.Nation) bool                  { return true }
func (g *voteDropper) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Votes && len(msg) > 1 {
		x, err := treaty.DecodeCertificate(msg[1:])
		if err == nil && msg[0] == finalize.WireCertificate &&
			x.Step == treaty.StepPrepare && x.Height > g.above.Load() {
			return nil
		}
		o, err := finality.Parse(msg[1:])
		if err == nil && o.Type == treaty.TypeVote &&
			(g.mute.Load() || o.Height > g.above.Load() && (o.Step == treaty.StepCommit || to != g.target)) {
			return nil
		}
	}
	return [][]byte{msg}
}

// lockOf returns a node's stored lock, or nil if it has none at height or above.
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

// Only one nation is locked on a checkpoint when all nodes discard their Raft logs. This can follow a leader that sent
// two different logs, and a hostile nation that sent its votes only to that nation. No other checkpoint may then become
// final, and no ledger contains this one. Would catch finality that stalls permanently.
func TestLockSurvivesRollback(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 4)
		ctx, cancel := context.WithTimeout(t.Context(), 60*time.Second)
		defer cancel()
		ks := c.fix.Net.Nations()
		g := &voteDropper{target: ks[1]}
		g.above.Store(math.MaxUint64)
		c.restartAll(func(cfg *Config) { cfg.Tamper = g })
		if _, err := c.nodes[ks[0]].SubmitFinal(ctx, &treaty.Remark{Text: "all is well"}); err != nil {
			t.Fatal(err)
		}
		c.stop[ks[3]]() // make the locked nation necessary for a quorum
		ks = ks[:3]
		// While one height is stalled, ten Raft entries accumulate for the next, whose checkpoint names the last of
		// them. After the rollback the same records fit in fewer entries, so the new log ends before the certified
		// index.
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
		lock := func() *treaty.Certificate { return lockOf(t, c.nodes[g.target], first+1) }
		for lock() == nil {
			if ctx.Err() != nil {
				t.Fatal("no nation is locked, so the test is vacuous")
			}
			time.Sleep(10 * time.Millisecond)
		}
		on, since := lock().Checkpoint, lock().Round
		var stopped, done sync.WaitGroup // no Raft restarts until all have discarded the old log
		stopped.Add(len(ks))
		for _, k := range ks {
			n := c.nodes[k]
			done.Go(func() {
				n.rollbacker.discardLog.Store(true)
				if err := n.group.Reopen(ctx, func() error {
					defer stopped.Wait()
					defer stopped.Done()
					err := n.final.Alone(ctx, func() error { return n.rollbacker.rollBackToCertificate(ctx, nil) })
					if n.ledger.Holds(on) {
						t.Errorf("%s still holds the locked checkpoint, so the test is vacuous", k)
					}
					return err
				}); err != nil {
					t.Errorf("%s: %v", k, err)
				}
			})
		}
		done.Wait()
		for _, k := range ks { // wait for a later round: in the same one, retransmitted votes would suffice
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
