package api_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"truceline/internal/sleep"
	"truceline/publish/ledgertest"
)

// listen serves the site as a node does, with its timeouts and its limits on connections.
func (m *war) listen(b *testing.B) *httptest.Server {
	server := httptest.NewUnstartedServer(nil)
	server.Config = m.Server.HTTPServer(m.Server.Handler())
	server.Start()
	b.Cleanup(server.Close)
	return server
}

// compareWithFileServer reports the processor time of the compressed front page, and that of Go's file server with the
// same bytes. It subtracts the time of the client's thread.
func compareWithFileServer(b *testing.B, m *war) {
	const requests = 10_000
	m.Config.PerSecond = 1_000_000
	m.Restart()
	page := m.Request("GET", "/", func(r *http.Request) { r.Header.Set("Accept-Encoding", "gzip") }).Body.Bytes()
	dir := b.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "index.html"), page, 0o600); err != nil {
		b.Fatal(err)
	}
	files := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer files.Close()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	perRequest := func(server *httptest.Server) float64 {
		conn := ledgertest.Must(net.Dial("tcp", server.Listener.Addr().String()))
		defer conn.Close()
		responses, client := bufio.NewReaderSize(conn, 1<<20), time.Duration(0)
		ask := func() {
			fmt.Fprint(conn, "GET / HTTP/1.1\r\nHost: example.com\r\nAccept-Encoding: gzip\r\n"+
				"Accept-Language: en-GB,en;q=0.9\r\n\r\n")
			response := ledgertest.Must(http.ReadResponse(responses, nil))
			if n := ledgertest.Must(io.Copy(io.Discard, response.Body)); int(n) != len(page) {
				b.Fatalf("%d bytes, want %d", n, len(page))
			}
		}
		all := cost(func() {
			client = -processorTime(unix.CLOCK_THREAD_CPUTIME_ID)
			for range requests * b.N {
				ask()
			}
			client += processorTime(unix.CLOCK_THREAD_CPUTIME_ID)
		})
		return (all - client.Seconds()*1000) / float64(requests*b.N)
	}
	site, file := perRequest(m.listen(b)), perRequest(files)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(site, "site-ms")
	b.ReportMetric(file, "file-ms")
	b.ReportMetric(site/file, "ratio")
}

// timeBesideCrowd reports the front page's latency for a minute, in which the log grows once. 2,000 open pages poll it,
// and 50 readers ask without a pause for periods and searches that no cache has.
func timeBesideCrowd(b *testing.B, m *war) {
	const openPages, readers, pollEvery = 2000, 50, 5 * time.Second
	m.Config.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	m.Restart()
	root, now := m.listen(b).URL, m.Now
	var mu sync.Mutex
	var front, refused []time.Duration
	var failed, served int
	ctx, cancel := context.WithTimeout(b.Context(), time.Minute)
	defer cancel()
	// browser returns a function that opens a page as the reader with the given number.
	browser := func(reader int) func(path string) (int, time.Duration) {
		client, tag := &http.Client{Transport: &http.Transport{}}, ""
		return func(path string) (int, time.Duration) {
			request, began := ledgertest.Must(http.NewRequest("GET", root+path, nil)), time.Now()
			request.Header = http.Header{
				"X-Forwarded-For": {fmt.Sprintf("10.0.%d.%d", reader/256, reader%256)}, "If-None-Match": {tag},
				"Accept-Encoding": {"gzip"},
			}
			response, err := client.Do(request)
			if err != nil {
				return 0, time.Since(began)
			}
			defer response.Body.Close()
			_, _ = io.Copy(io.Discard, response.Body)
			tag = response.Header.Get("ETag")
			return response.StatusCode, time.Since(began)
		}
	}
	browser(0)("/")
	var crowd sync.WaitGroup
	for i := range openPages {
		crowd.Go(func() {
			open := browser(i)
			for pause := rand.N(pollEvery); sleep.For(ctx, pause); pause = pollEvery {
				code, took := open("/")
				mu.Lock()
				if front = append(front, took); code != http.StatusOK && code != http.StatusNotModified {
					failed++
				}
				mu.Unlock()
			}
		})
	}
	for i := range readers {
		crowd.Go(func() {
			for open := browser(openPages + i); ctx.Err() == nil; {
				day := now.Add(-time.Duration(rand.N(29)) * oneDay).Date()
				code, took := open(fmt.Sprint([]string{
					"/period?from=" + day, "/embed/chart?from=" + day, "/report/" + day + "?format=html",
					"/events?near=48.4,35.0,5",
				}[rand.N(4)], "&reader=", rand.Int()))
				mu.Lock()
				switch code {
				case http.StatusOK:
					served++
				case http.StatusTooManyRequests:
					refused = append(refused, took)
				default:
					failed++
				}
				mu.Unlock()
			}
		})
	}
	sleep.For(ctx, 30*time.Second)
	m.grow()
	crowd.Wait()
	slices.Sort(front)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(front[len(front)/2].Seconds()*1000, "median-ms")
	b.ReportMetric(front[len(front)*99/100].Seconds()*1000, "p99-ms")
	b.ReportMetric(slices.Max(append(refused, 0)).Seconds()*1000, "slowest-429-ms")
	for unit, n := range map[string]int{"costly-served": served, "costly-refused": len(refused), "failed": failed} {
		b.ReportMetric(float64(n), unit)
	}
}
