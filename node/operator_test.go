package node

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/status"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// isolatedConfig returns the configuration of one nation of four, without peers.
func isolatedConfig(t *testing.T, disk vfs.FS) Config {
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

// openNode opens a node without running it.
func openNode(t *testing.T, cfg Config) *Node {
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

// Would catch a route that signs for the nation with a missing or wrong token, a token that also locks out the sensors,
// and a node that demands a token although none is configured.
func TestOperatorToken(t *testing.T) {
	cfg := isolatedConfig(t, vfs.NewMem())
	token := strings.Repeat("ab", 32)
	cfg.OperatorToken = token
	unprotected, protected := openNode(t, isolatedConfig(t, vfs.NewMem())).operator, openNode(t, cfg).operator
	ask := func(h http.Handler, path, header string) int {
		r := httptest.NewRequest(http.MethodPost, "http://127.0.0.1"+path, http.NoBody)
		r.Header.Set("Authorization", header)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code == http.StatusUnauthorized && !strings.Contains(w.Body.String(), "--dir FOLDER") {
			t.Errorf("%s: the error gives no remedy: %s", path, w.Body)
		}
		return w.Code
	}
	for _, path := range []string{
		"/v1/review/" + treaty.HashOf(nil).String(), "/v1/notices", "/v1/remarks",
		"/v1/answers", "/v1/requests", "/v1/replies",
	} {
		if code := ask(unprotected, path, ""); code != http.StatusBadRequest {
			t.Errorf("%s without the setting: %d", path, code)
		}
		for header, want := range map[string]int{
			"": 401, token: 401, "Bearer ": 401, "Bearer " + token[2:]: 401, "Bearer " + strings.Repeat("ac", 32): 401,
			"Bearer " + token: http.StatusBadRequest,
		} {
			if code := ask(protected, path, header); code != want {
				t.Errorf("%s with %q: %d, want %d", path, header, code, want)
			}
		}
	}
	if code := ask(protected, "/v1/detections", ""); code == http.StatusUnauthorized {
		t.Error("a sensor needs the operator's token")
	}
}

// Would catch a sensors' listener that exposes the operator's routes, or refuses a sensor.
func TestSensorsListener(t *testing.T) {
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.Sensors = "127.0.0.1:0"
	n := openNode(t, cfg)
	if n.SensorsAddr() == "" {
		t.Error("sensors have no listener")
	}
	h := n.sensors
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

// Would catch a public view that reveals the peers' addresses, and an operator's status that omits why a peer is
// unreachable.
func TestAddressesAreForTheOperator(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() { // a peer that closes every connection
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			_ = c.Close()
		}
	}()
	cfg := isolatedConfig(t, vfs.NewMem())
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
			t.Fatalf("the operator's status lacks the address: %q", n.Status().Network.Members[1].Problem)
		}
	}
	if p := n.Network().Members[1].Problem; p != status.NotConnected {
		t.Errorf("the public view reveals %q", p)
	}
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// Would catch sensor positions or the members' ledger without the token, sensor metrics on the public listener, and a
// node.yaml of an earlier release that stops working.
func TestHideSensors(t *testing.T) {
	token := strings.Repeat("ab", 32)
	for _, hide := range []bool{false, true} {
		cfg := isolatedConfig(t, vfs.NewMem())
		cfg.OperatorToken, cfg.HideSensors = token, hide
		n := openNode(t, cfg)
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
			without := ask(n.operatorListener(), path, "").Code
			with := ask(n.operatorListener(), path, "Bearer "+token).Code
			if (without == http.StatusUnauthorized) != guarded || with == http.StatusUnauthorized {
				t.Errorf("hide_sensors: %v: %s answers %d without the token and %d with it", hide, path, without, with)
			}
		}
		shown := strings.Contains(ask(n.Observer(), "/metrics", "").Body.String(), "truceline_traffic")
		if shown == hide {
			t.Errorf("hide_sensors: %v: the public listener shows the node's metrics: %v", hide, shown)
		}
	}
}
