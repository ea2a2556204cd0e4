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

// On reports whether the full set of tests is enabled.
func On() bool { return os.Getenv(Variable) != "" }

// Only skips the test unless the full set of tests is enabled. `why` is shown in the skip message.
func Only(t testing.TB, why string) {
	t.Helper()
	if !On() {
		t.Skipf("%s: %s=1 runs it", why, Variable)
	}
}

// InCI skips a test that takes about a second or more, unless the full set is enabled or the variable CI is set, as
// `.ci/run` does.
func InCI(t testing.TB) {
	t.Helper()
	if os.Getenv("CI") == "" && !On() {
		t.Skip("is slow: CI=1 runs it, as .ci/run does")
	}
}

// OldestBeside is the commit of the oldest release whose nodes can share a network with this version. Before changing
// it to a later commit, instruct operators to upgrade to an intermediate release first.
const OldestBeside = "b237410b"

// HasCommit reports whether the git repository contains a commit. A source tree without history cannot build older
// releases.
func HasCommit(commit string) bool {
	return exec.Command("git", "cat-file", "-e", commit+"^{commit}").Run() == nil
}

// Build builds the truceline program from the given commit, in the folder `dir`. It returns the program's path.
func Build(commit, dir string) (program string, err error) {
	program = filepath.Join(dir, "truceline")
	build := exec.Command("sh", "-ec", `git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"
		go build -C "$2" -o "$3" truceline/cli/truceline`, "build", commit, dir, program)
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the program of commit %s: %w %s", commit, err, out)
	}
	return program, nil
}
