package sound

import (
	"math"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
)

// Would catch a warm start that locates a shot elsewhere than a grid search does. The scenes have other shots, false
// alarms and echoes, and every one or two nations are left out.
func TestAgreed(t *testing.T) {
	fullset.InCI(t)
	j := testFinder(7)
	agreed, searched := 0, 0
	for _, seed := range []uint64{1, 6, 9, 11} {
		w := worldtest.New(seed+400, 7, 40, 20_000, 5_000)
		w.Weather(15_000)
		for i := range 4 {
			w.Shoot(float64(i*5000-8000), 2500, 100+3*float64(i), worldtest.Howitzer, nil)
		}
		w.Clutter(int(40*seed), 200)
		w.Echo(0.05 * float64(seed%4))
		m := j.Prepare(event.Sort(w.Evidence))
		for _, e := range j.Events(m) {
			q := m.Review(&e)
			base := q.Locate()
			if base == nil {
				continue
			}
			for a := range q.nations {
				for b := range a + 1 {
					keep := q.Everybody()
					keep[a], keep[b] = false, false
					want := q.Find(Run{Keep: keep})
					s := q.sceneOf(keep, q.soundsNear(keep))
					s.query.goal = leaveOutRun
					if _, ok := s.warmStart(&base.Places[0]); !ok {
						searched++
						continue
					}
					agreed++
					got := q.Find(Run{Keep: keep, Base: base})
					if want == nil || got == nil {
						t.Fatalf("seed %d: found by searching %v, without %v", seed, want != nil, got != nil)
					}
					f := ground.NewFrame(want.Places[0].Position)
					off, cov := f.Local(got.Places[0].Position), &want.Places[0].Cov
					if d := math.Hypot(off[0], off[1]); d > 5+4*math.Sqrt(cov[0][0]+cov[1][1]) {
						t.Errorf("seed %d: %.0f m from where a search finds it, which is known to %.0f m", seed, d,
							math.Sqrt(cov[0][0]+cov[1][1]))
					}
				}
			}
		}
	}
	if agreed < 200 || searched < 20 {
		t.Errorf("%d times there was nothing to search for, %d times there was: this tests too little", agreed,
			searched)
	}
}
