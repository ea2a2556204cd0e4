package attribution

import (
	"math"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestSecondPlace catches an error region that covers only one of two mirror positions, which a row of sensors cannot
// distinguish.
func TestSecondPlace(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, nil)
	seconds := 0
	for seed := range uint64(20) {
		w := worldtest.New(seed+26_000, 5, 0, 0, 0)
		for i := range 6 {
			w.At = append(w.At, ground.Vec{float64(i)*1500 - 3750, 20 * w.Rand.Float64(), 0})
		}
		w.Weather(12_000)
		w.Shoot(500, 2500, 100, worldtest.Howitzer, nil)
		for _, e := range j.Associate(of(w.Evidence)) {
			v := w.Frame.Local(e.Position)
			ee, en, nn := float64(e.Covariance.EE)/1e6, float64(e.Covariance.EN)/1e6, float64(e.Covariance.NN)/1e6
			for _, m := range e.Mixture[1:] {
				if m.Weight < 50_000 {
					continue
				}
				seconds++
				o := w.Frame.Local(m.Position)
				dx, dy := o[0]-v[0], o[1]-v[1]
				if far := (nn*dx*dx - 2*en*dx*dy + ee*dy*dy) / (ee*nn - en*en); far > 5.991 {
					t.Errorf("scene %d: a place as likely as %d in a million is %.0f m outside of the region, %.1f sigmas off", seed, m.Weight, math.Hypot(dx, dy), math.Sqrt(far))
				}
			}
		}
	}
	if seconds < 10 {
		t.Errorf("only %d of 20 shots may have been at a second place", seconds)
	}
}

// TestSharpPicks catches an error region that shrinks because the arrivals agree better than their stated errors.
// Unknown wind and temperature shift all of them together.
func TestSharpPicks(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	in, all := 0, 0
	for seed := range 120 {
		w := worldtest.New(uint64(seed)+21_000, 6, 12, 14_000, 4_000)
		w.Weather(15_000)
		x, y := (w.Rand.Float64()-0.5)*10_000, 5000+3000*w.Rand.Float64()
		c := 331.3 * math.Sqrt(1+w.Temp/273.15) * (1 + 0.004*w.Rand.NormFloat64())
		we, wn := 2*w.Rand.NormFloat64(), 2*w.Rand.NormFloat64()
		for i, a := range w.At {
			dx, dy := a[0]-x, a[1]-y
			r := num.Norm3(dx, dy, a[2])
			w.Arrival(i, 100+r/(c+(we*dx+wn*dy)/r), treaty.ClassUndetermined, 100, 0.05)
		}
		for _, e := range j.Associate(of(w.Evidence)) {
			v := w.Frame.Local(e.Position)
			dx, dy := v[0]-x, v[1]-y
			ee, en, nn := float64(e.Covariance.EE)/1e6, float64(e.Covariance.EN)/1e6, float64(e.Covariance.NN)/1e6
			all++
			if (nn*dx*dx-2*en*dx*dy+ee*dy*dy)/(ee*nn-en*en) < 5.991 {
				in++
			}
		}
	}
	t.Logf("of %d shots %d are in their 95 %% regions", all, in)
	if all < 100 || in < all*95/100 {
		t.Errorf("of %d shots only %d are in their 95 %% regions", all, in)
	}
}

// TestAllOff catches an error region of one metre around a shot heard by forty sensors that share a position error of a
// few metres.
func TestAllOff(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 6, nil)
	in, all := 0, 0
	for seed := range 60 {
		w := worldtest.New(uint64(seed)+25_000, 6, 40, 1600, 800)
		w.Sigma = 0.002
		w.Weather(2000)
		off := [2]float64{2.5 * w.Rand.NormFloat64(), 2.5 * w.Rand.NormFloat64()}
		w.Shoot(off[0], 60+off[1], 4, rifle, everyone)
		for _, e := range j.Associate(of(w.Evidence)) {
			v := w.Frame.Local(e.Position)
			dx, dy := v[0], v[1]-60
			ee, en, nn := float64(e.Covariance.EE)/1e6, float64(e.Covariance.EN)/1e6, float64(e.Covariance.NN)/1e6
			all++
			if (nn*dx*dx-2*en*dx*dy+ee*dy*dy)/(ee*nn-en*en) < 5.991 {
				in++
			}
		}
	}
	t.Logf("of %d shots %d are in their 95 %% regions", all, in)
	if all < 55 || in < all*9/10 {
		t.Errorf("of %d shots only %d are in their 95 %% regions", all, in)
	}
}

