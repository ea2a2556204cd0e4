package attribution

import (
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestWindOfLiars catches a false wind that only e of many nations report, chosen to move a gun across the line.
func TestWindOfLiars(t *testing.T) {
	t.Parallel()
	const n = 16
	j := newJudge(t, n, nil)
	for seed := range uint64(3) {
		for _, speed := range []int64{12_000, 16_000, 20_000} {
			for _, from := range []int64{1, 3_141_593} {
				w := worldtest.New(seed+1, n, 2*n, 10_000, 4_000)
				w.Weather(15_000)
				w.Shoot(500, 60, 100, worldtest.Howitzer, nil)
				for i := range w.At {
					if i%n < treaty.Resilience(n) {
						d := w.Base(i, 101)
						d.Status = &treaty.SensorStatus{
							System: "OK", RangeM: 15_000, HaveTemp: true, TempMC: 12_000,
							WindFrom: &treaty.Angle{Urad: from, SigmaUrad: 1000}, WindMmS: speed,
						}
						w.Add(w.Nation(i), d)
					}
				}
				for _, e := range j.Associate(of(w.Evidence)) {
					if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach && a.Party == "B" {
						t.Errorf("scene %d, %d mm/s: B is accused of A's gun", seed, speed)
					}
				}
			}
		}
	}
}
