package mqtt

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/paho"

	"truceline/internal/fullset"
	"truceline/sensorio"
)

// account reads and acknowledges until n messages have arrived or are reported as lost.
func account(t *testing.T, s *Source, n int) (arrived, lost int) {
	t.Helper()
	for arrived+lost < n {
		r, ack := read(t, s)
		if l, err := sensorio.ParseLoss(r.Bytes); r.MediaType == sensorio.MediaLoss && err == nil {
			lost += int(l.Count)
		} else {
			arrived++
		}
		if ack != nil {
			if err := ack(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	return arrived, lost
}

func publishUnqueued(t *testing.T, c *paho.Client, payload []byte) {
	t.Helper()
	if _, err := c.Publish(t.Context(), &paho.Publish{Topic: topic, Payload: payload}); err != nil {
		t.Fatal(err)
	}
}

// Would catch a long message that the broker or the source discards uncounted, and one that is never acknowledged, and
// so blocks all later ones.
func TestLongMessagesAreLosses(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	b := startBroker(t, "")
	s := source(t, b, func(c *Config) { c.MaxMessage, c.MaxInflight = 1000, 2 })
	connect(t, s)
	pub := publisher(t, b.addr, "sensor", nil)
	publishUnqueued(t, pub, make([]byte, 70_000))
	for _, size := range []int{1001, 3 << 20, 1000} {
		publish(t, pub, &paho.Publish{Topic: topic, Payload: make([]byte, size)})
	}
	if arrived, lost := account(t, s, 4); arrived != 1 || lost != 3 {
		t.Errorf("%d messages arrive and %d are lost, want 1 and 3", arrived, lost)
	}
}

// A burst of QoS 0 exceeds the queue, and then the connection ends. Would catch dropped or queued messages that vanish
// uncounted.
func TestBurstIsAccountedFor(t *testing.T) {
	t.Parallel()
	b := startBroker(t, "")
	s := source(t, b, nil)
	connect(t, s)
	const size, n = 200 << 10, 100
	pub := publisher(t, b.addr, "sensor", nil)
	for i := range n {
		publishUnqueued(t, pub, make([]byte, size))
		for in := s.conn.in; len(in.waiting)+int(in.dropped.Load()) <= i; {
			time.Sleep(time.Millisecond)
		}
	}
	b.kill()
	<-s.conn.guard.closed
	if arrived, lost := account(t, s, n); arrived != maxWaitingBytes/size+1 || lost != n-arrived {
		t.Errorf("%d messages arrive and %d are lost", arrived, lost)
	}
}

// Would catch a source that trusts the broker to queue messages of QoS 0, even after a restart.
func TestQoS0DoesNotResume(t *testing.T) {
	t.Parallel()
	b, memory := startBroker(t, ""), filepath.Join(t.TempDir(), "memory")
	pub := publisher(t, b.addr, "sensor", nil)
	for start, want := range []bool{false, true, false} {
		s := source(t, b, func(c *Config) { c.Memory = memory })
		if connect(t, s); s.Resumed() != want {
			t.Errorf("start %d: resumed: %v", start, s.Resumed())
		}
		if want {
			publishUnqueued(t, pub, line(t, 1))
			account(t, s, 1)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
