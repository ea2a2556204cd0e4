package api

import (
	"net/http"
	"sync"

	"golang.org/x/time/rate"
)

// These limits apply to each address. All clients behind an untrusted reverse proxy share one address.
const (
	defaultPerSecond = 50
	burstSeconds     = 4 // a client may send this many seconds' worth of requests at once
	maxAddresses     = 8192
)

var errRateLimit = &statusError{http.StatusTooManyRequests, "too many requests from your address; wait two seconds", 2}

// limiter keeps a token bucket for each client address, in two maps of bounded size. When the map `young` is full, it
// replaces the map `old`, and a new `young` begins. Each request moves its address's bucket to `young`, so a client
// cannot get a fresh bucket by flooding the limiter with other addresses.
type limiter struct {
	perSecond  int
	mu         sync.Mutex
	young, old map[string]*rate.Limiter
}

func newLimiter(perSecond int) *limiter {
	return &limiter{perSecond: perSecond, young: map[string]*rate.Limiter{}}
}

func (l *limiter) allow(address string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if bucket := l.young[address]; bucket != nil {
		return bucket.Allow()
	}
	bucket := l.old[address]
	if bucket == nil {
		bucket = rate.NewLimiter(rate.Limit(l.perSecond), burstSeconds*l.perSecond)
	}
	if len(l.young) >= maxAddresses {
		l.old, l.young = l.young, make(map[string]*rate.Limiter, maxAddresses)
	}
	l.young[address] = bucket
	return bucket.Allow()
}
