package observe

import (
	"context"
	"net/http"
	"runtime"
	"sync"

	"truceline/internal/httplimit"
)

// Limits of large answers. Who reads slowly makes the node hold an answer for up to writeWithin.
const (
	maxAnswers          = 128
	maxAnswersOfAddress = 8
)

// turns lets observers wait for each other, so that the node waits for none of them.
type turns struct {
	work   chan struct{} // held while an answer is made: half of the processors are the node's own
	all    chan struct{} // held until an answer is read
	mu     sync.Mutex
	shares map[string]*addressShare // by address, while it asks
}

// addressShare is what one address may take of turns.all.
type addressShare struct {
	room  chan struct{}
	users int
}

func newTurns() *turns {
	return &turns{
		work: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2)), all: make(chan struct{}, maxAnswers),
		shares: map[string]*addressShare{},
	}
}

// take waits for room in each, in order, and gives back what leaves them; nil when ctx ends first.
func take(ctx context.Context, rooms ...chan struct{}) (leave func()) {
	for i, r := range rooms {
		select {
		case r <- struct{}{}:
		case <-ctx.Done():
			for _, r := range rooms[:i] {
				<-r
			}
			return nil
		}
	}
	return sync.OnceFunc(func() {
		for _, r := range rooms {
			<-r
		}
	})
}

func (t *turns) shareOf(address string) (l *addressShare, leave func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l = t.shares[address]; l == nil {
		l = &addressShare{room: make(chan struct{}, maxAnswersOfAddress)}
		t.shares[address] = l
	}
	l.users++
	return l, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if l.users--; l.users == 0 {
			delete(t.shares, address)
		}
	}
}

// inTurn answers by h when it is the request's turn.
func (s *Server) inTurn(h http.HandlerFunc) http.HandlerFunc {
	// net/http ends the context with ReadTimeout, whether the client is there or not
	late := func(w http.ResponseWriter) {
		w.Header().Set("Retry-After", "2")
		s.fail(w, http.StatusTooManyRequests, "too many clients are waiting for large responses; "+
			"ask again in two seconds")
	}
	return func(w http.ResponseWriter, r *http.Request) {
		l, gone := s.turns.shareOf(httplimit.AddressOf(r.RemoteAddr))
		defer gone()
		read := take(r.Context(), l.room, s.turns.all)
		if read == nil {
			late(w)
			return
		}
		defer read()
		made := take(r.Context(), s.turns.work)
		if made == nil {
			late(w)
			return
		}
		defer made()
		h(&madeWriter{w, made}, r)
	}
}

// madeWriter ends the work on an answer when its first byte is written: handlers make all of it before.
type madeWriter struct {
	http.ResponseWriter
	made func()
}

func (w *madeWriter) WriteHeader(code int) {
	w.made()
	w.ResponseWriter.WriteHeader(code)
}

func (w *madeWriter) Write(b []byte) (int, error) {
	w.made()
	return w.ResponseWriter.Write(b)
}
