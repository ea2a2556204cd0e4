package accuracy

import (
	"slices"
	"testing"

	"truceline/internal/fullset"
	"truceline/internal/recordings"
)

// Scenes in which three liars of ten once were believed: few others could confuse their story with what they heard, so
// most of its witnesses were liars (attribution listeners). Catches that.
func TestLiarsAmongFewWitnesses(t *testing.T) {
	for _, seed := range []uint64{5007, 6023, 8919} {
		if got, err := mirrored(seed, 10); err != nil || got == told {
			t.Errorf("scene %d: the liars are believed; %v", seed, err)
		}
	}
}

// A small sample of every measure: each must be measured at all, and what may never happen must not happen here either.
// The figures themselves need thousands of scenes: truceline evaluate.
func TestMeasure(t *testing.T) {
	fullset.InCI(t)
	dir := recordings.Root(t)
	// TestReferenceNight plays the reference, which costs as much as all others together.
	only := slices.DeleteFunc(Groups(), func(g string) bool { return g == "reference" || slices.Contains(long, g) })
	_, err := Measure(t.Context(), Config{Data: dir, Scenes: 50, Only: only}, func(rows []Row) {
		for _, r := range rows {
			t.Logf("%-12s %s: %s, n=%d, must be %s: %v; %s", r.Group, r.What, r, r.N, r.Must, r.OK, r.Note)
			if r.N == 0 && (dir != "" || r.Must != "be measured") {
				t.Errorf("%s: nothing measured", r.What)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}
