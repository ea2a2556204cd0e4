package adapter

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/internal/fullset"
	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// shell makes a source of a shell script.
func shell(t *testing.T, log io.Writer, script string, args ...string) *Source {
	t.Helper()
	return shellFor(t, time.Minute, log, script, args...)
}

// shellFor is like shell, but sets the grace period. On a busy machine even a well-behaved script may need a second to
// exit.
func shellFor(t *testing.T, grace time.Duration, log io.Writer, script string, args ...string) *Source {
	t.Helper()
	s := New(Config{
		Command: append([]string{"/bin/sh", "-c", script, "sh"}, args...), Dir: t.TempDir(), Cut: sensorio.CutNDJSON,
		Grace: grace, Log: slog.New(slog.NewTextHandler(log, nil)),
	})
	t.Cleanup(func() { _ = s.Close() })
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	return s
}

func next(t *testing.T, s *Source) (string, sensorio.Ack) {
	t.Helper()
	raw, ack, err := s.Read(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return string(raw.Bytes), ack
}

// Would catch an acknowledgement of a line that is not stored, a missing one, and a wrong number. The script echoes the
// acknowledgements that it receives.
func TestAcknowledge(t *testing.T) {
	s := shell(t, io.Discard, `read hello; echo "$hello"; echo; echo two; while read word n; do echo "$word $n"; done`)
	first, ack1 := next(t, s)
	second, ack3 := next(t, s)
	if first != "hello 1" || second != "two" {
		t.Errorf("%q, %q", first, second)
	}
	if err := errors.Join(ack1(t.Context(), nil), ack3(t.Context(), nil)); err != nil {
		t.Fatal(err)
	}
	told, _ := next(t, s)
	if told == "ack 1" { // the two acknowledgements may be merged
		told, _ = next(t, s)
	}
	if told != "ack 2" { // the empty line does not count as a message
		t.Errorf("told %q", told)
	}
	_, ack := "", sensorio.Ack(nil)
	s2 := shell(t, io.Discard, `echo one; echo two; cat >&2`)
	_, ack = next(t, s2)
	_, later := next(t, s2)
	if err := errors.Join(ack(t.Context(), errors.New("no room"))); err == nil {
		t.Error("a line that was not kept is passed over")
	}
	if err := later(t.Context(), nil); err == nil {
		t.Error("a line behind one that was not kept is acknowledged")
	}
	if _, _, err := s2.Read(t.Context()); err == nil {
		t.Error("the source goes on behind a line that was not kept")
	}
}

// Would catch a program that outlives its source, alone or through a child, and an end that is not noticed. The
// children hold the program's output open: Close returns only when that is shut.
func TestEnd(t *testing.T) {
	fullset.InCI(t)
	for name, c := range map[string]struct {
		script string
		grace  time.Duration
	}{
		"ends by itself":           {`echo x; exit 3`, time.Minute},
		"ends and leaves a child":  {`sleep 1000 & echo x; exit 3`, time.Minute},
		"its child left the group": {`setsid sh -c 'echo x; : >left; exec sleep 10' & until [ -e left ]; do sleep 0.01; done; exit 3`, time.Second},
	} {
		s := shellFor(t, c.grace, io.Discard, c.script)
		next(t, s)
		if _, _, err := s.Read(t.Context()); !errors.Is(err, sensorio.ErrNotConnected) || !strings.Contains(err.Error(), "exit status 3") {
			t.Errorf("%s: %v", name, err)
		}
		if err := s.Close(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for name, script := range map[string]string{
		"ends with its stdin":  `echo x; cat >/dev/null`,
		"is deaf":              `trap "" TERM INT HUP; echo x; while :; do sleep 1000; done`,
		"is deaf with a child": `trap "" TERM; (trap "" TERM; sleep 1000) & echo x; while :; do sleep 1000; done`,
	} {
		var log bytes.Buffer
		deaf, grace := strings.Contains(name, "deaf"), time.Minute
		if deaf {
			grace = 100 * time.Millisecond
		}
		s := shellFor(t, grace, &log, script)
		next(t, s)
		r := s.run
		if err := s.Close(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		select {
		case <-r.exited:
		default:
			t.Errorf("%s: it still runs", name)
		}
		if killed := strings.Contains(log.String(), "is killed"); killed != deaf {
			t.Errorf("%s: killed %v", name, killed)
		}
	}
	bad := New(Config{
		Command: []string{"/nowhere/adapter"}, Cut: sensorio.CutNDJSON,
		Log: slog.New(slog.DiscardHandler),
	})
	if err := bad.Connect(t.Context()); err == nil || !strings.Contains(err.Error(), "/nowhere/adapter") {
		t.Errorf("%v", err)
	}
	if err := bad.Close(); err != nil {
		t.Error(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "run"), []byte("#!/bin/sh\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for program, missing := range map[string]bool{
		"/nowhere/adapter": true, "./run": false, "./walk": true, "sh": false,
		"no-such-program": true,
	} {
		if err := New(Config{Command: []string{program}, Dir: dir}).Missing(); (err != nil) != missing {
			t.Errorf("%s: %v", program, err)
		}
	}
}

// Would catch an unbounded line, stderr output that floods the log, and a secret in the node's environment that the
// adapter sees.
func TestBounds(t *testing.T) {
	t.Setenv("NODE_SECRET", "x")
	var log bytes.Buffer
	s := shell(t, &log, `echo "$NODE_SECRET$LANG"; head -c 1000000 /dev/zero; echo; i=0; while [ $i -lt 2000 ]; do echo "oh no $i" >&2; i=$((i+1)); done; echo end`)
	if got, _ := next(t, s); got != "C.UTF-8" {
		t.Errorf("the environment shows %q", got)
	}
	if got, _ := next(t, s); len(got) != ndjson.MaxLine+1 {
		t.Errorf("a line of %d bytes", len(got))
	}
	if got, _ := next(t, s); got != "end" {
		t.Errorf("%q", got)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(log.String(), "oh no"); n < stderrBurst || n > 2*stderrBurst {
		t.Errorf("%d complaints in the log", n)
	}
}

// hands collects the detections that an intake hands over.
type hands struct {
	mu  sync.Mutex
	got map[string]int
	new chan struct{}
}

func (h *hands) take(_ context.Context, ds []treaty.Detection) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for i := range ds {
		h.got[ds[i].NativeID]++
	}
	select {
	case h.new <- struct{}{}:
	default:
	}
	return nil
}

// until runs an intake with the source until ready returns true, and returns the intake's statistics.
func (h *hands) until(t *testing.T, fs vfs.FS, cfg Config, ready func() bool) sensorio.Stats {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	l, err := rawlog.Open(rawlog.Config{FS: fs, Dir: "raw", Log: log})
	if err != nil {
		t.Fatal(err)
	}
	in, err := sensorio.NewIntake(sensorio.IntakeConfig{
		RawLog: l, Clock: sensorio.RealClock(), Registerer: prometheus.NewRegistry(), Log: log, Hand: h.take,
		Sources: []sensorio.SourceConfig{{
			ID: "east", Source: New(cfg), Decoder: sensorio.NDJSON{},
			Sensors: []treaty.SensorID{"acoustic:1*"},
		}},
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	done := make(chan error, 1)
	go func() { done <- in.Run(ctx) }()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for !ready() {
		select {
		case <-h.new:
		case <-tick.C: // ready may also depend on state other than the handed-over detections
		case <-ctx.Done():
			t.Fatalf("not ready after a minute: %+v", in.Stats())
		}
	}
	stats := in.Stats()
	cancel()
	if err := errors.Join(<-done, l.Close()); err != nil {
		t.Fatal(err)
	}
	return stats
}

func (h *hands) count() int { h.mu.Lock(); defer h.mu.Unlock(); return len(h.got) }

// Would catch a program that is not restarted after it dies, and a line that is lost or duplicated by the restart. The
// script dies three times before it reads an acknowledgement, and resends all lines each time.
func TestRestart(t *testing.T) {
	dir := t.TempDir()
	var lines []string
	for i := range 3 {
		d := treaty.Detection{
			Sensor: "acoustic:1", NativeID: fmt.Sprint(i), Modality: treaty.ModalityAcoustic, Mode: treaty.ModeTest,
			Time: treaty.TimeQuantity{Value: 1e17, SigmaNs: 1000}, TimeSource: treaty.TimeGNSS,
			Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 1000},
			Class: treaty.ClassShot, Confidence: 500_000, Trust: treaty.TrustManual,
			Arrival: &treaty.Arrival{Phase: treaty.PhaseUnknown},
		}
		b, err := ndjson.Encode(&d)
		if err != nil {
			t.Fatal(err)
		}
		lines = append(lines, string(b))
	}
	if err := os.WriteFile(filepath.Join(dir, "lines"), []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	h := &hands{got: map[string]int{}, new: make(chan struct{}, 1)}
	runs := func() int { b, _ := os.ReadFile(filepath.Join(dir, "runs")); return bytes.Count(b, []byte("x")) }
	cfg := Config{
		Command: []string{"/bin/sh", "-c", `echo x >> runs; head -n $(wc -l < runs) lines; [ $(wc -l < runs) -lt 3 ] && kill -9 $$; cat > /dev/null`}, Dir: dir,
		Cut: sensorio.CutNDJSON, MediaType: sensorio.MediaNDJSON, Log: slog.New(slog.DiscardHandler),
	}
	h.until(t, vfs.NewMem(), cfg, func() bool { return h.count() == 3 })
	if runs() != 3 {
		t.Errorf("it ran %d times", runs())
	}
	for id, n := range h.got {
		if n != 1 {
			t.Errorf("detection %s was handed over %d times", id, n)
		}
	}
}

// Would catch an example that misleads authors of adapters. The test runs example/east.py, interrupts it and resumes
// it.
func TestExample(t *testing.T) {
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("python3 is not installed: example/east.py was not run")
	}
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	program, err := filepath.Abs("example/east.py")
	if err != nil {
		t.Fatal(err)
	}
	fs := vfs.NewMem()
	cfg := Config{
		Command: []string{python, program, "east.spool", "east.done"}, Dir: dir,
		Cut: sensorio.CutNDJSON, MediaType: sensorio.MediaNDJSON, Log: slog.New(slog.DiscardHandler),
	}
	h := &hands{got: map[string]int{}, new: make(chan struct{}, 1)}
	spool := "1700000000 91.5 270\n1700000001 88 271.5\nno reading\n1700000002 90 269\n"
	write("east.spool", spool)
	acknowledged := func() bool {
		b, _ := os.ReadFile(filepath.Join(dir, "east.done"))
		return string(b) == fmt.Sprint(len(spool))
	}
	if s := h.until(t, fs, cfg, func() bool { return h.count() == 3 && acknowledged() }); s.DeadLetters != 1 {
		t.Errorf("%d dead letters, want the one that is not a reading", s.DeadLetters)
	}
	spool += "1700000003 87 268\n"
	write("east.spool", spool)
	h.got = map[string]int{} // nothing was sealed: the intake hands the first three over again, from its log
	s := h.until(t, fs, cfg, func() bool { return h.count() == 4 && acknowledged() })
	if s.Sources[0].Kept != 1 {
		t.Errorf("%d lines after the restart, want the new one", s.Sources[0].Kept)
	}
	for id, n := range h.got {
		if n != 1 {
			t.Errorf("detection %s was handed over %d times", id, n)
		}
	}
}
