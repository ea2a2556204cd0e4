package weapon

import (
	"math"
	"testing"

	"truceline/treaty"
)

// Would catch a trend with distance that is not removed, a slope that one liar controls, and an understated sigma.
func TestPath(t *testing.T) {
	p := pathTrend{mean: -1.5, sigma: 1, scatter: 8}
	var honest []reading
	for i := range 12 {
		km := 1 + float64(i)/2
		honest = append(honest, reading{treaty.Nation([]string{"AUT", "BEL", "CZE", "DNK"}[i%4]), km, 120 - 2*(km-1)})
	}
	near := func(name string, rs []reading, value, off float64) feature {
		t.Helper()
		f := estimateAt1km(rs, p)
		if !f.ok || math.Abs(f.value-value) > off {
			t.Errorf("%s: %.2f, want %.0f within %.1f", name, f.value, value, off)
		}
		return f
	}
	all := near("honest", honest, 120, 2)
	// One reading has a scatter of 8 dB, and a slope error of 1 dB/km over 5.5 km. Twelve readings reduce both errors.
	one := near("one reading", honest[11:], 120-11+5.5*1.5, 0.1)
	if math.Abs(one.sigma-9.7) > 0.1 || math.Abs(all.sigma-3.1) > 0.1 {
		t.Errorf("one reading at 6.5 km is off by %.2f, all of them by %.2f", one.sigma, all.sigma)
	}
	liar := append([]reading{{"EST", 9, 400}}, honest...)
	near("with a liar", liar, 120, 10)
	if f := estimateAt1km(nil, p); f.ok {
		t.Error("nothing was heard, and it says something")
	}
}
