package run

import (
	"strings"
	"syscall"
	"testing"

	"truceline/node"
)

// Would catch a node that starts although its listeners' connections could use up its file descriptors.
func TestOpenFiles(t *testing.T) {
	var before syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &before); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &before) }()
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: 3500, Max: before.Max}); err != nil {
		t.Skip(err)
	}
	if err := checkOpenFiles(&node.Config{Operator: ":1"}); err != nil {
		t.Errorf("with one listener: %v", err)
	}
	err := checkOpenFiles(&node.Config{Operator: ":1", Observe: ":2"})
	if err == nil || !strings.Contains(err.Error(), "needs 4096") {
		t.Errorf("with two listeners: %v", err)
	}
}
