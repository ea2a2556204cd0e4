package api

import (
	"context"
	"net/http"
	"sync"
	"time"

	"truceline/internal/httplimit"
)

const (
	// maxPerAddress bounds the requests of one address that hold a queue's permits or compete for them.
	maxPerAddress = 8
	// maxWait is how long a request waits for its turn before it gets errBusy.
	maxWait = 2 * time.Second
)

var errBusy = &statusError{
	http.StatusTooManyRequests, "this node is busy; ask again in two seconds, or ask another nation's node", 2,
}

// A semaphore has one element for each permit in use.
type semaphore chan struct{}

// fairQueue hands out a fixed number of permits, in the order of the requests.
type fairQueue struct {
	permits semaphore

	mu     sync.Mutex
	shares map[string]*addressShare // the addresses that have a request in progress
}

type addressShare struct {
	permits  semaphore
	requests int
}

func newFairQueue(permits int) *fairQueue {
	return &fairQueue{permits: make(semaphore, permits), shares: map[string]*addressShare{}}
}

// admit takes a permit for a request. It returns errBusy after maxWait.
func (q *fairQueue) admit(r *http.Request) (release func(), err error) {
	ctx, cancel := context.WithTimeout(r.Context(), maxWait)
	defer cancel()
	if release, err = q.wait(ctx, httplimit.AddressOf(r.RemoteAddr)); err != nil {
		return nil, errBusy
	}
	return release, nil
}

// wait takes a permit for an address, unless ctx ends first.
func (q *fairQueue) wait(ctx context.Context, address string) (release func(), err error) {
	share, leave := q.shareOf(address)
	var held []semaphore
	release = func() {
		for _, s := range held {
			<-s
		}
		leave()
	}
	for _, s := range []semaphore{share, q.permits} {
		select {
		case s <- struct{}{}:
			held = append(held, s)
		case <-ctx.Done():
			release()
			return nil, ctx.Err()
		}
	}
	return release, nil
}

// shareOf returns the semaphore of one client address. The caller must call `leave` when its request ends.
func (q *fairQueue) shareOf(address string) (permits semaphore, leave func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	share := q.shares[address]
	if share == nil {
		share = &addressShare{permits: make(semaphore, maxPerAddress)}
		q.shares[address] = share
	}
	share.requests++
	return share.permits, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		share.requests--
		if share.requests == 0 {
			delete(q.shares, address)
		}
	}
}
