package node

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/durable"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// loner is a node without peers.
func loner(t *testing.T, disk vfs.FS) Config {
	t.Helper()
	fix := treatytest.New(4)
	k := fix.Net.Nations()[0]
	ks := fix.Keys[k]
	return Config{
		Dir: "/data", FS: disk, Net: fix.Net, Nation: k,
		Keys:   Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
		Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Observe: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler),
	}
}

// opened is a node that does not run.
func opened(t *testing.T, cfg Config) *Node {
	t.Helper()
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(n.close(), n.member.Close()); err != nil {
			t.Error(err)
		}
	})
	return n
}

// Would catch a way to speak for the nation that needs no token, one that takes another's, sensors that are shut out
// with it, and a node without the setting that asks for one.
func TestOperatorToken(t *testing.T) {
	cfg := loner(t, vfs.NewMem())
	token := strings.Repeat("ab", 32)
	n := opened(t, cfg)
	h, err := n.Operator()
	if err != nil {
		t.Fatal(err)
	}
	ask := func(path, header string) int {
		r := httptest.NewRequest(http.MethodPost, "http://127.0.0.1"+path, http.NoBody)
		r.Header.Set("Authorization", header)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code == http.StatusUnauthorized && !strings.Contains(w.Body.String(), "--dir FOLDER") {
			t.Errorf("%s: does not say what to do: %s", path, w.Body)
		}
		return w.Code
	}
	for _, path := range []string{
		"/v1/review/" + treaty.HashOf(nil).String(), "/v1/notices", "/v1/remarks",
		"/v1/answers", "/v1/requests", "/v1/replies",
	} {
		n.cfg.OperatorToken = ""
		if code := ask(path, ""); code != http.StatusBadRequest {
			t.Errorf("%s without the setting: %d", path, code)
		}
		n.cfg.OperatorToken = token
		for header, want := range map[string]int{
			"": 401, token: 401, "Bearer ": 401, "Bearer " + token[2:]: 401, "Bearer " + strings.Repeat("ac", 32): 401,
			"Bearer " + token: http.StatusBadRequest,
		} {
			if code := ask(path, header); code != want {
				t.Errorf("%s with %q: %d, want %d", path, header, code, want)
			}
		}
	}
	if code := ask("/v1/detections", ""); code == http.StatusUnauthorized {
		t.Error("a sensor needs the operator's token")
	}
}

// Would catch a sensors' listener that shows or decides anything of the operator's, or that refuses a sensor.
func TestSensorsListener(t *testing.T) {
	cfg := loner(t, vfs.NewMem())
	cfg.Sensors = "127.0.0.1:0"
	n := opened(t, cfg)
	if n.SensorsAddr() == "" {
		t.Error("sensors have no listener")
	}
	h := n.guarded(n.sensorRoutes(false))
	for request, want := range map[string]int{
		"POST /v1/detections": http.StatusBadRequest, "GET /v1/sources/patrol/report": http.StatusNotFound,
		"GET /v1/status": http.StatusNotFound,
		"GET /v1/review": http.StatusNotFound, "POST /v1/remarks": http.StatusNotFound,
		"POST /v1/notices": http.StatusNotFound,
		"POST /v1/redrive": http.StatusNotFound, "GET /v1/incidents/x": http.StatusNotFound,
	} {
		method, path, _ := strings.Cut(request, " ")
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(method, "http://192.0.2.1"+path, http.NoBody))
		if w.Code != want {
			t.Errorf("%s: %d %s, want %d", request, w.Code, w.Body, want)
		}
	}
}

// Would catch a public view that tells where other nations' nodes are, and an operator who is not told why one cannot
// be reached.
func TestAddressesAreForTheOperator(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() { // a node that hangs up
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			_ = c.Close()
		}
	}()
	cfg := loner(t, vfs.NewMem())
	other, port := cfg.Net.Nations()[1], strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
	cfg.Peers = map[treaty.Nation][]string{other: {"/ip4/127.0.0.1/tcp/" + port}}
	n, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	ended := make(chan error, 1)
	go func() { ended <- n.Run(ctx) }()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for !strings.Contains(n.Status().Network.Members[1].Problem, port) {
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("the operator reads: %q", n.Status().Network.Members[1].Problem)
		}
	}
	if p := n.Network().Members[1].Problem; p != notConnected {
		t.Errorf("everybody reads: %q", p)
	}
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// Would catch a log that does not say who decided, or that a caller can fill with a long name.
func TestLogNamesWhoDecided(t *testing.T) {
	var log bytes.Buffer
	n := &Node{log: slog.New(slog.NewTextHandler(&log, nil))}
	r := httptest.NewRequest(http.MethodPost, "/", http.NoBody)
	r.Header.Set("From", "officer@post"+strings.Repeat("x", 1000))
	n.logSpoken(r, "a review is decided", slog.String("action", "decline"))
	if s := log.String(); !strings.Contains(s, "action=decline by=officer@post") || !strings.Contains(s, "address="+r.RemoteAddr) || len(s) > 400 {
		t.Errorf("%s", s)
	}
}

