package sim

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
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

// acknowledge notes that node n has acknowledged a record, so that the record must become FINAL. It does nothing and
// returns false if n has lost power or has been replaced.
func (w *World) acknowledge(s *seat, n *node.Node, id treaty.Hash) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.powerLost || s.node != n {
		return false // the acknowledgement never left the machine
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acked = append(w.acked, id)
	w.ackedAt[id] = time.Now()
	return true
}

// Submit submits a remark (a free-text record) at nation i, and returns its id. World.End later checks that the remark
// has become FINAL. If the node is down, Submit returns the zero hash.
func (w *World) Submit(i int, text string) treaty.Hash {
	w.t.Helper()
	s := w.seats[i]
	n := s.up()
	if n == nil {
		return treaty.Hash{}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	r, err := n.Member().Submit(ctx, &treaty.Remark{Text: text})
	if err != nil {
		if s.up() == n {
			w.t.Errorf("submit at %s: %v", s.nation, err)
		}
		return treaty.Hash{}
	}
	if !w.acknowledge(s, n, r.ID) {
		return treaty.Hash{}
	}
	return r.ID
}

// SubmitFinal submits a remark (a free-text record) at nation i, waits until the remark is FINAL there, and returns the
// time taken. It fails the test if that takes longer than `limit`.
func (w *World) SubmitFinal(i int, text string, limit time.Duration) time.Duration {
	w.t.Helper()
	s := w.seats[i]
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	began := time.Now()
	n := s.up()
	r, err := n.Member().SubmitFinal(ctx, &treaty.Remark{Text: text})
	if err != nil {
		w.dump()
		w.t.Fatalf("%s: %v", s.nation, err)
	}
	w.acknowledge(s, n, r.ID)
	return time.Since(began)
}

// Chatter submits a remark (a free-text record) at a random running honest nation, at intervals of about d, until the
// returned function is called.
func (w *World) Chatter(d time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	rng := w.fork()
	var done sync.WaitGroup
	done.Go(func() {
		for k := 0; sleep.For(ctx, time.Duration(rng.Int64N(int64(2*d)))); k++ {
			i := rng.IntN(len(w.seats))
			s := w.seats[i]
			n := s.up()
			if n == nil || s.tamper != nil {
				continue
			}
			ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
			if r, err := n.Member().Submit(ctx, &treaty.Remark{Text: "chatter"}); err == nil {
				w.acknowledge(s, n, r.ID)
			}
			cancel()
		}
	})
	return func() { cancel(); done.Wait() }
}

// Junk posts an invalid detection to every running node at intervals of d, until the returned function is called. Each
// such detection is synced to the raw log and becomes a dead letter, which must not disturb the node.
func (w *World) Junk(d time.Duration) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	for _, s := range w.seats {
		done.Go(func() {
			for sleep.For(ctx, d) {
				w.post(s, []byte("{\"junk\":true}\n"))
			}
		})
	}
	return func() { cancel(); done.Wait() }
}

// Play starts the scenario one second from now. Each nation's sensors post to its node's operator listener, and retry
// every second until the node has stored their reports. The nations whose indexes are in `mute` have no sensors.
func (w *World) Play(mute ...int) *scenario.Run {
	w.t.Helper()
	return w.playAs(nil, nil, mute...)
}

// playAs is like Play, with a modified scenario. `truth` modifies the real events. `lie` modifies the scenario that the
// sensors of all hostile nations report, consistently and on time. Either function may be nil. If `lie` is nil, the
// hostile nations report the real events.
func (w *World) playAs(truth, lie func(*scenario.Scenario), mute ...int) *scenario.Run {
	w.t.Helper()
	start := time.Now().Add(time.Second)
	play := func(change func(*scenario.Scenario)) *scenario.Run {
		s := *w.Scenario
		s.Start = start
		if change != nil {
			change(&s)
		}
		night, err := s.Play(w.Net.Nations())
		if err != nil {
			w.t.Fatal(err)
		}
		return night
	}
	night, told := play(truth), play(lie)
	for _, seat := range w.seats {
		items := night.Feed[seat.nation]
		if lie != nil && seat.tamper != nil {
			items = told.Feed[seat.nation]
		}
		for _, m := range mute {
			if m == seat.i {
				items = nil
			}
		}
		if w.filterReports != nil {
			items = w.filterReports(seat.i, items)
		}
		w.playing.Go(func() { w.sensors(seat, items) })
	}
	return night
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
