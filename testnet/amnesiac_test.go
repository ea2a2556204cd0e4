//go:build linux

package testnet_test

import (
	"os"
	"path/filepath"
	"testing"

	"truceline/internal/fullset"
)

// A node's process is killed, restarts, and signs a second, different vote for its last step. The other nations must be
// unaffected. Would catch an amnesiac that loses the vote to contradict with its process, which the simulator cannot
// show.
func TestAmnesiacProcess(t *testing.T) {
	fullset.Only(t, "starts processes")
	l := newLab(t, 4, "", "4=amnesiac")
	s := l.p.Seats[3]
	for range 2 {
		l.expectFinality("it votes", l.honest)
		must(t, l.p.Kill(t.Context(), s))
		if said, err := os.ReadFile(filepath.Join(s.Dir, "amnesiac")); err != nil || len(said) == 0 {
			t.Fatalf("the amnesiac has stored no vote to contradict: %v", err)
		}
		must(t, l.p.Restart(t.Context(), s))
		l.expectFinality("it votes again, differently", l.honest)
	}
	l.end()
}
