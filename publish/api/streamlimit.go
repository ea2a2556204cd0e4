package api

import (
	"errors"
	"net/http"
	"sync"
	"time"

	"truceline/internal/httplimit"
)

// streamLimit bounds the number of long responses of one kind.
type streamLimit struct {
	name             string
	most, perAddress int
	refusal          error

	closed chan struct{} // closed when the server stops
	close  func()

	mu        sync.Mutex
	total     int
	byAddress map[string]int
}

func newStreamLimit(name string, most, perAddress int, refusal error) *streamLimit {
	closed := make(chan struct{})
	return &streamLimit{
		name: name, most: most, perAddress: perAddress, refusal: refusal,
		closed: closed, close: sync.OnceFunc(func() { close(closed) }), byAddress: map[string]int{},
	}
}

func limitOfStreams() *streamLimit {
	return newStreamLimit("streams", 256, 32, &statusError{
		http.StatusServiceUnavailable, "too many streams are open; try again, or ask another nation's node", 30,
	})
}

func limitOfDownloads() *streamLimit { return newStreamLimit("downloads", 128, 32, errBusy) }

// serve calls `send` to write the body of a long response, unless too many long responses are already open.
func (s *streamLimit) serve(w http.ResponseWriter, r *http.Request, send func(streamWriter)) error {
	if r.Method == http.MethodHead {
		return nil
	}
	address := httplimit.AddressOf(r.RemoteAddr)
	if !s.add(address) {
		return s.refusal
	}
	defer s.remove(address)
	// The server's ReadTimeout would cancel the request's context in the middle of the response.
	err := http.NewResponseController(w).SetReadDeadline(time.Time{})
	if err != nil && !errors.Is(err, http.ErrNotSupported) {
		panic(http.ErrAbortHandler)
	}
	send(streamWriter{w})
	return nil
}

func (s *streamLimit) add(address string) bool {
	select {
	case <-s.closed:
		return false
	default:
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.total >= s.most || s.byAddress[address] >= s.perAddress {
		return false
	}
	s.total++
	s.byAddress[address]++
	return true
}

func (s *streamLimit) remove(address string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.total--
	s.byAddress[address]--
	if s.byAddress[address] == 0 {
		delete(s.byAddress, address)
	}
}

func (s *streamLimit) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.total
}

// streamWriter writes a long response, with a new deadline for each piece.
type streamWriter struct{ w http.ResponseWriter }

func (s streamWriter) send(piece []byte) error {
	control := http.NewResponseController(s.w)
	err := control.SetWriteDeadline(time.Now().Add(writeTimeout))
	if err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	if _, err := s.w.Write(piece); err != nil {
		return err
	}
	return control.Flush()
}