// TestHandfuls catches one gun that becomes several events, each kilometres off, because each group of four stations is
// treated as a separate array.
func TestHandfuls(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, nil)
	for seed := range uint64(8) {
		w := worldtest.New(seed+22_000, 5, 0, 0, 0)
		for i := range 16 {
			w.At = append(w.At, ground.Vec{
				float64(i/4)*7000 - 10_500 + 600*w.Rand.Float64(),
				3000*w.Rand.Float64() - 1500 + 600*w.Rand.Float64(), 0,
			})
		}
		w.Weather(12_000)
		w.Shoot(500, 2500, 100, worldtest.Howitzer, nil)
		es := j.Associate(of(w.Evidence))
		if len(es) != 1 {
			t.Errorf("scene %d: one gun is %d events", seed, len(es))
			continue
		}
		if v := w.Frame.Local(es[0].Position); math.Hypot(v[0]-500, v[1]-2500) > 400 {
			t.Errorf("scene %d: %.0f m off, of %d arrivals", seed, math.Hypot(v[0]-500, v[1]-2500), len(es[0].Members))
		}
	}
}

// TestOtherPitch catches a rifle's arrival that is assigned to a mortar because it comes at the mortar's predicted
// time.
func TestOtherPitch(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, nil)
	taken := 0
	for seed := range uint64(20) {
		w := worldtest.New(seed+23_000, 5, 6, 8_000, 3_000)
		w.Weather(12_000)
		w.Shoot(500, 2500, 100, worldtest.Source{Class: treaty.ClassMortar, Level: 166, Period: 0.02, Reach: 15_000}, func(i int) bool {
			return i > 0
		})
		w.Arrival(0, 100+math.Hypot(w.At[0][0]-500, w.At[0][1]-2500)/338, treaty.ClassUndetermined, 90, 0.002)
		last := w.Evidence[len(w.Evidence)-1].Ref
		for _, e := range j.Associate(of(w.Evidence)) {
			for _, m := range e.Members {
				if m == last {
					taken++
				}
			}
		}
	}
	if taken > 0 {
		t.Errorf("%d of 20 rifles are taken for the mortar", taken)
	}
}

// TestWalls catches a shot that is located from reflections. Three of six sensors hear an echo that fits a wrong
// position as well as the direct sound fits the right one.
func TestWalls(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, nil)
	right := 0
	for seed := range uint64(40) {
		w := worldtest.New(seed+24_000, 5, 6, 1200, 600)
		w.Sigma = 0.002
		other := ground.Vec{90, -60, 0}
		for i, a := range w.At {
			way, round := num.Norm3(a[0], a[1], a[2]), num.Norm3(a[0]-other[0], a[1]-other[1], a[2])
			direct := 4 + way/337.5 + 0.010*w.Rand.NormFloat64()
			w.Arrival(i, direct, treaty.ClassUndetermined, 100, 0.002)
			if back := 4.09 + round/337.5; back > direct+0.04 { // the closest fit that chance could produce
				w.Arrival(i, back, treaty.ClassUndetermined, 100, 0.002)
			}
		}
		for _, e := range j.Associate(of(w.Evidence)) {
			if v := w.Frame.Local(e.Position); math.Hypot(v[0], v[1]) < 30 {
				right++
			}
		}
	}
	t.Logf("of 40 shots between walls %d are placed within 30 m", right)
	if right < 38 {
		t.Errorf("of 40 shots between walls only %d are placed within 30 m", right)
	}
}

// TestBearingsThatAgree catches a region that shrinks because the bearings of a few infrasound arrays happen to cross
// in one point.
func TestBearingsThatAgree(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, nil)
	in, all := 0, 0
	for seed := range uint64(300) {
		w := worldtest.New(seed+25_000, 5, 1, 0, 0)
		from := ground.Vec{20_000 * w.Rand.Float64(), 5000, 0}
		for i := range 3 + w.Rand.IntN(3) {
			far, az := 40_000+80_000*w.Rand.Float64(), 2*math.Pi*w.Rand.Float64()
			array := ground.Vec{far * math.Sin(az), far * math.Cos(az), 0}
			way := num.Norm3(array[0]-from[0], array[1]-from[1], 0)
			w.Witness(i, array, 1000+way/(300+20*w.Rand.NormFloat64()), 3, treaty.ModalityInfrasound,
				func(d *treaty.Detection) {
					d.Class = treaty.ClassExplosion
					d.Arrival = &treaty.Arrival{
						Phase:       treaty.PhaseInfrasound,
						BackAzimuth: new(worldtest.Angle(array, from, 0.044*w.Rand.NormFloat64(), 0.044)),
					}
				})
		}
		es := j.Associate(of(w.Evidence))
		if len(es) == 0 {
			continue
		}
		e := es[0]
		v := w.Frame.Local(e.Position)
		dx, dy := v[0]-from[0], v[1]-from[1]
		ee, en, nn := float64(e.Covariance.EE)/1e6, float64(e.Covariance.EN)/1e6, float64(e.Covariance.NN)/1e6
		all++
		if (nn*dx*dx-2*en*dx*dy+ee*dy*dy)/(ee*nn-en*en) < 5.991 {
			in++
		}
	}
	t.Logf("of %d explosions %d are in their 95 %% regions", all, in)
	if all < 200 || in < all*93/100 {
		t.Errorf("of %d explosions only %d are in their 95 %% regions", all, in)
	}
}
