package coverage

import (
	"testing"
)

// Would catch a run of kilometres that begins or ends at the wrong place.
func TestCoveredKm(t *testing.T) {
	if got := coveredKm([]int{0, 0, 2, 0, 9}); got != "km 0 to 2, km 3 to 4" {
		t.Errorf("%q", got)
	}
	if got := coveredKm([]int{1}); got != "nowhere" {
		t.Errorf("%q", got)
	}
}
