package peer

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// Would catch a log line for every failed dial of an unreachable peer, when the error texts differ.
func TestOutageIsLoggedOnce(t *testing.T) {
	var log bytes.Buffer
	l := &link{m: &Mesh{cfg: Config{Log: slog.New(slog.NewTextHandler(&log, nil))}}, nation: "POL"}
	for _, why := range []string{"connection refused", "no answer", "connection refused"} {
		l.failed(why)
	}
	if got := log.String(); strings.Count(got, "\n") != 1 || l.status.LastError != "connection refused" {
		t.Errorf("the log says %q, the status %q", got, l.status.LastError)
	}
}

// A link without an address must wait for the peer to dial. Would catch a busy loop, which stops virtual time.
func TestLinkWithoutAddressWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWire(t, 4)
		defer w.sim.Close()
		late := w.fix.Net.Nations()[1]
		first := w.member(0, func(m *member) { m.mesh.links[late].addrs = nil })
		defer first.close()
		time.Sleep(time.Minute)
		defer w.member(1, nil).close()
		time.Sleep(5 * time.Second)
		if s := first.status(late); !s.Connected || s.Dials != 0 {
			t.Errorf("connected: %v, after %d dials", s.Connected, s.Dials)
		}
	})
}

// Catches a sender that is not told that messages may be lost, when a peer restarts or resets a stream.
func TestEpochRisesWhenMessagesMayBeLost(t *testing.T) {
	bubble(t, 4, nil, func(w *wire, ms []*member) {
		to, epoch := ms[1].nation, uint64(0)
		expect := func(event string, rises bool) {
			t.Helper()
			ms[0].mesh.Send(to, Records, []byte(event))
			time.Sleep(time.Minute)
			q := ms[0].mesh.Queue(to, Records)
			if !q.Connected || !q.Empty || (q.Epoch > epoch) != rises {
				t.Errorf("after %s: %+v, and epoch %d before", event, q, epoch)
			}
			epoch = q.Epoch
		}
		expect("nothing", false)
		ms[1].mesh.links[ms[0].nation].in[Records].drop()
		time.Sleep(time.Second)
		expect("a reset stream", true)
		ms[1].close()
		ms[1] = w.member(1, nil)
		expect("a restart", true)
		expect("nothing again", false)
	})
}

// Catches a bar that breaks the peer's streams or its connection. The peer would send its backlog again each time, and
// so fill a slow link that the other nations need.
func TestBarredPeerDoesNotResend(t *testing.T) {
	bubble(t, 4, nil, func(_ *wire, ms []*member) {
		from, to := ms[0], ms[1]
		for range maxViolations {
			to.mesh.Violation(from.nation, "a bad record")
		}
		before := from.mesh.Queue(to.nation, Records).Epoch
		for range barFor/time.Second - 5 {
			from.mesh.Send(to.nation, Records, []byte("while barred"))
			time.Sleep(time.Second)
		}
		if q := from.mesh.Queue(to.nation, Records); q.Epoch != before {
			t.Errorf("the barred peer must resend %d times", q.Epoch-before)
		}
		if _, err := from.mesh.Call(context.Background(), to.nation, MethodPing, nil); err != nil {
			t.Errorf("a ping of the barred peer: %v", err)
		}
		if _, err := from.mesh.Call(context.Background(), to.nation, MethodBatch, nil); !errors.Is(err, network.ErrReset) {
			t.Errorf("another call of the barred peer: got %v, want a reset stream", err)
		}

		time.Sleep(10 * time.Second)
		from.mesh.Send(to.nation, Records, []byte("later"))
		time.Sleep(time.Second)
		if q := from.mesh.Queue(to.nation, Records); q.Epoch == before {
			t.Error("the peer is not told that its messages were lost")
		}
		if got := to.list(); len(got) != 1 || got[0].msg != "later" {
			t.Errorf("heard %v, want only the message after the bar", got)
		}
	})
}

// A nation still receives packets, so QUIC's idle timeout does not begin until its peers have given up. Would catch a
// dead connection that counts as connected for a minute, and so delays the alarm.
func TestOneWayCutDisconnects(t *testing.T) {
	bubble(t, 7, nil, func(w *wire, ms []*member) {
		w.mute(0)
		time.Sleep(55 * time.Second)
		if peers := ms[0].mesh.Connected(); len(peers) > 0 {
			t.Errorf("%v still count as connected", peers)
		}
	})
}

// Would catch a connection that is closed for a few lost pings, although it would have recovered.
func TestBriefOutageKeepsConnections(t *testing.T) {
	bubble(t, 7, nil, func(w *wire, ms []*member) {
		began := time.Now()
		for range 10 {
			w.setCut(0, true)
			time.Sleep(8 * time.Second)
			w.setCut(0, false)
			time.Sleep(time.Minute)
		}
		for _, s := range ms[0].mesh.Status() {
			if !s.Connected || s.Since.After(began) {
				t.Errorf("the connection to %s was lost: %s", s.Nation, s.LastError)
			}
		}
	})
}

// A probe starts the pings at once, so three of them are lost within 20 s. Would catch a connection that is closed
// for those pings, although its last answer is recent.
func TestLostPingsKeepRecentlyAnsweredConnection(t *testing.T) {
	bubble(t, 4, nil, func(w *wire, ms []*member) {
		probeAll := func() {
			for _, m := range ms {
				for _, l := range m.mesh.links {
					l.requestProbe()
				}
			}
		}
		time.Sleep(5 * time.Second) // a probe skips a connection that has not answered a ping yet
		began := time.Now()
		probeAll()
		time.Sleep(time.Second)

		w.setCut(0, true)
		probeAll()
		time.Sleep(20 * time.Second)
		w.setCut(0, false)
		time.Sleep(time.Minute)
		for _, s := range ms[0].mesh.Status() {
			if !s.Connected || s.Since.After(began) {
				t.Errorf("the connection to %s was lost: %s", s.Nation, s.LastError)
			}
		}
	})
}
