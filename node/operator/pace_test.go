package operator

import (
	"bufio"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// oneConn is a listener with a single connection.
type oneConn struct{ conn net.Conn }

func (l *oneConn) Accept() (c net.Conn, err error) {
	if c, l.conn = l.conn, nil; c == nil {
		err = net.ErrClosed
	}
	return c, err
}
func (*oneConn) Close() error   { return nil }
func (*oneConn) Addr() net.Addr { return &net.TCPAddr{} }

// Would catch a refusal that waits for the body, a client that holds a connection by trickling, and a sensor on a thin
// link that is cut off or loses its connection.
func TestSlowRequests(t *testing.T) {
	h := guard(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/locked" {
			w.WriteHeader(http.StatusUnauthorized)
		} else if _, err := io.Copy(io.Discard, r.Body); err != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	for _, c := range []struct {
		path                           string
		size, perSecond, code, seconds int
	}{
		{"/locked", 1000, 1, 401, 0},
		{"/open", 1 << 30, 1, 413, 0},
		{"/open", 1000, 1, 400, 11},
		{"/open", 1 << 20, 1, 400, 11},
		{"/open", 9000, 300, 200, 30},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, server := net.Pipe()
			_ = NewServer(h, slog.New(slog.DiscardHandler)).Serve(&oneConn{server})
			go func() {
				_, err := fmt.Fprintf(client, "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n",
					c.path, c.size)
				for sent := 0; err == nil && sent < c.size; sent += c.perSecond {
					time.Sleep(time.Second)
					_, err = client.Write(make([]byte, c.perSecond))
				}
			}()
			began := time.Now()
			resp, err := http.ReadResponse(bufio.NewReader(client), nil)
			if took := time.Since(began); err != nil || resp.StatusCode != c.code || resp.Close != (c.code != 200) ||
				took > time.Duration(c.seconds)*time.Second {
				t.Errorf("%+v: %+v, %v after %s", c, resp, err, took)
			}
			client.Close()
			time.Sleep(time.Minute) // in the bubble: both ends finish
		})
	}
}
