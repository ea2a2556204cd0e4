package verify

import (
	"slices"
	"testing"
)

// Would catch coverage that is reported at the wrong kilometres, and an uncovered piece that is shown as covered.
func TestPieces(t *testing.T) {
	for want, hours := range map[string][]int{
		"no claim": {0, 0, 0},
		"km 0 to 20: 24 of 24 hours, km 20 to 30: 3 of 24 hours, elsewhere no claim": {24, 24, 3, 0},
	} {
		got := ""
		for i, p := range pieces(hours) {
			if i > 0 {
				got += ", "
			}
			got += p
		}
		if got != want {
			t.Errorf("%v: %q, want %q", hours, got, want)
		}
	}
	if got := pieces([]int{24, 24}); !slices.Equal(got, []string{"km 0 to 20: 24 of 24 hours"}) {
		t.Errorf("a line that is covered whole: %q", got)
	}
}
