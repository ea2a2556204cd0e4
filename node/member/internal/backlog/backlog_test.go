package backlog

import (
	"testing"
	"time"

	"truceline/treaty"
)

const (
	wait  = 30 * time.Second
	epoch = treaty.Time(1e18)
)

// node feeds a Tracker with the state of one author's records. Each record is one ledger entry.
type node struct {
	*Tracker
	now                       time.Duration
	held, certified, cosigned uint64
	ledgerTime                treaty.Time
}

// run takes a sample every second, each after a call of step.
func (n *node) run(seconds int, step func()) {
	for range seconds {
		n.now += Interval
		step()
		n.Add(Sample{
			At: n.now, Held: []uint64{0, n.held}, Certified: []uint64{0, n.certified}, CertifiedSize: n.certified,
			CosignedSize: n.cosigned, LedgerTime: n.ledgerTime,
		})
	}
}

// healthy makes a new record FINAL at once.
func (n *node) healthy() {
	n.held++
	n.certified, n.cosigned, n.ledgerTime = n.held, n.held, epoch.Add(n.now)
}

func (n *node) age() time.Duration { return n.now - n.ClearedAt() }

func runningNode() *node {
	n := &node{Tracker: New(wait)}
	n.run(60, n.healthy)
	return n
}

// Would catch a backlog that looks young because the leader certifies a few records, or withholds the cosignatures.
func TestAge(t *testing.T) {
	for name, c := range map[string]struct {
		step func(*node)
		want time.Duration
	}{
		"prompt":             {(*node).healthy, 0},
		"idle":               {func(*node) {}, 0},
		"half as fast":       {func(n *node) { n.held += 2; n.certified++; n.cosigned++ }, 20 * time.Second},
		"keeps cosignatures": {func(n *node) { n.held++; n.certified++ }, 40 * time.Second},
		"one height behind":  {func(n *node) { n.held++; n.cosigned = n.certified; n.certified++ }, time.Second},
	} {
		n := runningNode()
		if n.run(40, func() { c.step(n) }); n.age() != c.want {
			t.Errorf("%s: the backlog is %s old, want %s", name, n.age(), c.want)
		}
	}
}

// Would catch a rollback that makes a backlog look new, and a lost record for which every later leader is deposed.
func TestRollback(t *testing.T) {
	n := runningNode()
	n.run(20, func() { n.held++ })
	held := n.held
	n.run(2, func() { n.held = n.certified })
	if n.run(1, func() { n.held = held }); n.age() != 23*time.Second {
		t.Errorf("after a rollback the backlog is %s old", n.age())
	}
	if n.run(lostAfter, func() { n.held = n.certified }); n.age() != 0 {
		t.Errorf("lost records have been waited for for %s", n.age())
	}
}

// Would catch a node that overstates how long it has waited: after its start, when ledger time jumps, while it holds
// older records, or while it is suspended.
func TestWaited(t *testing.T) {
	n := &node{Tracker: New(wait)}
	want := func(when string, ledgerTime treaty.Time) {
		t.Helper()
		if got := n.Waited(); got != ledgerTime {
			t.Errorf("%s: waited until %s, want %s", when, got, ledgerTime)
		}
	}
	n.run(30, n.healthy)
	want("after the start", 0)
	n.run(30, n.healthy)
	want("in a healthy network", n.ledgerTime)

	before := n.ledgerTime
	n.run(240, func() {})
	want("while ledger time stands still", before)
	n.run(30, n.healthy)
	want("after ledger time has jumped", before.Add(wait))
	n.run(1, n.healthy)
	want("a wait after the jump", n.ledgerTime)

	before = n.ledgerTime
	n.run(120, func() { n.held++; n.ledgerTime = epoch.Add(n.now) })
	want("while a record is left out", before)

	n.run(60, n.healthy)
	n.run(240, func() {})
	before = n.ledgerTime
	n.run(1, n.healthy)
	n.now += time.Hour
	n.run(1, n.healthy)
	want("after a suspension", before.Add(wait))
}

// A nation stops just before an outage, and returns with the others. Would catch a node that has given up on its seals
// by then, or a hostile leader that can prolong the wait by stalling.
func TestOutageSuspendsWait(t *testing.T) {
	for stall, want := range map[int]time.Duration{
		34: wait, 70: 10 * time.Second, 300: 10 * time.Second, 3 * maxSamples: 10 * time.Second,
	} {
		n := runningNode()
		before := n.ledgerTime
		n.run(stall, func() { n.held++ })
		n.run(10, n.healthy)
		if got := n.Waited().Sub(before); (got - want).Abs() > Interval {
			t.Errorf("10 s after a stall of %d s, the node has waited %s, want %s", stall, got, want)
		}
		if n.run(21, n.healthy); n.Waited() != n.ledgerTime {
			t.Errorf("31 s after a stall of %d s, the wait lags by %s", stall, n.ledgerTime.Sub(n.Waited()))
		}
	}
}

// Would catch memory that grows with the length of an outage, or a bound that makes the backlog look young.
func TestLongOutage(t *testing.T) {
	n := runningNode()
	n.run(3*maxSamples, func() { n.held++ })
	if len(n.pending) > maxSamples {
		t.Errorf("%d samples are kept", len(n.pending))
	}
	n.certified, n.cosigned = n.held-maxSamples, n.held-maxSamples
	if n.run(1, func() {}); n.age() < maxSamples*Interval {
		t.Errorf("the backlog is only %s old", n.age())
	}
	if n.run(1, n.healthy); n.age() != 0 || len(n.cleared) > maxSamples {
		t.Errorf("the backlog is %s old, and %d samples are kept", n.age(), len(n.cleared))
	}
}
