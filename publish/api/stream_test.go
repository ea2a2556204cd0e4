package api_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/publish/api"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
)

// pipes is a listener in memory, so that a bubble's clock drives the real server's timeouts.
type pipes struct {
	conns chan net.Conn
	done  chan struct{}
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.done:
		return nil, net.ErrClosed
	}
}
func (p *pipes) Close() error   { return nil }
func (p *pipes) Addr() net.Addr { return &net.TCPAddr{} }

// Would catch a stream that misses a verdict between pages, when it resumes, or while it waits; one that the
// server's own timeouts cut; and one that outlives the server.
func TestStream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := apitest.New(t)
		for range api.ChunkSize + 5 {
			w.Judge(treaty.NoBreach, "", ledgertest.Place(48.1, 38), treaty.Hash{})
		}
		w.Finish()
		ctx, stop := context.WithCancel(t.Context())
		ran := make(chan error, 1)
		go func() { ran <- w.Server.Run(ctx) }()
		p := &pipes{make(chan net.Conn), make(chan struct{})}
		hs := w.Server.HTTPServer(w.Server.Handler())
		go hs.Serve(p)
		there, here := net.Pipe()
		p.conns <- there
		fmt.Fprint(here, "GET /v1/stream HTTP/1.1\r\nHost: x\r\nLast-Event-ID: 0\r\n\r\n")
		ids := make(chan string, 1000)
		go func() {
			defer close(ids)
			for sc := bufio.NewScanner(here); sc.Scan(); {
				if id, ok := strings.CutPrefix(sc.Text(), "data: "); ok {
					ids <- id
				}
			}
		}()
		synctest.Wait()
		if n := len(ids); n != api.ChunkSize+5 {
			t.Fatalf("%d verdicts after resuming, want %d", n, api.ChunkSize+5)
		}
		time.Sleep(3 * time.Minute) // of the bubble's clock: beyond every timeout
		w.Judge(treaty.Breach, "A", ledgertest.Place(48.03, 37.95), treaty.Hash{})
		w.Cosign(w.Certify())
		w.Server.Index.Wake()
		synctest.Wait()
		if n := len(ids); n != api.ChunkSize+6 || w.OpenStreams() != 1 {
			t.Fatalf("%d verdicts after waiting, want %d", n, api.ChunkSize+6)
		}
		stop()
		synctest.Wait()
		if w.OpenStreams() != 0 {
			t.Error("the stream outlives the server")
		}
		if err := <-ran; err != nil {
			t.Error(err)
		}
		here.Close()
		close(p.done)
		hs.Close()
		synctest.Wait()
		w.DB.Close()
		w.Open()
	})
}

// Would catch a stream that ignores its filter, or sends nothing.
func TestStreamFilters(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := apitest.New(t)
		w.Night()
		for query, want := range map[string]int{
			"": 5, "&party=B": 1, "&outcome=INCONCLUSIVE": 3, // a breach supersedes one of the two
			"&outcome=INCONCLUSIVE&party=B": 0,
		} {
			ctx, leave := context.WithCancel(t.Context())
			rec := httptest.NewRecorder()
			left := make(chan struct{})
			go func() {
				defer close(left)
				w.Server.Handler().ServeHTTP(rec,
					httptest.NewRequestWithContext(ctx, "GET", "/v1/stream?from=0"+query, nil))
			}()
			synctest.Wait()
			leave()
			<-left
			if got := strings.Count(rec.Body.String(), "event: verdict"); got != want {
				t.Errorf("%q: %d verdicts, want %d", query, got, want)
			}
		}
		for _, query := range []string{"partei=B", "party=C", "until=2026-01-01"} {
			rec := httptest.NewRecorder()
			if w.Server.Handler().ServeHTTP(rec, httptest.NewRequest("GET", "/v1/stream?"+query, nil)); rec.Code != 400 {
				t.Errorf("%s: %d", query, rec.Code)
			}
		}
	})
}
