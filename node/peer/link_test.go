package peer

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Would catch a nation that cannot be reached and has a line in the log for every try, because each fails in other
// words.
func TestTroubleOnce(t *testing.T) {
	var log bytes.Buffer
	l := &link{m: &Mesh{cfg: Config{Log: slog.New(slog.NewTextHandler(&log, nil))}}, nation: "POL"}
	for _, why := range []string{"connection refused", "no answer", "connection refused"} {
		l.failed(why)
	}
	if got := log.String(); strings.Count(got, "\n") != 1 || l.status.LastError != "connection refused" {
		t.Errorf("the log says %q, the status %q", got, l.status.LastError)
	}
}

// A nation whose address is not known is waited for until it dials. Would catch a link that keeps a processor busy
// meanwhile: virtual time then never passes.
func TestWaitsForWhoHasNoAddress(t *testing.T) {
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
