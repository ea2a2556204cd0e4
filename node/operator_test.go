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

	"truceline/node/member"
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
		Settings: member.Settings{
			Dir: "/data", FS: disk, Net: fix.Net, Nation: k,
			Keys:   Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
			Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Log: slog.New(slog.DiscardHandler),
		},
		Observe: "127.0.0.1:0",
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

// Would catch a route that signs for the nation with a missing or wrong token, and an exercise that
// demands a token although none is configured.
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

// Would catch a route that any account on the machine can use under a real accord, a program's token that can do more
// than its job, and an exercise that no longer works on loopback.
func TestWhoMayUseTheOperatorsListener(t *testing.T) {
	const local, remote = "127.0.0.1:1", "192.0.2.1:1"
	for _, exercise := range []bool{false, true} {
		cfg := isolatedConfig(t, vfs.NewMem())
		if !exercise {
			real := *cfg.Net.Accord
			real.Exercise, real.Origin = false, "test.truceline/1"
			var err error
			if cfg.Net, err = treaty.NewNetwork(&real); err != nil {
				t.Fatal(err)
			}
		}
		cfg.OperatorToken, cfg.SensorToken, cfg.MonitorToken = "operator", "sensor", "monitor"
		h := openNode(t, cfg).operatorListener()
		ask := func(request, token, from string) *httptest.ResponseRecorder {
			method, path, _ := strings.Cut(request, " ")
			r, w := httptest.NewRequest(method, "http://127.0.0.1"+path, nil), httptest.NewRecorder()
			r.Header.Set("Authorization", "Bearer "+token)
			r.RemoteAddr = from
			h.ServeHTTP(w, r)
			return w
		}
		// The values are the callers that are admitted besides the operator; "local" holds only in an exercise.
		for request, admitted := range map[string]string{
			"GET /v1/status": "monitor local", "GET /metrics": "monitor local", "GET /openapi.yaml": "monitor local",
			"POST /v1/detections": "sensor local", "POST /v1/sources/http/detections": "sensor local",
			"GET /v1/decisions": "local", "GET /v1/notes": "local", "GET /v1/notices": "local",
			"GET /v1/review": "", "GET /review/": "", "GET /v1/why": "", "GET /v1/letters": "", "POST /v1/remarks": "",
			"GET /ledger/v1/verdicts": "",
		} {
			for _, token := range []string{"", "wrong", "sensor", "monitor", "operator"} {
				for _, from := range []string{local, remote} {
					want := token == "operator" || token != "" && strings.Contains(admitted, token) ||
						exercise && from == local && strings.Contains(admitted, "local") ||
						exercise && strings.Contains(request, "detections") // they become dead letters
					code := ask(request, token, from).Code
					if refused := code == http.StatusUnauthorized || code == http.StatusForbidden; refused == want {
						t.Errorf("exercise %t: %s with token %q from %s: %d", exercise, request, token, from, code)
					}
				}
			}
		}
		for token, want := range map[string]bool{"": exercise, "sensor": exercise, "monitor": true} {
			w := ask("GET /healthz", token, local)
			if w.Code != http.StatusServiceUnavailable || w.Body.Len() > 0 != want {
				t.Errorf("exercise %t: /healthz with token %q: %d %q", exercise, token, w.Code, w.Body)
			}
		}
	}
}
