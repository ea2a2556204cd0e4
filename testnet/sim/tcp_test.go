package sim

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	ma "github.com/multiformats/go-multiaddr"
)

// connected returns both ends of a connection between the nations 0 and 1, which are 20 ms apart.
func connected(t *testing.T) (w *wire, client, server *tcpConn) {
	w = newWire(2, 20*time.Millisecond)
	t.Cleanup(func() { w.sim.Close() })
	l := &tcpListener{accepted: make(chan *tcpConn, 1)}
	w.listeners[1] = l
	client, err := w.dial(t.Context(), ma.StringCast(tcpAddress(0)), ma.StringCast(tcpAddress(1)))
	if err != nil {
		t.Fatal(err)
	}
	return w, client, <-l.accepted
}

// Would catch a simulated TCP that is kinder than the real one: one that delivers over a cut link, at once after its
// repair, during a pause, or for a machine without power.
func TestSimulatedTCP(t *testing.T) {
	cut := func(from, to int) func(*wire) {
		return func(w *wire) {
			w.blocked[[2]int{from, to}] = true
			time.AfterFunc(10*time.Second, func() { w.set(func() { clear(w.blocked) }) })
		}
	}
	for name, c := range map[string]struct {
		fault func(*wire)
		takes time.Duration
	}{
		"no fault": {func(*wire) {}, 20 * time.Millisecond},
		// The data is sent again after 0.2, 0.6, 1.4, 3, 6.2 and 12.6 s.
		"a cut":                 {cut(0, 1), 12620 * time.Millisecond},
		"lost acknowledgements": {cut(1, 0), 12620 * time.Millisecond},
		"a pause":               {func(w *wire) { w.pausedUntil[1] = time.Now().Add(time.Minute) }, 60020 * time.Millisecond},
		// Three segments with headers have 160 bytes.
		"a thin link": {func(w *wire) { w.thinLinks[0] = &thinLink{bitsPerSecond: 1280} }, 1020 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			w, client, server := connected(t)
			w.set(func() { c.fault(w) })
			began := time.Now()
			_, _ = client.Write([]byte("ab"))
			_, _ = client.Write([]byte("cd"))
			_ = client.Close()
			if got, err := io.ReadAll(server); string(got) != "abcd" || err != nil || time.Since(began) != c.takes {
				t.Errorf("%s: %q, %v after %s; want %s", name, got, err, time.Since(began), c.takes)
			}
		})
	}
	synctest.Test(t, func(t *testing.T) {
		w, client, server := connected(t)
		_, _ = client.Write([]byte("delivered"))
		time.Sleep(time.Second)
		_, _ = client.Write([]byte("in flight"))
		w.cutPower(0)
		_, _ = client.Write([]byte("without power"))
		_ = client.Close()
		began := time.Now()
		time.AfterFunc(time.Minute, func() { w.set(func() { w.unpowered[0] = false }) })
		if got, _ := io.ReadAll(server); string(got) != "delivered" || time.Since(began) < time.Minute {
			t.Errorf("after a power cut: %q, and the end after %s", got, time.Since(began))
		}
	})
}
