package mqtt

import (
	"math"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/paho"
)

func publishMany(t *testing.T, pub *paho.Client, n int) {
	t.Helper()
	for range n {
		publish(t, pub, &paho.Publish{Topic: topic, Payload: []byte("x")})
	}
}

// Would catch a full queue of Mosquitto that passes for a resumed session, and a smaller backlog that costs a gap.
func TestFullQueueDoesNotResume(t *testing.T) {
	t.Parallel()
	b := startBrokerWith(t, "")
	s, pub := source(t, b, nil), publisher(t, b.addr, "sensor", nil)
	connect(t, s)
	for _, c := range []struct {
		more    int // nothing is acknowledged, so the backlog grows
		resumed bool
	}{{brokerQueue - 1, true}, {50, false}} {
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		publishMany(t, pub, c.more)
		if connect(t, s); s.Resumed() != c.resumed {
			t.Errorf("after %d more messages: resumed: %v", c.more, s.Resumed())
		}
	}
}

// Would catch messages that Mosquitto drops uncounted while the node is connected, but too slow.
func TestStalledNodeCountsDrops(t *testing.T) {
	t.Parallel()
	b := startBrokerWith(t, "")
	s, pub := source(t, b, nil), publisher(t, b.addr, "sensor", nil)
	connect(t, s)
	const held, excess = defaultMaxInflight + brokerQueue, 70
	publishMany(t, pub, held+excess)
	account(t, s, held)
	publishMany(t, pub, 1)
	if arrived, lost := account(t, s, 1+excess); arrived != 1 || lost != excess {
		t.Errorf("%d messages arrive and %d are lost, want 1 and %d", arrived, lost, excess)
	}
}

// Would catch a loss that is invented from another broker's numbering, or from the wrap of identifiers, and a loss that
// is dated after its backlog began.
func TestHolesInIdentifiers(t *testing.T) {
	for _, c := range []struct{ first, run, next, want int }{
		{1, 3000, 3006, 5},
		{1, brokerQueue - 1, 2000, 0},
		{1, 3000, 1, 0},
		{math.MaxUint16 - 2999, 3000, 1, 0},
		{math.MaxUint16 - 2999, 3000, 3, 2},
	} {
		at := func(i int) time.Time { return time.Unix(int64(i), 0) }
		b := newBacklog(at(0))
		for i := range c.run {
			b.note(uint16(c.first+i), at(i))
		}
		if got, since := b.note(uint16(c.next), at(c.run)); got != c.want || got > 0 && !since.Equal(at(1000)) {
			t.Errorf("%+v: %d dropped since %d", c, got, since.Unix())
		}
	}
}

// Would catch settings in the manual with which a crash of Mosquitto loses what it queued for a stopped node.
func TestManualSettingsSurviveACrash(t *testing.T) {
	t.Parallel()
	b := startBroker(t, "")
	s, pub := source(t, b, nil), publisher(t, b.addr, "sensor", nil)
	connect(t, s)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	const n = 25
	publishMany(t, pub, n)
	publisher(t, b.addr, "other", nil) // Mosquitto saves after its PUBACK, but before it accepts another client
	b.kill()
	b.start(t)
	if connect(t, s); !s.Resumed() {
		t.Fatal("the session is lost")
	}
	account(t, s, n)
}
