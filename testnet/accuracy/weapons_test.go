package accuracy

import (
	"testing"

	"truceline/internal/fullset"
)

// TestBreachNamesItsWeapon catches breaches that stop at the general clause though the shot was heard well, and those
// that name another weapon's.
func TestBreachNamesItsWeapon(t *testing.T) {
	fullset.InCI(t)
	_, err := Measure(t.Context(), Config{Scenes: 600, Only: []string{"weapons"}}, func(rows []Row) {
		for _, r := range rows {
			t.Logf("%s: %s, n=%d; %s", r.What, r, r.N, r.Note)
			if !r.OK || r.N < 10 {
				t.Errorf("%s: %s, n=%d, must be %s", r.What, r, r.N, r.Must)
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}
