package attribution

import (
	"math"
	"testing"

	"truceline/attribution/worldtest"
)

// TestRepeats catches a few sensors in clutter that miss three shots from one place, each too weak to detect alone. It
// also catches false shots that are accepted only because real ones came from the same place.
func TestRepeats(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 5, nil)
	const n = 100
	search := func(apart float64) (found, other int) {
		for seed := range n {
			w := worldtest.New(uint64(seed)+12_000, 5, 6, 900, 450)
			w.Sigma = 0.002
			for k := range 3 {
				w.Shoot(float64(k)*apart, 60, 4+0.8*float64(k), rifle, everyone)
			}
			w.Clutter(22, 10)
			for _, e := range j.Associate(of(w.Evidence)) {
				v := w.Frame.Local(e.Position)
				k := math.Round((e.Time.Sub(w.Start).Seconds() - 4) / 0.8)
				if k >= 0 && k < 3 && math.Hypot(v[0]-k*apart, v[1]-60) < 50 {
					found++
				} else {
					other++
				}
			}
		}
		return found, other
	}
	one, made := search(0)
	three, more := search(150)
	t.Logf("of %d shots %d found from one place, %d from three; %d and %d made up", 3*n, one, three, made, more)
	if one < 3*n*85/100 || one < 4*three || three < n/2 || made > n/8 {
		t.Errorf("of %d shots from one place %d are found, %d from three places; %d are made up", 3*n, one, three, made)
	}
}
