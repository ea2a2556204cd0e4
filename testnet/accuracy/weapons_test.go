package accuracy

import (
	"testing"

	"truceline/internal/fullset"
)

// Would catch a well-heard shot whose breach cites only the general clause, or another weapon's clause.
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
