package api_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
)

// behindNginx starts nginx with the lines of the operators' manual before a node, and returns a function that asks it.
func behindNginx(t *testing.T, node string) func(path string, header http.Header) *http.Response {
	program, err := exec.LookPath("nginx")
	if err != nil {
		if program, err = exec.LookPath("/usr/sbin/nginx"); err != nil {
			t.Skip("nginx is not installed")
		}
	}
	manual := ledgertest.Must(os.ReadFile("../../docs/operators/public-site.md"))
	lines := regexp.MustCompile(`(?s)    proxy_cache_path .*?\n    }\n`).Find(manual)
	dir := ledgertest.Must(os.MkdirTemp("", "nginx")) // t.TempDir is too long for a socket's path
	t.Cleanup(func() { os.RemoveAll(dir) })
	socket := filepath.Join(dir, "socket")
	config := "daemon off; master_process off; pid pid; events {} http { access_log off;\n" +
		"add_header X-Cache $upstream_cache_status;\n"
	for kind := range strings.FieldsSeq("client_body proxy fastcgi uwsgi scgi") {
		config += kind + "_temp_path tmp;\n"
	}
	if os.Geteuid() == 0 {
		config = "user root; " + config
	}
	config += strings.NewReplacer("/var/cache/nginx/truceline", "cache", "http://127.0.0.1:8701", node,
		"listen 80", "listen unix:"+socket).Replace(string(lines)) + "}"
	if err := os.WriteFile(filepath.Join(dir, "nginx.conf"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	nginx := exec.Command(program, "-p", dir, "-c", "nginx.conf", "-e", "stderr")
	nginx.Stderr, nginx.SysProcAttr = t.Output(), &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := nginx.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = nginx.Process.Kill(), nginx.Wait() })
	dial := func(ctx context.Context, _, _ string) (conn net.Conn, err error) {
		for range 1000 { // nginx does not say when it listens
			if conn, err = new(net.Dialer).DialContext(ctx, "unix", socket); err == nil {
				break
			}
			time.Sleep(10 * time.Millisecond)
		}
		return conn, err
	}
	client := &http.Client{Transport: &http.Transport{DialContext: dial}}
	return func(path string, header http.Header) *http.Response {
		address := "http://observe.example.org" + path
		request := ledgertest.Must(http.NewRequestWithContext(t.Context(), "GET", address, nil))
		request.Header = header
		response := ledgertest.Must(client.Do(request))
		t.Cleanup(func() { response.Body.Close() })
		return response
	}
}

// Would catch views that all reach the node, a page in another reader's language, a stale checkpoint, a stored answer
// to an authenticated request, and a stream that the proxy holds back.
func TestBehindNginx(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	var reached atomic.Int32
	node := apitest.Serve(t, http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		reached.Add(1)
		w.Server.Handler().ServeHTTP(rw, r)
	}))
	open := behindNginx(t, node.URL)
	// view asks three times, and checks how many of those requests reach the node.
	view := func(path string, header http.Header, want int32) (body string) {
		before := reached.Load()
		for range 3 {
			response := open(path, header)
			if body = string(ledgertest.Must(io.ReadAll(response.Body))); response.StatusCode != http.StatusOK {
				t.Fatalf("%s: %s", path, response.Status)
			}
		}
		if n := reached.Load() - before; n != want {
			t.Errorf("%s: %d of 3 requests reach the node, want %d", path, n, want)
		}
		return body
	}
	var page string
	for _, lang := range []string{"uk", "en"} {
		page = view("/", http.Header{"Accept-Language": {lang}}, 1)
		if !strings.Contains(page, fmt.Sprintf("<html lang=%q>", lang)) || !strings.Contains(page, "//observe.example.org/") {
			t.Errorf("a reader of %s gets %.1200s", lang, page)
		}
	}
	script := "/" + regexp.MustCompile(`web/page\.js\?v=\w+`).FindString(page)
	for _, path := range []string{script, "/embed/chart", "/v1/events", "/v1/events.csv", "/v1/events.atom"} {
		view(path, http.Header{}, 1)
	}
	view("/checkpoint", http.Header{}, 3)
	view("/v1/verdicts", http.Header{"Authorization": {"Bearer token"}}, 3)
	for lines := bufio.NewScanner(open("/v1/stream?from=0", http.Header{}).Body); lines.Text() != "event: verdict"; {
		if !lines.Scan() {
			t.Fatal("the stream has no verdict")
		}
	}
}

// Would catch a proxy that fetches the whole map for a part of it, and one that passes on a forged address as the last.
func TestMapBehindNginx(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	open := behindNginx(t, apitest.Serve(t, http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		h := r.Header
		if h.Get("Range") != "bytes=100-199" || !strings.HasPrefix(h.Get("X-Forwarded-For"), "192.0.2.9, ") {
			t.Errorf("the node gets the headers %v", h)
		}
		w.Server.Handler().ServeHTTP(rw, r)
	})).URL)
	part := open("/web/basemap.pmtiles", http.Header{"Range": {"bytes=100-199"}, "X-Forwarded-For": {"192.0.2.9"}})
	if part.StatusCode != http.StatusPartialContent || part.ContentLength != 100 {
		t.Errorf("%s, %d bytes", part.Status, part.ContentLength)
	}
}

// Would catch a page that is lost while the node restarts, a stale checkpoint, and a page that is served for as long as
// the node is down, and so hides a correction.
func TestNodeDownBehindNginx(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Night()
	sooner := strings.NewReplacer("s-maxage=10", "s-maxage=1", "stale-if-error=60", "stale-if-error=3")
	node := apitest.Serve(t, http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder()
		w.Server.Handler().ServeHTTP(answer, r)
		maps.Copy(rw.Header(), answer.Header())
		rw.Header().Set("Cache-Control", sooner.Replace(answer.Header().Get("Cache-Control")))
		rw.WriteHeader(answer.Code)
		_, _ = answer.Body.WriteTo(rw)
	}))
	open := behindNginx(t, node.URL)
	for _, path := range []string{"/checkpoint", "/"} {
		response := open(path, http.Header{})
		if _, err := io.Copy(io.Discard, response.Body); err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s, %v", path, response.Status, err)
		}
	}
	node.Close()
	if code := open("/checkpoint", http.Header{}).StatusCode; code != http.StatusBadGateway {
		t.Errorf("the checkpoint of a node that is down has the status %d", code)
	}
	stale := false
	for range 100 { // nginx has its own clock
		response := open("/", http.Header{})
		if response.StatusCode != http.StatusOK {
			if !stale {
				t.Error("the page is lost as soon as it expires")
			}
			return
		}
		stale = stale || response.Header.Get("X-Cache") == "STALE"
		time.Sleep(200 * time.Millisecond)
	}
	t.Error("the stale page is served without end")
}
