package api

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"truceline/treaty"
)

// slowSite has costly pages that take until `finish` is closed, and the quick page /quick.
type slowSite struct {
	http.ServeMux
	cache          *answerCache
	revision       atomic.Uint32
	begun, running atomic.Int32
	finish         chan struct{}
}

func newSlowSite() *slowSite {
	errs := errorWriter{log: slog.New(slog.DiscardHandler)}
	s := &slowSite{cache: newAnswerCache(errs), finish: make(chan struct{})}
	revision := func() treaty.Hash { return treaty.Hash{byte(s.revision.Load())} }
	s.Handle("/quick", s.cache.serve(s.cache.quick, revision, errs.handle(document(textType, make([]byte, 1<<20)))))
	s.Handle("/", s.cache.serve(s.cache.costly, revision, errs.handle(func(w http.ResponseWriter, r *http.Request) error {
		body := fmt.Append(nil, s.revision.Load())
		s.begun.Add(1)
		s.running.Add(1)
		defer s.running.Add(-1)
		select {
		case <-s.finish:
		case <-r.Context().Done():
		}
		return writeBody(w, textType, body, r.Context().Err())
	})))
	return s
}

// ask sends a request, and returns when it is answered or waits. The recorder's code is 0 until then.
func (s *slowSite) ask(ctx context.Context, path string) *httptest.ResponseRecorder {
	rec := httptest.NewRecorder()
	rec.Code = 0
	go s.ServeHTTP(rec, httptest.NewRequestWithContext(ctx, "GET", path, nil))
	synctest.Wait()
	return rec
}

// Would catch a computation for each of many equal requests, work for a reader who has left, a reader who fails because
// another has left, and a request after a correction that gets the result of a computation from before it.
func TestEqualRequestsShareOneComputation(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSlowSite()
		ctx, leave := context.WithCancel(t.Context())
		s.ask(ctx, "/other")
		leave()
		if synctest.Wait(); s.running.Load() != 0 {
			t.Error("the work goes on without its reader")
		}
		ctx, leave = context.WithCancel(t.Context())
		s.ask(ctx, "/chart")
		var readers []*httptest.ResponseRecorder
		for range 50 {
			readers = append(readers, s.ask(t.Context(), "/chart"))
		}
		leave()
		synctest.Wait()
		s.revision.Add(1)
		late := s.ask(t.Context(), "/chart")
		close(s.finish)
		synctest.Wait()
		for _, rec := range readers {
			if rec.Code != http.StatusOK {
				t.Fatalf("a reader who stayed gets %d", rec.Code)
			}
		}
		again := s.ask(t.Context(), "/chart")
		if n := s.begun.Load(); n != 4 || late.Body.String() != "1" || again.Body.String() != "1" {
			t.Errorf("%d computations, want 4; after the correction: %q and %q", n, late.Body, again.Body)
		}
	})
}

// Would catch a request that hangs under overload, and a quick page that waits for the costly ones.
func TestOverloadGetsAPrompt429(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, workers := newSlowSite(), max(1, runtime.GOMAXPROCS(0)/2)
		var readers []*httptest.ResponseRecorder
		for i := range workers + 50 {
			readers = append(readers, s.ask(t.Context(), fmt.Sprint("/chart?month=", i)))
		}
		if rec := s.ask(t.Context(), "/quick"); rec.Code != http.StatusOK || int(s.running.Load()) > workers {
			t.Errorf("the quick page gets %d, while %d costly ones are computed", rec.Code, s.running.Load())
		}
		refused := func(readers []*httptest.ResponseRecorder) {
			synctest.Wait()
			for _, rec := range readers {
				h := rec.Header()
				if rec.Code != http.StatusTooManyRequests || h.Get("Retry-After") == "" || h.Get("Cache-Control") != revalidated {
					t.Fatalf("%d, %v", rec.Code, h)
				}
			}
		}
		time.Sleep(maxWait)
		refused(readers[workers:])
		time.Sleep(maxWork - maxWait)
		refused(readers)
	})
}

// Would catch a cache that grows with the addresses that clients invent.
func TestAnswerCacheIsBounded(t *testing.T) {
	t.Parallel()
	s := newSlowSite()
	for i := range maxCachedBytes>>20 + 8 {
		s.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("HEAD", "/quick?"+strings.Repeat("x", i), nil))
	}
	held := 0
	for a := range s.cache.finished.Values() {
		held += len(a.body)
	}
	if held == 0 || held > maxCachedBytes {
		t.Errorf("the cache holds %d bytes", held)
	}
}

// Would catch an answer that is served for too long, and a quiet node that keeps answers which it can never serve.
func TestOldAnswersAreReleased(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSlowSite()
		close(s.finish)
		for round := range int32(3) {
			s.ask(t.Context(), "/chart")
			time.Sleep(maxAnswerAge - time.Second)
			if s.ask(t.Context(), "/chart"); s.begun.Load() != round+1 {
				t.Fatalf("round %d: %d computations", round, s.begun.Load())
			}
			time.Sleep(time.Second)
			synctest.Wait()
			for a := range s.cache.finished.Values() {
				t.Fatalf("round %d: the cache still holds %q", round, a.body)
			}
		}
	})
}