// Would catch a token that changes at each start, that others can read, or that is empty and so anybody's.
func TestMakeOperatorToken(t *testing.T) {
	dir := t.TempDir()
	if _, err := ReadOperatorToken(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("none there: %v", err)
	}
	first, err := MakeOperatorToken(dir)
	if err != nil || len(first) < minOperatorToken {
		t.Fatalf("%q, %v", first, err)
	}
	if again, err := MakeOperatorToken(dir); err != nil || again != first {
		t.Errorf("%q, %v, want %q", again, err, first)
	}
	file := filepath.Join(dir, OperatorTokenFile)
	if err := os.Chmod(file, 0o640); err != nil {
		t.Fatal(err)
	}
	if _, err := MakeOperatorToken(dir); !errors.Is(err, durable.ErrExposed) {
		t.Errorf("open to others: %v", err)
	}
	if err := errors.Join(os.Chmod(file, 0o600), os.Truncate(file, 0)); err != nil {
		t.Fatal(err)
	}
	if token, err := MakeOperatorToken(dir); err == nil {
		t.Errorf("an empty file is the token %q", token)
	}
}

// Would catch a stranger's lines that are taken as the operator's: on the sensors' listener, from another machine,
// through a proxy on this one.
func TestWhoPostsLines(t *testing.T) {
	cfg := loner(t, vfs.NewMem())
	cfg.Sensors, cfg.OperatorToken = "127.0.0.1:0", strings.Repeat("0f", 32)
	n := opened(t, cfg)
	for _, c := range []struct {
		name, from string
		header     [2]string
		operator   bool
	}{
		{"the own machine", "127.0.0.1:1", [2]string{}, true},
		{"the own machine, IPv6", "[::1]:1", [2]string{}, true},
		{"another machine", "192.0.2.7:1", [2]string{}, false},
		{"a proxy here", "127.0.0.1:1", [2]string{"X-Forwarded-For", "192.0.2.7"}, false},
		{"the operator's token", "192.0.2.7:1", [2]string{"Authorization", "Bearer " + cfg.OperatorToken}, true},
		{"a wrong token", "192.0.2.7:1", [2]string{"Authorization", "Bearer " + strings.Repeat("f0", 32)}, false},
	} {
		r := httptest.NewRequest(http.MethodPost, "http://127.0.0.1/v1/detections", http.NoBody)
		r.RemoteAddr = c.from
		r.Header.Set(c.header[0], c.header[1])
		if got := n.ofOperator(r); got != c.operator {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}

// Would catch sensor positions or the members' ledger without the token, sensor metrics on the public listener, and a
// node.yaml of an earlier release that stops working.
func TestHideSensors(t *testing.T) {
	token := strings.Repeat("ab", 32)
	for _, hide := range []bool{false, true} {
		cfg := loner(t, vfs.NewMem())
		cfg.OperatorToken, cfg.HideSensors = token, hide
		n := opened(t, cfg)
		ask := func(h http.Handler, path, header string) *httptest.ResponseRecorder {
			r, w := httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+path, nil), httptest.NewRecorder()
			r.Header.Set("Authorization", header)
			h.ServeHTTP(w, r)
			return w
		}
		for path, guarded := range map[string]bool{
			"/v1/review": hide, "/review/": hide, "/v1/why": hide, "/v1/letters": hide,
			"/v1/incidents/" + treaty.HashOf(nil).String(): hide, "/ledger/v1/verdicts": true, "/v1/status": false,
		} {
			without, with := ask(n.operatorListener(), path, "").Code, ask(n.operatorListener(), path, "Bearer "+token).Code
			if (without == http.StatusUnauthorized) != guarded || with == http.StatusUnauthorized {
				t.Errorf("hide_sensors: %v: %s answers %d without the token and %d with it", hide, path, without, with)
			}
		}
		if shown := strings.Contains(ask(n.Observer(), "/metrics", "").Body.String(), "truceline_traffic"); shown == hide {
			t.Errorf("hide_sensors: %v: the public listener shows the node's metrics: %v", hide, shown)
		}
	}
}
