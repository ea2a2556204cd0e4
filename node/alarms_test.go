package node

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"
	"go.yaml.in/yaml/v3"

	"truceline/node/alert"
	"truceline/node/status"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Would catch an alerting rule or dashboard panel that names an unknown metric, and so never fires.
func TestAlarmsNameMetrics(t *testing.T) {
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.Registry = prometheus.NewRegistry()
	openNode(t, cfg)
	exists := func(name string) bool { // an empty vector is not gathered, but its name is registered
		probe := prometheus.NewGauge(prometheus.GaugeOpts{Name: name, Help: "a probe"})
		if cfg.Registry.Register(probe) != nil {
			return true
		}
		return !cfg.Registry.Unregister(probe)
	}
	if exists("truceline_made_up") {
		t.Fatal("the probe accepts an unknown metric")
	}
	metric := regexp.MustCompile(`\b(truceline|sensorio)_[a-z_]+`)
	kind := regexp.MustCompile(`kind!?=~?"([^"]*)"`)
	for _, f := range alert.Files() {
		var parsed any
		if err := yaml.Unmarshal(f.Bytes, &parsed); err != nil {
			t.Errorf("%s: %v", f.Name, err)
		}
		if strings.HasSuffix(f.Name, ".json") && !json.Valid(f.Bytes) {
			t.Errorf("%s is not JSON", f.Name)
		}
		names := metric.FindAllString(string(f.Bytes), -1)
		if len(names) < 5 {
			t.Errorf("%s names %d metrics", f.Name, len(names))
		}
		for _, name := range names {
			if !exists(name) && !exists(strings.TrimSuffix(name, "_bucket")) {
				t.Errorf("%s: unknown metric %s", f.Name, name)
			}
		}
		known := map[string]bool{}
		for _, k := range alert.Kinds() {
			known[string(k)] = true
		}
		for _, m := range kind.FindAllStringSubmatch(strings.ReplaceAll(string(f.Bytes), `\"`, `"`), -1) {
			for k := range strings.SplitSeq(m[1], "|") {
				if !known[k] {
					t.Errorf("%s: there is no condition %s", f.Name, k)
				}
			}
		}
	}
}

// Would catch a public listener that reveals silent sensors or the duty officer's tasks, and an operator's health check
// or metrics that disagree with the status, even before the first periodic update.
func TestHealth(t *testing.T) {
	n := openNode(t, isolatedConfig(t, vfs.NewMem()))
	operator := n.Operator()
	if code, body := get(operator, "/healthz"); code != 503 ||
		!strings.Contains(body, "nations-away: not connected: ") || !strings.Contains(body, "no-quorum: ") {
		t.Errorf("health of an isolated node: %d %s", code, body)
	}
	_, body := get(operator, "/metrics")
	if !strings.Contains(body, `truceline_duty_conditions{kind="nations-away"} 1`) ||
		!strings.Contains(body, `{kind="review"} 0`) {
		t.Errorf("the metrics lack the conditions: %s", body)
	}
	_, public := get(n.Observer(), "/metrics")
	for _, name := range []string{"truceline_duty", "go_memstats_sys_bytes", "go_goroutines", "process_open_fds"} {
		if !strings.Contains(body, name) || strings.Contains(public, name) {
			t.Errorf("%s must be in the operator's metrics, and only there", name)
		}
	}
	if code, body := get(n.Observer(), "/healthz"); code != 503 || !strings.Contains(body, "too few nations") {
		t.Errorf("observers: %d %s", code, body)
	}
}

func get(h http.Handler, path string) (code int, body string) {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://127.0.0.1"+path, http.NoBody))
	return w.Code, w.Body.String()
}

// Would catch a breach alarm that needs an earlier sample, which a restarted node lacks, and an alarm for a withdrawn
// breach.
func TestBreachMetric(t *testing.T) {
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.Registry = prometheus.NewRegistry()
	n := openNode(t, cfg)
	withdrawn := status.Breach{ID: treaty.HashOf([]byte("2")), Party: "B", Clause: "1", Decided: 1, Change: standing.Replaced}
	final := treaty.TimeOf(time.Unix(1234, 0))
	stands := status.Breach{ID: treaty.HashOf([]byte("1")), Party: "A", Clause: "2.1", Decided: final}
	n.alarms.set(nil, []status.Breach{stands, withdrawn})
	families, err := cfg.Registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != "truceline_breach_timestamp_seconds" {
			continue
		}
		m := f.GetMetric()
		if len(m) != 1 || m[0].GetGauge().GetValue() != 1234 || m[0].GetLabel()[1].GetValue() != "A" {
			t.Errorf("got %v", m)
		}
		return
	}
	t.Error("no series for the breach")
}

// Would catch an isolated node that repeats its warning every few seconds, or does not notice that its peers are back.
func TestLogDisconnected(t *testing.T) {
	cfg := isolatedConfig(t, vfs.NewMem())
	var log bytes.Buffer
	cfg.Log = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	n := openNode(t, cfg)
	log.Reset()
	s := n.Status()
	logged := ""
	for range 10 {
		logged = logDisconnected(n.log, logged, status.Conditions(&s, s.Now))
	}
	if got := log.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "not connected: BEL, CZE, DNK") {
		t.Errorf("the log says %q", got)
	}
	logged = logDisconnected(n.log, logged, nil)
	if logged != "" {
		t.Errorf("all peers are connected, but the warning %q remains", logged)
	}
}

// Would catch a test alert that succeeds although the node itself cannot reach the receiver.
func TestNodeTriesItsOwnReceivers(t *testing.T) {
	cfg := isolatedConfig(t, vfs.NewMem())
	refuses, err := alert.NewCommand(t.TempDir(), []string{"cat", "/nothing/is/here"})
	if err != nil {
		t.Fatal(err)
	}
	cfg.Receivers = []alert.Receiver{refuses}
	h := openNode(t, cfg).Operator()
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1/v1/alert", http.NoBody))
	if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), "/nothing/is/here") {
		t.Errorf("%d: %s", w.Code, w.Body)
	}
}
