package client

import (
	"strings"
	"testing"

	"truceline/internal/durable"
)

// A node holds its folder without a running.json while it reopens for a successor. Would catch the advice to start a
// second node then.
func TestStartingNodeIsNotTakenForStopped(t *testing.T) {
	dir := t.TempDir()
	if _, err := operatorAddress(dir); err == nil || !strings.Contains(err.Error(), "start it") {
		t.Errorf("without a node: %v", err)
	}
	lock, err := durable.LockDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Unlock()
	if _, err := operatorAddress(dir); err == nil || !strings.Contains(err.Error(), "try again") {
		t.Errorf("while the folder is held: %v", err)
	}
}
