package sim

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"time"

	"truceline/internal/sleep"
	"truceline/node"
	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// up returns the nation's node, or nil if the node is down or has lost power. Any goroutine may call it.
func (s *seat) up() *node.Node {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.powerLost || s.node == nil {
		return nil
	}
	return s.node
}

// now returns the time on the nations' sensor clock.
func (w *World) now() treaty.Time {
	if w.opts.Clock != nil {
		return w.opts.Clock.Now()
	}
	return treaty.TimeOf(time.Now())
}

// until returns the virtual time that remains until the sensor clock shows t.
func (w *World) until(t treaty.Time) time.Duration {
	if w.opts.Clock != nil {
		return w.opts.Clock.Until(t)
	}
	return t.Sub(treaty.TimeOf(time.Now()))
}

// sensors posts one nation's reports to its node, each at its time.
func (w *World) sensors(s *seat, items []scenario.Timed) {
	w.report(s.nation, items, func(lines []byte) bool { return w.post(s, lines) })
}

// report passes a nation's sensor reports to `post`, each at its time. It retries every second until `post` returns
// true.
func (w *World) report(nation treaty.Nation, items []scenario.Timed, post func(lines []byte) bool) {
	w.reportUntil(context.Background(), nation, items, post)
}

// reportUntil is like report, and returns early if ctx ends.
func (w *World) reportUntil(ctx context.Context, nation treaty.Nation, items []scenario.Timed, post func([]byte) bool) {
	for len(items) > 0 && sleep.For(ctx, w.until(items[0].At)) {
		now := w.now()
		n := 0
		var body bytes.Buffer
		for n < len(items) && n < 200 && items[n].At <= now {
			line, err := ndjson.Encode(&items[n].Detection)
			if err != nil {
				w.t.Errorf("sensors of %s: %v", nation, err)
				return
			}
			body.Write(append(line, '\n'))
			n++
		}
		items = items[n:]
		for tries := 0; !post(body.Bytes()); tries++ {
			if tries == 600 {
				w.t.Errorf("sensors of %s: the node has refused their reports for ten minutes", nation)
				return
			}
			if !sleep.For(ctx, time.Second) {
				return
			}
		}
	}
}

// post sends detections in NDJSON to a nation's node, and reports whether the node has stored them durably.
func (w *World) post(s *seat, lines []byte) bool {
	n := s.up()
	if n == nil {
		return false
	}
	code, answer := w.operate(s, n, "/v1/detections", sensorio.MediaNDJSON, lines)
	if code != http.StatusOK {
		w.note("sensors of %s: %d %s", s.nation, code, bytes.TrimSpace(answer))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return code == http.StatusOK && !s.powerLost && s.node == n
}

// operate sends a POST request to the operator's listener of a nation's node, as if from localhost.
func (w *World) operate(s *seat, n *node.Node, path, media string, body []byte) (code int, answer []byte) {
	h := n.Operator()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	req := httptest.NewRequestWithContext(ctx, http.MethodPost, "http://localhost"+path, bytes.NewReader(body))
	req.Host, req.RemoteAddr = "localhost", "127.0.0.1:1"
	req.Header.Set("Content-Type", media)
	rec := httptest.NewRecorder()
	h.ServeHTTP(rec, req)
	return rec.Code, rec.Body.Bytes()
}
