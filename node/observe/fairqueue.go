package observe

import (
	"context"
	"net/http"
	"runtime"
	"sync"

	"truceline/node/internal/httplimit"
)

// These bound the number of large responses in memory. A slow client keeps its response in memory for up to
// writeTimeout.
const (
	maxResponses           = 128
	maxResponsesPerAddress = 8
)

var errQueueFull = &statusError{
	http.StatusTooManyRequests, "too many clients are waiting for large responses; ask again in two seconds", 2,
}

// A semaphore has one element for each permit in use.
type semaphore chan struct{}

// fairQueue limits how many expensive requests run at once, so that they never take all of the node's processors or
// memory.
type fairQueue struct {
	workers   semaphore // held while a response is built; limited to half of the processors
	responses semaphore // held until a response has been sent

	mu     sync.Mutex
	shares map[string]*addressShare // the addresses that have a request in progress
}

// addressShare limits the concurrent responses to one client address.
type addressShare struct {
	responses semaphore
	requests  int
}

func newFairQueue() *fairQueue {
	return &fairQueue{
		workers: make(semaphore, max(1, runtime.GOMAXPROCS(0)/2)), responses: make(semaphore, maxResponses),
		shares: map[string]*addressShare{},
	}
}

// acquire takes a permit from each semaphore in order. It returns an idempotent function that releases them, or nil if
// ctx ends first.
func acquire(ctx context.Context, semaphores ...semaphore) (release func()) {
	var held []semaphore
	release = sync.OnceFunc(func() {
		for _, s := range held {
			<-s
		}
	})
	for _, s := range semaphores {
		select {
		case s <- struct{}{}:
			held = append(held, s)
		case <-ctx.Done():
			release()
			return nil
		}
	}
	return release
}

// shareOf returns the semaphore that limits the responses to one client address. The caller must call `done` when its
// request ends.
func (q *fairQueue) shareOf(address string) (responses semaphore, done func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	share := q.shares[address]
	if share == nil {
		share = &addressShare{responses: make(semaphore, maxResponsesPerAddress)}
		q.shares[address] = share
	}
	share.requests++
	return share.responses, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		share.requests--
		if share.requests == 0 {
			delete(q.shares, address)
		}
	}
}

// wrap makes a handler wait for its turn. net/http cancels a request's context after ReadTimeout, which ends the wait.
func (q *fairQueue) wrap(h handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		share, done := q.shareOf(httplimit.AddressOf(r.RemoteAddr))
		defer done()
		releaseResponse := acquire(r.Context(), share, q.responses)
		if releaseResponse == nil {
			return errQueueFull
		}
		defer releaseResponse()
		releaseWorker := acquire(r.Context(), q.workers)
		if releaseWorker == nil {
			return errQueueFull
		}
		defer releaseWorker()
		return h(&releasingWriter{w, releaseWorker}, r)
	}
}

// releasingWriter releases a request's worker permit at the first write. Handlers build the whole response before they
// write, so the expensive work is done by then.
type releasingWriter struct {
	http.ResponseWriter
	release func()
}

func (w *releasingWriter) WriteHeader(code int) {
	w.release()
	w.ResponseWriter.WriteHeader(code)
}

func (w *releasingWriter) Write(b []byte) (int, error) {
	w.release()
	return w.ResponseWriter.Write(b)
}
