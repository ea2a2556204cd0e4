package accuracy

import (
	"math/rand/v2"
	"testing"
)

// Would catch an interval that treats the shots of one night as independent. If nights differ, such an interval misses
// the true share in far more than 5 % of the trials.
func TestShareOverNights(t *testing.T) {
	const experiments, truth = 200, 80
	rng := rand.New(rand.NewPCG(1, 2))
	overNights, overShots, width := 0, 0, 0.0
	for range experiments {
		nights := make([]part, 20)
		var all part
		for i := range nights {
			odds := 0.6 + 0.4*rng.Float64()
			for nights[i].n = 0; nights[i].n < 50; nights[i].n++ {
				if rng.Float64() < odds {
					nights[i].k++
				}
			}
			all.k, all.n = all.k+nights[i].k, all.n+nights[i].n
		}
		r := shareOverNights(nights)
		width += (r.High - r.Low) / experiments
		if r.Low <= truth && truth <= r.High {
			overNights++
		}
		if off := r.Value - truth; max(off, -off) < 2.5 { // 2.5 is about half the binomial interval for 1,000 shots
			overShots++
		}
	}
	if overNights < experiments*93/100 || overShots > experiments*80/100 || width > 14 {
		t.Errorf("of %d intervals %d hold the truth over nights, %d over shots; mean width %.1f", experiments,
			overNights, overShots, width)
	}
	if r := shareOverNights([]part{{50, 50}, {50, 50}, {0, 0}}); r.N != 100 || r.Low != share(2, 2).Low {
		t.Errorf("two flawless nights are two samples: %+v", r)
	}
}
