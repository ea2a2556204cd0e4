package httplimit

import (
	"context"
	"io"
	"net/http"
	"sync"
	"time"
)

// Limits on requests with large bodies. If each body has 4 MiB, the requests that are served at once take at most 32
// MiB.
const (
	smallBody             = 64 << 10 // requests up to this size, such as a sensor's usual ones, never wait
	largeBodies           = 8
	largeBodiesOfAddress  = 4
	turnWithin            = 10 * time.Second
	bodyStallsFor         = 5 * time.Second
	answerAfterBodyWithin = time.Minute
)

// Bodies limits the number of concurrent large requests, so that they cannot exhaust memory.
type Bodies struct {
	all chan struct{}

	mu sync.Mutex
	by map[string]*share
}

// share is the semaphore of one client address. It limits how many of the server's slots for large requests that
// address can take.
type share struct {
	room  chan struct{}
	users int
}

// NewBodies returns a limiter for one server.
func NewBodies() *Bodies {
	return &Bodies{all: make(chan struct{}, largeBodies), by: map[string]*share{}}
}

// Handler returns a handler that makes a large request wait for a free slot before it calls h. If the wait times out,
// it calls `busy` instead. A client that stalls while sending a large body is disconnected.
func (b *Bodies) Handler(h, busy http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isSmall(r) {
			h.ServeHTTP(w, r)
			return
		}
		leave := b.turn(r.Context(), AddressOf(r.RemoteAddr))
		if leave == nil {
			busy.ServeHTTP(w, r)
			return
		}
		defer leave()
		r.Body = &deadlineBody{r.Body, http.NewResponseController(w)}
		h.ServeHTTP(w, r)
	})
}

func isSmall(r *http.Request) bool { return r.ContentLength >= 0 && r.ContentLength <= smallBody }

// turn waits for a slot for a large request from the given client address. It returns the function that releases the
// slot, or nil after a timeout.
func (b *Bodies) turn(ctx context.Context, address string) (leave func()) {
	ctx, cancel := context.WithTimeout(ctx, turnWithin)
	defer cancel()
	b.mu.Lock()
	s := b.by[address]
	if s == nil {
		s = &share{room: make(chan struct{}, largeBodiesOfAddress)}
		b.by[address] = s
	}
	s.users++
	b.mu.Unlock()
	var held []chan struct{}
	leave = func() {
		for _, room := range held {
			<-room
		}
		b.mu.Lock()
		defer b.mu.Unlock()
		if s.users--; s.users == 0 {
			delete(b.by, address)
		}
	}
	for _, room := range []chan struct{}{s.room, b.all} {
		select {
		case room <- struct{}{}:
			held = append(held, room)
		case <-ctx.Done():
			leave()
			return nil
		}
	}
	return leave
}

// deadlineBody is a request body whose reads fail if the client sends nothing for bodyStallsFor.
type deadlineBody struct {
	io.ReadCloser
	conn *http.ResponseController
}

func (m *deadlineBody) Read(p []byte) (int, error) {
	// SetReadDeadline fails only in tests, because httptest.ResponseRecorder has no connection.
	_ = m.conn.SetReadDeadline(time.Now().Add(bodyStallsFor))
	n, err := m.ReadCloser.Read(p)
	if err == io.EOF { // readers return it bare
		// The body is complete, so extend the read deadline. While the handler runs, net/http keeps reading to detect a
		// disconnect, and would mistake an expired deadline for one.
		_ = m.conn.SetReadDeadline(time.Now().Add(answerAfterBodyWithin))
	}
	return n, err
}
