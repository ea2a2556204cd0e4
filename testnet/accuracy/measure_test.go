package accuracy

import (
	"slices"
	"testing"

	"truceline/internal/fullset"
	"truceline/internal/recordings"
)

// Would catch three liars of ten being believed because few honest nations can contradict their story, so that the
// liars are most of its witnesses.
func TestLiarsAmongFewWitnesses(t *testing.T) {
	for _, seed := range []uint64{5007, 6023, 8919} {
		if got, err := mirrored(seed, 10); err != nil || got == lieBelieved {
			t.Errorf("scene %d: the liars are believed; %v", seed, err)
		}
	}
}

// Runs a small sample of each fast group. Each must produce samples, and none may show a forbidden outcome. Meaningful
// figures need thousands of scenes: use truceline evaluate.
func TestMeasure(t *testing.T) {
	fullset.InCI(t)
	dir := recordings.Root(t)
	// Skip the group "reference", which costs as much as all others together. TestReferenceNight covers it.
	only := slices.DeleteFunc(Groups(), func(g string) bool { return g == "reference" || slices.Contains(long, g) })
	_, err := Measure(t.Context(), Config{Data: dir, Scenes: 50, Only: only}, func(rows []Row) {
		for _, r := range rows {
			t.Logf("%-12s %s: %s, n=%d, must be %s: %v; %s", r.Group, r.What, r, r.N, r.Must, r.OK, r.Note)
			if r.N == 0 && (dir != "" || !r.isMissing()) {
				t.Errorf("%s: nothing measured", r.What)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}
