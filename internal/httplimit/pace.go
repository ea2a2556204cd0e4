package httplimit

import (
	"io"
	"net/http"
	"os"
	"time"
)

// A request's body must arrive within BodyWithin, and gets a further second for every slowestRate bytes. That admits a
// sensor on a radio link of 2,400 bit/s.
const (
	BodyWithin  = 10 * time.Second
	slowestRate = 200
)

// Paced returns a handler that drops clients that send their bodies too slowly, and that sends a refusal without
// waiting for the rest of the body.
func Paced(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength == 0 {
			h.ServeHTTP(w, r)
			return
		}
		// Unless the connection is to be closed, net/http reads the whole body before it sends a response.
		w.Header().Set("Connection", "close")
		paced := *r // net/http inspects the original's body
		paced.Body = &pacedBody{ReadCloser: r.Body, w: w, small: isSmall(r), left: BodyWithin}
		h.ServeHTTP(w, &paced)
	})
}

type pacedBody struct {
	io.ReadCloser
	w     http.ResponseWriter
	small bool          // the reader of a large body sets its own deadlines
	left  time.Duration // how much longer reads may wait in all
	ended bool
}

func (b *pacedBody) Read(p []byte) (int, error) {
	if b.ended {
		return 0, io.EOF
	}
	began := time.Now()
	if b.small || b.left <= 0 {
		_ = http.NewResponseController(b.w).SetReadDeadline(began.Add(b.left)) // fails only without a connection
	}
	if b.left <= 0 {
		return 0, os.ErrDeadlineExceeded
	}
	n, err := b.ReadCloser.Read(p)
	// The limit keeps a client from saving up time with a fast start.
	b.left = min(b.left+time.Duration(n)*time.Second/slowestRate-time.Since(began), time.Minute)
	if b.ended = err == io.EOF; b.ended { // readers return it bare
		b.w.Header().Del("Connection")
	}
	return n, err
}
