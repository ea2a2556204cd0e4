//go:build linux

package testnet_test

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet"
	"truceline/treaty"
)

// A nation runs two nodes from copies of one folder, and ignores the warning about a second instance. The ledger must
// convict that nation and no other, finality must continue, and both processes must stop with the testnet. Would catch
// a clone that never starts or does not attack, and one that outlives `down`.
func TestCloner(t *testing.T) {
	fullset.Only(t, "starts processes")
	l := newLab(t, 4, "", "4=cloner")
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	must(t, l.p.Clone(ctx))
	s := l.p.Seats[3]
	copied := s
	copied.Dir += "-copy"
	t.Cleanup(func() {
		if t.Failed() {
			showLog(t, copied)
		}
	})
	both := []*testnet.Client{l.seen[s.Nation].c, awaitClient(ctx, t, copied)}
	var want []treaty.Hash
	for convicted := false; !convicted; {
		for _, c := range both { // both nodes use the nation's next record number
			ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
			_, _ = c.Remark(ctx, "from "+c.Operator) // a node that has seen the other's record refuses
			cancel()
		}
		for _, o := range l.honest {
			if id, err := l.remark(o, "the others go on"); err == nil {
				want = append(want, id)
			}
		}
		ch, err := testnet.HTTPChain(ctx, l.seen[l.honest[0].Nation].c)
		convicted = err == nil && convictedIn(ch)[s.Nation] > 0
		if !wait(ctx) {
			t.Fatalf("%s runs twice and no ledger convicts it: %v", s.Nation, err)
		}
	}
	l.say("convicted")
	if n := l.p.Nodes(s); n != 2 {
		t.Errorf("%d nodes of %s run, want 2", n, s.Nation)
	}
	if len(want) == 0 {
		t.Error("no honest nation took a record")
	}
	l.awaitFinal(ctx, "what the honest say meanwhile", want, l.honest)
	l.end()
	must(t, l.p.Down(t.Context()))
	for left := processesOf(t, l.p.Dir); len(left) > 0; left = processesOf(t, l.p.Dir) {
		if !wait(ctx) {
			t.Fatalf("after down: %q", left)
		}
	}
}

// awaitClient waits for a node's running.json, which lists the ports that the kernel chose, and returns a client.
func awaitClient(ctx context.Context, t *testing.T, s testnet.Seat) *testnet.Client {
	t.Helper()
	for {
		var at struct{ Observe, Operator string }
		b, err := os.ReadFile(filepath.Join(s.Dir, "running.json"))
		if err == nil && json.Unmarshal(b, &at) == nil {
			c := testnet.NewClient(s.Nation, at.Observe, at.Operator)
			c.Dir = s.Dir
			t.Cleanup(c.Close)
			return c
		}
		if !wait(ctx) {
			t.Fatalf("%s does not say where it runs: %v", s.Dir, err)
		}
	}
}

// processesOf returns the command lines of all nodes that run from a testnet's folder. It does not rely on pid files.
func processesOf(t *testing.T, dir string) (lines []string) {
	t.Helper()
	all, err := filepath.Glob("/proc/[0-9]*/cmdline")
	must(t, err)
	for _, f := range all {
		b, _ := os.ReadFile(f) // the process may have exited meanwhile
		if line := strings.ReplaceAll(string(b), "\x00", " "); strings.Contains(line, "node run --dir "+dir) {
			lines = append(lines, line)
		}
	}
	return lines
}
