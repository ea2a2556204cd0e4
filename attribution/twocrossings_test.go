package attribution

import (
	"testing"

	"truceline/treaty"
)

// TestLiarJoinsNoCrossings catches two crossings that become one event, because liars report one between them.
func TestLiarJoinsNoCrossings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ honest, liars []int }{
		{[]int{1, 2, 3}, []int{0}}, {[]int{0, 1, 2}, []int{3}}, {[]int{0, 2, 3, 5, 6}, []int{1, 4}},
	} {
		for _, later := range []float64{0, 4, 20} {
			for _, apart := range []float64{280, 310} {
				j, w := watching(t, len(c.honest)+len(c.liars))
				cross := func(nations []int, x, after float64) {
					w.Sees(nations, treaty.ClassVehicle, "A", [2]float64{x, 60}, [2]float64{x, -60}, 10+after, 40+after)
				}
				cross(c.honest, 0, 0)
				cross(c.honest, apart+6*later, later)
				cross(c.liars, apart/2+3*later, later/2)
				breaches := 0
				for _, e := range j.Associate(of(w.Evidence)) {
					if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach && a.Party == "A" {
						breaches++
					}
				}
				if breaches != 2 {
					t.Errorf("liars %v, crossings %g m and %g s apart: %d breaches, want 2",
						c.liars, apart+6*later, later, breaches)
				}
			}
		}
	}
}
