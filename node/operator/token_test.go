package operator

import (
	"bytes"
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"truceline/internal/durable"
	"truceline/node/status"
	"truceline/sensorio"
	"truceline/treaty/treatytest"
)

// Would catch an audit log that believes a header, or that a caller can flood with a long name.
func TestLogNamesWhoDecided(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	s := &api{Config: Config{Net: treatytest.New(4).Net, Log: slog.New(slog.NewTextHandler(&log, nil))}}
	r := httptest.NewRequest(http.MethodPost, "/", http.NoBody)
	r.Header.Set("From", "officer@post"+strings.Repeat("x", 1000))
	s.audit(r, "a review is decided", slog.String("action", "decline"))
	line := log.String()
	if !strings.Contains(line, "action=decline by=anonymous") ||
		!strings.Contains(line, "claims_to_be=officer@post") || !strings.Contains(line, "address="+r.RemoteAddr) ||
		len(line) > 400 {
		t.Error(line)
	}
}

// Would catch a monitor that learns a sensor's position from the status.
func TestMonitorGetsNoPositions(t *testing.T) {
	t.Parallel()
	var current status.Status
	current.Sensors.Unlisted = []sensorio.Unlisted{{Sensor: "m1", Entry: "lat: 48.25"}}
	s := &api{Config: Config{
		Net: treatytest.New(4).Net, Token: "operator", MonitorToken: "monitor",
		Status: func() status.Status { return current },
	}}
	for _, token := range []string{"monitor", "operator"} {
		r, w := httptest.NewRequest(http.MethodGet, "/v1/status", http.NoBody), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+token)
		s.getStatus(w, r)
		body := w.Body.String()
		if !strings.Contains(body, "m1") || strings.Contains(body, "48.25") != (token == "operator") {
			t.Errorf("the %s gets %s", token, body)
		}
	}
}

// Would catch a token that changes at each start, is readable by others, or is empty.
func TestEnsureToken(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if _, err := ReadToken(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("none there: %v", err)
	}
	first, err := EnsureToken(dir, TokenFile)
	if err != nil || len(first) < minTokenLength {
		t.Fatalf("%q, %v", first, err)
	}
	if again, err := EnsureToken(dir, TokenFile); err != nil || again != first {
		t.Errorf("%q, %v, want %q", again, err, first)
	}
	file := filepath.Join(dir, TokenFile)
	if err := os.Chmod(file, 0o640); err != nil {
		t.Fatal(err)
	}
	if _, err := EnsureToken(dir, TokenFile); !errors.Is(err, durable.ErrExposed) {
		t.Errorf("open to others: %v", err)
	}
	if err := errors.Join(os.Chmod(file, 0o600), os.Truncate(file, 0)); err != nil {
		t.Fatal(err)
	}
	if token, err := EnsureToken(dir, TokenFile); err == nil {
		t.Errorf("an empty file is the token %q", token)
	}
}

// Would catch input from another machine, or through a local proxy, that is sealed without a token.
func TestSenderOfAnExercise(t *testing.T) {
	t.Parallel()
	s := &api{Config: Config{Net: treatytest.New(4).Net, Token: strings.Repeat("0f", 32)}}
	for _, c := range []struct {
		name, from string
		header     [2]string
		operator   bool
	}{
		{"the own machine", "127.0.0.1:1", [2]string{}, true},
		{"the own machine, IPv6", "[::1]:1", [2]string{}, true},
		{"another machine", "192.0.2.7:1", [2]string{}, false},
		{"a proxy here", "127.0.0.1:1", [2]string{"X-Forwarded-For", "192.0.2.7"}, false},
		{"the operator's token", "192.0.2.7:1", [2]string{"Authorization", "Bearer " + s.Token}, true},
		{"a wrong token", "192.0.2.7:1", [2]string{"Authorization", "Bearer " + strings.Repeat("f0", 32)}, false},
	} {
		r := httptest.NewRequest(http.MethodPost, "http://127.0.0.1/v1/detections", http.NoBody)
		r.RemoteAddr = c.from
		r.Header.Set(c.header[0], c.header[1])
		if got := s.grants(r, s.identify(r, bearerToken(r)), sender); got != c.operator {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}
