package finality

import (
	"slices"
	"testing"
	"time"

	"truceline/treaty"
)

// The leader starts a height every 300 ms, and forwards the cosignatures to one nation or to none. Would catch a timer
// that every height restarts, and nations that each broadcast the cosignature of a different size.
func TestKeptCosignatures(t *testing.T) {
	const pace = 300 * time.Millisecond
	for _, favoured := range []int{0, 1} {
		w, err := newWorld(4, 2*time.Second, true)
		check := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		check(err)
		leader := w.nodes[0]
		deliver := func() {
			for ; len(w.wire) > 0; w.wire = w.wire[1:] {
				l := w.wire[0]
				kept := l.from == leader && slices.Contains([]string{"cosignature", "cosigned"}, l.kind)
				if !kept || l.to == w.nodes[favoured] {
					check(w.arrive(l))
				}
			}
		}
		var certified []treaty.Checkpoint
		for height := 1; height <= 40; height++ {
			for _, s := range w.nodes {
				s.applied = height
				check(w.carry(s, s.m.Lead(w.now, leader.nation)))
			}
			deliver()
			certified = append(certified, w.nodes[1].last.Checkpoint)
			check(w.tick(pace))
			deliver()
			for _, s := range w.nodes[1:] {
				if due := height - 1 - int(4*time.Second/pace); due >= 0 && s.noted < certified[due].Size {
					t.Fatalf("favoured p%d: %s has cosigned size %d at height %d", favoured, s.label, s.noted, height)
				}
			}
		}
	}
}
