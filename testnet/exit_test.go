package testnet

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
)

// Would catch an operator who is told the last line of yesterday's log as the reason why a node has ended: it gives up
// its folder a moment before it says why.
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
	ended(t.Context(), dir)
	if syscall.Kill(pid, 0) == nil {
		t.Error("its process runs still")
	}
}
