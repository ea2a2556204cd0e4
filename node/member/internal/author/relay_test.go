package author

import (
	"slices"
	"testing"
	"time"

	"truceline/node/peer"
	"truceline/node/pool"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// relayBench is AUT's relay. Its pool holds three records of AUT and three of DNK, and BEL is the leader.
type relayBench struct {
	t      *testing.T
	fix    *treatytest.Fixture
	relay  *Relay
	now    time.Time
	leader treaty.Nation
	queue  peer.QueueState               // of every peer
	sent   map[[2]treaty.Nation][]uint64 // by peer and author
}

func newRelayBench(t *testing.T) *relayBench {
	b := &relayBench{
		t: t, fix: treatytest.New(4), now: treatytest.Founded.Std(), leader: "BEL",
		queue: peer.QueueState{Connected: true, Empty: true}, sent: map[[2]treaty.Nation][]uint64{},
	}
	b.relay = NewRelay(b.fix.Net, "AUT", pool.New(b.fix.Net), func(treaty.Nation) peer.QueueState { return b.queue },
		func(to treaty.Nation, raw []byte) {
			r, err := treaty.ParseRecord(raw)
			if err != nil {
				t.Fatal(err)
			}
			key := [2]treaty.Nation{to, r.Nation}
			b.sent[key] = append(b.sent[key], r.Seq)
		})
	for seq := range uint64(3) {
		b.add("AUT", seq+1)
		b.add("DNK", seq+1)
	}
	return b
}

func (b *relayBench) add(author treaty.Nation, seq uint64) {
	r, err := b.fix.Signers[author].SignRecord(seq, treatytest.Founded, &treaty.Remark{Text: "x"})
	if err == nil {
		_, err = b.relay.pool.Add(r, b.now)
	}
	if err != nil {
		b.t.Fatal(err)
	}
	b.relay.SendOwn()
}

func (b *relayBench) pass(d time.Duration) {
	for range d / relayTick {
		b.now = b.now.Add(relayTick)
		b.relay.step(b.now, b.leader)
	}
}

// expect compares the numbers of an author's records that a peer was sent since the last call.
func (b *relayBench) expect(to, author treaty.Nation, want ...uint64) {
	b.t.Helper()
	key := [2]treaty.Nation{to, author}
	if !slices.Equal(b.sent[key], want) {
		b.t.Errorf("%s was sent records %v of %s, want %v", to, b.sent[key], author, want)
	}
	delete(b.sent, key)
}

// Would catch copies that pile up during an outage, and a backlog that a reconnected or restarted peer never gets.
func TestRelaySendsOncePerConnection(t *testing.T) {
	t.Parallel()
	b := newRelayBench(t)
	b.pass(2 * time.Second)
	b.expect("CZE", "AUT", 1, 2, 3)
	b.expect("CZE", "DNK")
	b.expect("BEL", "DNK", 1, 2, 3)

	b.queue.Connected = false
	b.add("AUT", 4)
	b.pass(time.Hour)
	b.expect("CZE", "AUT")

	b.queue.Connected, b.queue.Epoch = true, 1
	b.pass(2 * time.Second)
	b.expect("CZE", "AUT", 1, 2, 3, 4)
	b.expect("BEL", "DNK", 1, 2, 3)
}

// Would catch a record that is lost for good because a peer dropped its only copy, and repeats that do not slow down.
func TestRelayRepeatsUnorderedRecords(t *testing.T) {
	t.Parallel()
	b := newRelayBench(t)
	b.pass(2 * time.Second)
	clear(b.sent)
	b.pass(8 * time.Second)
	b.expect("CZE", "AUT", 1, 1)
	b.expect("CZE", "DNK", 1, 1)
	b.expect("BEL", "AUT", 1, 2, 3, 1, 2, 3)

	b.pass(2 * time.Minute)
	clear(b.sent)
	b.pass(maxRepeat)
	b.expect("CZE", "AUT", 1)

	b.leader = "CZE"
	b.pass(firstRepeat)
	b.expect("CZE", "AUT", 1, 2, 3)
}

// Would catch repeats and other nations' records that queue up on a busy link in front of a fresh seal.
func TestRelayLeavesBusyLinkToFreshRecords(t *testing.T) {
	t.Parallel()
	b := newRelayBench(t)
	clear(b.sent)
	b.queue.Empty, b.queue.Epoch = false, 1
	b.pass(time.Minute)
	b.add("AUT", 4)
	b.expect("BEL", "AUT", 4)
	b.expect("BEL", "DNK")
}
