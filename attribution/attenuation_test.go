package attribution

import (
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestFarWeapon catches a distant gun that is classified as a mortar because it is faint, or as a rocket because its
// pulse is stretched. Attenuation ranges from 0 to 3 dB/km, and every second sensor reports a launch. The class must be
// right or absent, and mostly right for guns and mortars without attenuation.
func TestFarWeapon(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 6, nil)
	for _, k := range []worldtest.Source{
		{Class: treaty.ClassArtillery, Level: 181, Period: 0.042, Reach: 15_000},
		{Class: treaty.ClassMortar, Level: 166, Period: 0.019, Reach: 9_000},
		{Class: treaty.ClassRocketArtillery, Level: 178, Period: 0.085, Reach: 15_000},
	} {
		for _, loss := range []float64{0, 1.5, 3} {
			right, vague := 0, 0
			n := worldtest.Scenes(t, 12)
			for seed := range n {
				w := worldtest.New(uint64(seed)+177, 6, 24, 16_000, 4_000)
				w.Weather(15_000)
				x := (w.Rand.Float64() - 0.5) * 6_000
				w.Shoot(x, 2500, 100, k, nil)
				w.Carry(x, 2500, loss)
				for i := range w.Evidence {
					if d := w.Evidence[i].Detection; d.Arrival != nil && i%2 == 0 {
						d.Class = treaty.ClassLaunch
					}
				}
				for _, e := range j.Associate(of(w.Evidence)) {
					a := j.Assess(of(w.Evidence), e)
					check(t, a)
					switch a.Class {
					case k.Class:
						right++
					case treaty.ClassLaunch, treaty.ClassUndetermined:
						vague++
					default:
						t.Errorf("%v, %v dB/km, scene %d: called %v", k.Class, loss, seed, a.Class)
					}
				}
			}
			t.Logf("%-17v %.1f dB/km: %d named, %d not", k.Class, loss, right, vague)
			if loss == 0 && k.Class != treaty.ClassRocketArtillery && right < n/2 {
				t.Errorf("%v: only %d of %d named", k.Class, right, n)
			}
		}
	}
}
