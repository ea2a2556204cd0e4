// Package fullset marks tests that are too slow for `go test ./...`, or that a busy machine can upset. `.ci/run full`
// and TRUCELINE_FULL=1 run them.
package fullset

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Variable is the environment variable that turns the full set on.
const Variable = "TRUCELINE_FULL"

// On reports whether the full set is wanted.
func On() bool { return os.Getenv(Variable) != "" }

// Only skips a test that is part of the full set where that is not wanted; why says what it takes.
func Only(t testing.TB, why string) {
	t.Helper()
	if !On() {
		t.Skipf("%s: %s=1 runs it", why, Variable)
	}
}

// InCI skips a test that computes for many seconds, unless the variable CI is set, as by every `.ci/run`, or the full
// set is wanted.
func InCI(t testing.TB) {
	t.Helper()
	if os.Getenv("CI") == "" && !On() {
		t.Skip("takes many seconds: CI=1 runs it, as .ci/run does")
	}
}

// OldestBeside is the commit of the oldest release whose nodes work in one network with those of this tree. Whoever
// moves it on tells the operators to upgrade to a release in between first.
const OldestBeside = "2b6a075"

// HasCommit reports whether git knows a commit: a source tree without its history has no older programs.
func HasCommit(commit string) bool {
	return exec.Command("git", "cat-file", "-e", commit+"^{commit}").Run() == nil
}

// Build builds the program as it was at a commit, in a folder of its own.
func Build(commit, dir string) (program string, err error) {
	program = filepath.Join(dir, "truceline")
	build := exec.Command("sh", "-ec", `git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"
		go build -C "$2" -o "$3" truceline/cli/truceline`, "build", commit, dir, program)
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the program of commit %s: %w %s", commit, err, out)
	}
	return program, nil
}
