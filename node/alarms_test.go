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
	"gopkg.in/yaml.v3"

	"truceline/node/alert"
	"truceline/treaty"
)

// Would catch a rule or a panel for a metric that no node has: such an alarm never comes.
func TestAlarmsNameMetrics(t *testing.T) {
	cfg := loner(t, vfs.NewMem())
	cfg.Registry = prometheus.NewRegistry()
	opened(t, cfg)
	exists := func(name string) bool { // a vector that has counted nothing is not gathered, but its name is taken
		probe := prometheus.NewGauge(prometheus.GaugeOpts{Name: name, Help: "a probe"})
		if cfg.Registry.Register(probe) != nil {
			return true
		}
		return !cfg.Registry.Unregister(probe)
	}
	if exists("truceline_made_up") {
		t.Fatal("every name exists")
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
				t.Errorf("%s: no node has %s", f.Name, name)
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

// Would catch a public listener that tells that the sensors are silent or what the duty officer has to do, and a status
// that the operator's own health check does not agree with.
func TestHealth(t *testing.T) {
	n := opened(t, loner(t, vfs.NewMem()))
	s := n.Status()
	n.duty.set(Conditions(&s, s.Now), s.Breaches)
	operator, err := n.Operator()
	if err != nil {
		t.Fatal(err)
	}
	if code, body := get(operator, "/healthz"); code != 503 || !strings.Contains(body, "nations-away: not connected: ") || !strings.Contains(body, "no-quorum: ") {
		t.Errorf("alone of four: %d %s", code, body)
	}
	if _, body := get(operator, "/metrics"); !strings.Contains(body, `truceline_duty_conditions{kind="nations-away"} 1`) || !strings.Contains(body, `{kind="review"} 0`) {
		t.Errorf("metrics do not say so: %s", body)
	}
	if _, body := get(n.Observer(), "/metrics"); strings.Contains(body, "truceline_duty") || !strings.Contains(body, "truceline_ledger") {
		t.Error("everybody reads what waits for the duty officer")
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

// Would catch an alarm for a breach that needs a sample from before it, which a node that was started again does not
// have, and one for a breach that is withdrawn.
func TestBreachMetric(t *testing.T) {
	cfg := loner(t, vfs.NewMem())
	cfg.Registry = prometheus.NewRegistry()
	n := opened(t, cfg)
	withdrawn := BreachStatus{ID: treaty.HashOf([]byte("2")), Party: "B", Clause: "1", Decided: 1, Withdrawn: true}
	final := treaty.TimeOf(time.Unix(1234, 0))
	stands := BreachStatus{ID: treaty.HashOf([]byte("1")), Party: "A", Clause: "2.1", Decided: final}
	n.duty.set(nil, []BreachStatus{stands, withdrawn})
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

// Would catch a lone node whose log says so every few seconds, and one that does not say when the others are back.
func TestLogAway(t *testing.T) {
	cfg := loner(t, vfs.NewMem())
	var log bytes.Buffer
	cfg.Log = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	n := opened(t, cfg)
	log.Reset()
	s := n.Status()
	said := ""
	for range 10 {
		said = logDisconnected(n.log, said, Conditions(&s, s.Now))
	}
	if got := log.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "not connected: BEL, CZE, DNK") {
		t.Errorf("the log says %q", got)
	}
	said = logDisconnected(n.log, said, nil)
	if said != "" {
		t.Errorf("all are back, and %q is remembered", said)
	}
}

// Would catch a test alert that succeeds although the node itself cannot reach the receiver.
func TestNodeTriesItsOwnReceivers(t *testing.T) {
	cfg := loner(t, vfs.NewMem())
	refuses, err := alert.NewCommand(t.TempDir(), []string{"cat", "/nothing/is/here"})
	if err != nil {
		t.Fatal(err)
	}
	cfg.Receivers = []alert.Receiver{refuses}
	h, err := opened(t, cfg).Operator()
	if err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1/v1/alert", http.NoBody))
	if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), "/nothing/is/here") {
		t.Errorf("%d: %s", w.Code, w.Body)
	}
}
