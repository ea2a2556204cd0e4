package raftnet_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A node fetches certified entries from peers while its leader still believes it to be far behind. Would catch a node
// that gets no further entries, because the leader backs off to entry 1 or to an outdated certificate.
func TestRestoredBeyondItsLeader(t *testing.T) {
	for _, compacted := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, 4)
			defer c.close()
			l := c.leader()
			c.propose(l, 0, 10)
			c.agree(10, c.nodes...)
			victim := c.nodes[(l.i+1)%4]
			others := slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return n == victim })
			must(t, victim.group.Reopen(t.Context(), func() error {
				c.propose(l, 10, 20)
				c.agree(20, others...)
				floor := c.certify(l, c.nodes...)
				for _, o := range others {
					if compacted {
						must(t, o.store.CompactTo(floor-5))
					}
				}
				return victim.back()
			}))
			c.propose(l, 20, 23)
			time.Sleep(10 * time.Second) // virtual time, under synctest
			if got := len(victim.have()); got != 23 {
				t.Errorf("compacted %v: after 10 s it has %d of 23 entries; refused %v", compacted, got,
					victim.group.Refused())
			}
		})
	}
}
