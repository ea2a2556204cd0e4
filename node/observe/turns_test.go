package observe

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/httplimit"
	"truceline/treaty"
)

// deaf is a client that asks and does not read.
type deaf struct {
	*httptest.ResponseRecorder
	held *atomic.Int32
	read chan struct{}
}

func (d deaf) Write(b []byte) (int, error) {
	d.held.Add(1)
	<-d.read
	return len(b), nil
}

// It would catch a node whose memory fills with answers that nobody reads, and one address that keeps others from
// theirs.
func TestSlowReadersHoldLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.night()
		var held atomic.Int32
		read := make(chan struct{})
		for i := range httplimit.MaxConnsOfAddress {
			path := []string{"/v1/verdicts?limit=500", "/tile/entries/000.p/1"}[i%2]
			r := httptest.NewRequest("GET", path, nil)
			r.RemoteAddr = "192.0.2.7:1"
			go w.srv.Handler().ServeHTTP(deaf{httptest.NewRecorder(), &held, read}, r)
		}
		synctest.Wait()
		if n := held.Load(); n == 0 || n > 8 {
			t.Errorf("one address makes the node hold %d answers", n)
		}
		if rec := w.ask("GET", "/v1/verdicts", func(r *http.Request) { r.RemoteAddr = "192.0.2.8:1" }); rec.Code != 200 {
			t.Errorf("another address: %d", rec.Code)
		}
		close(read)
		synctest.Wait()
		if n := held.Load(); n != httplimit.MaxConnsOfAddress {
			t.Errorf("%d answers in the end", n)
		}
	})
}

// It would catch an honest node that answers 200 and nothing, and so looks like a liar: a request that waits for its
// turn ends when the server's time to read it does, though its client is still there.
func TestTurnThatNeverCame(t *testing.T) {
	w := newWorld(t)
	w.night()
	for range cap(w.srv.turns.work) {
		w.srv.turns.work <- struct{}{}
	}
	rec := w.ask("GET", "/v1/verdicts", func(r *http.Request) {
		ctx, cancel := context.WithCancel(r.Context())
		cancel()
		*r = *r.WithContext(ctx)
	})
	if rec.Code != http.StatusTooManyRequests || rec.Header().Get("Retry-After") == "" || rec.Body.Len() == 0 {
		t.Errorf("%d %q", rec.Code, rec.Body)
	}
}

// It would catch observers who take the processors from the node's own work: a page of 500 verdicts is 40 ms of one.
func TestObserversLeaveProcessors(t *testing.T) {
	w := newWorld(t)
	for range 40 {
		w.judge(treaty.Breach, "B", place(47.97, 38.05), treaty.Hash{})
	}
	w.finish()
	var asking sync.WaitGroup
	for i := range 40 {
		asking.Go(func() {
			for range 2 {
				path, address := "/v1/verdicts?limit=500", fmt.Sprintf("192.0.2.%d:1", i)
				if rec := w.ask("GET", path, func(r *http.Request) { r.RemoteAddr = address }); rec.Code != 200 {
					t.Errorf("%d", rec.Code)
				}
			}
		})
	}
	done := make(chan struct{})
	go func() { asking.Wait(); close(done) }()
	most, stacks := 0, make([]byte, 4<<20)
	for tick := time.NewTicker(time.Millisecond); ; {
		select {
		case <-tick.C:
			most = max(most, strings.Count(string(stacks[:runtime.Stack(stacks, true)]), "observe.(*Server).views("))
			continue
		case <-done:
		}
		break
	}
	if room := max(1, runtime.GOMAXPROCS(0)/2); most > room {
		t.Errorf("%d answers are made at once on %d processors", most, runtime.GOMAXPROCS(0))
	}
}
