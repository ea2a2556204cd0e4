package api

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/httplimit"
)

// Would catch a rate limit that does not hold, that another address suffers from, that a flood of addresses resets,
// or whose memory grows without bound.
func TestRateLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l := newLimiter(defaultPerSecond)
		for range burstSeconds * defaultPerSecond {
			if !l.allow("a") {
				t.Fatal("refused within the burst")
			}
		}
		for i := range 3 * maxAddresses {
			l.allow(fmt.Sprint("other ", i))
			if i%1000 == 0 && l.allow("a") {
				t.Fatalf("allowed after %d other addresses", i)
			}
		}
		if n := len(l.young) + len(l.old); n > 2*maxAddresses {
			t.Fatalf("%d addresses kept", n)
		}
		time.Sleep(time.Second) // of the bubble's clock
		if !l.allow("a") {
			t.Fatal("still refused after a second")
		}
	})
	if httplimit.AddressOf("[2001:db8:1:2:3::4]:5") != httplimit.AddressOf("[2001:db8:1:2:9::9]:7") ||
		httplimit.AddressOf("[::ffff:10.0.0.1]:1") != httplimit.AddressOf("10.0.0.1:2") {
		t.Error("one person counts as many addresses")
	}
}

// A queued request times out although its client is still connected. Would catch an empty response with status 200,
// which would make an honest node look like a liar.
func TestQueueTimeout(t *testing.T) {
	t.Parallel()
	cache := newAnswerCache(errorWriter{})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	rec := httptest.NewRecorder()
	cache.serve(newFairQueue(0), unchanging, nil).ServeHTTP(rec, httptest.NewRequestWithContext(ctx, "GET", "/", nil))
	if rec.Code != http.StatusTooManyRequests || rec.Header().Get("Retry-After") == "" || rec.Body.Len() == 0 {
		t.Errorf("%d %q", rec.Code, rec.Body)
	}
}
