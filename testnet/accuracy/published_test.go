package accuracy

import (
	"testing"

	"truceline/internal/recordings"
)

// Runs the cheap comparisons with published data, all of whose requirements must hold. Would catch a change of physics,
// geometry or measurement model that simulated scenes would not reveal.
func TestPublished(t *testing.T) {
	dir := recordings.Root(t)
	only := []string{"firing-table", "ewgeo", "geodesics"}
	if dir != "" {
		only = append(only, "border-strikes", "infrasound", "range-table", "atmosphere")
	}
	n := 0
	_, err := Measure(t.Context(), Config{Data: dir, Scenes: 1250, Only: only}, func(rows []Row) {
		for _, r := range rows {
			n++
			t.Logf("%-14s %s: %s, n=%d, must be %s: %v; %s", r.Group, r.What, r, r.N, r.Must, r.OK, r.Note)
			if !r.OK {
				t.Errorf("%s: %s, must be %s", r.What, r, r.Must)
			}
		}
	})
	if err != nil || n < 2*len(only)-2 {
		t.Errorf("%d rows: %v", n, err)
	}
}
