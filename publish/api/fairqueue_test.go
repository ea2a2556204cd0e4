package api_test

import (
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
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
)

// deaf is a client that sends a request and never reads the response.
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

// Would catch a node whose memory fills with unread responses, and one address that blocks the responses to others.
func TestSlowReadersHoldLittle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := apitest.New(t)
		w.Night()
		var held atomic.Int32
		read := make(chan struct{})
		for i := range httplimit.MaxConnsOfAddress {
			path := []string{"/v1/verdicts?limit=500", "/tile/entries/000.p/1"}[i%2]
			r := httptest.NewRequest("GET", path, nil)
			r.RemoteAddr = "192.0.2.7:1"
			go w.Server.Handler().ServeHTTP(deaf{httptest.NewRecorder(), &held, read}, r)
		}
		synctest.Wait()
		if n := held.Load(); n == 0 || n > 8 {
			t.Errorf("one address makes the node hold %d answers", n)
		}
		if rec := w.Request("GET", "/v1/verdicts", func(r *http.Request) { r.RemoteAddr = "192.0.2.8:1" }); rec.Code != 200 {
			t.Errorf("another address: %d", rec.Code)
		}
		close(read)
		synctest.Wait()
		if n := held.Load(); n != httplimit.MaxConnsOfAddress {
			t.Errorf("%d answers in the end", n)
		}
	})
}

// Would catch observers that occupy all processors. A page of 500 verdicts takes 40 ms of processor time.
func TestObserversLeaveProcessors(t *testing.T) {
	w := apitest.New(t)
	for range 40 {
		w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	}
	w.Finish()
	var asking sync.WaitGroup
	for i := range 40 {
		asking.Go(func() {
			for range 2 {
				path, address := "/v1/verdicts?limit=500", fmt.Sprintf("192.0.2.%d:1", i)
				if rec := w.Request("GET", path, func(r *http.Request) { r.RemoteAddr = address }); rec.Code != 200 {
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
			most = max(most, strings.Count(string(stacks[:runtime.Stack(stacks, true)]), "view.(*Reader).Verdicts("))
			continue
		case <-done:
		}
		break
	}
	if room := max(1, runtime.GOMAXPROCS(0)/2); most > room {
		t.Errorf("%d answers are made at once on %d processors", most, runtime.GOMAXPROCS(0))
	}
}
