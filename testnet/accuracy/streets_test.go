package accuracy

import (
	"testing"

	"truceline/internal/fullset"
)

// Would catch a search that mislocates shots heard by a few microphones among echoes, or takes a chance fit for a shot.
func TestStreets(t *testing.T) {
	fullset.InCI(t)
	rows, err := streets(t.Context(), &run{Config: Config{Scenes: 1500}})
	if err != nil {
		t.Fatal(err)
	}
	if r := rows[0]; r.N < 100 || r.Value < 93 {
		t.Errorf("%.1f %% of %d shots are placed within 15 m (%s)", r.Value, r.N, r.Note)
	}
}
