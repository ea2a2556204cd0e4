package testnet

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// Would catch an old log line being reported as the reason why a node exited: a node unlocks its folder shortly before
// it logs the reason.
func TestReasonIsAwaited(t *testing.T) {
	dir := t.TempDir()
	cmd := exec.Command("sleep", "0.2")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() { _ = cmd.Wait() }()
	pid := cmd.Process.Pid
	if err := os.WriteFile(filepath.Join(dir, pidName), []byte(strconv.Itoa(pid)+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	awaitExit(t.Context(), dir)
	if syscall.Kill(pid, 0) == nil {
		t.Error("awaitExit returned while the process was still running")
	}
}

// Would catch a message that depends on whether a failing node was seen to lock its folder.
func TestRestartReportsAnImmediateExit(t *testing.T) {
	p := &Processes{Program: "false"}
	err := p.Restart(t.Context(), Seat{Nation: "XAL", Dir: t.TempDir()})
	if err == nil || !strings.Contains(err.Error(), "the node of XAL has exited again") {
		t.Error(err)
	}
}
