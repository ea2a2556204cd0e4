package run

import (
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"truceline/cli/internal/nodedir"
)

// Would catch a hung node that still sends heartbeats, and a slow start or a jump of the clock that counts as a hang.
func TestWatchdog(t *testing.T) {
	t.Setenv("NOTIFY_SOCKET", "")
	dir := t.TempDir()
	file := filepath.Join(dir, nodedir.RunningFile)
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		var w watchdog
		go w.run(t.Context(), func() { sendHeartbeat(dir, slog.New(slog.DiscardHandler)) })
		expect := func(state string, after time.Duration, want error) {
			time.Sleep(after)
			if _, err := checkHeartbeat(t.Context(), file); !errors.Is(err, want) {
				t.Errorf("%s: got %v, want %v", state, err, want)
			}
		}
		expect("the clock has jumped", 0, nil) // the file's time is real, the test's is fake
		expect("opening", 2*hungAfter, nil)
		var checks atomic.Uint64
		w.watch(func() uint64 { return checks.Add(1) })
		expect("running", 2*hungAfter, nil)
		stop := w.watch(checks.Load)
		expect("slow", hungAfter/2, nil)
		expect("hung", hungAfter, errHung)
		stop()
		expect("reopening", 0, nil)
	})
}

// Would catch a health check that ends an unrelated process.
func TestAbortSparesOtherPrograms(t *testing.T) {
	other := exec.Command("cat")
	stdin, err := other.StdinPipe()
	if err := errors.Join(err, other.Start()); err != nil {
		t.Fatal(err)
	}
	if abort(other.Process.Pid) == nil {
		t.Error("abort reports success")
	}
	if err := errors.Join(stdin.Close(), other.Wait()); err != nil {
		t.Error(err)
	}
}
