package attribution

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch a region that takes the curvature of the wavefront at face value. Four groups of microphones hear a gun
// 10 to 14 km away, within 20 degrees. The microphones of a group share an error of 0.4 % in the speed of sound.
func TestRegionOfOneSidedShot(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	const scenes, groups, sensors = 60, 4, 16
	j, gun := newJudge(t, 6, nil), ground.Vec{0, 12_000, 0}
	found, searched, assessed := 0, 0, 0
	for seed := range uint64(scenes) {
		w := worldtest.New(seed+1, 6, sensors, 600, 300)
		var travelS [sensors]float64
		for g := range groups {
			east, north := (w.Rand.Float64()-0.5)*4000, (w.Rand.Float64()-0.5)*4000
			speed := 338.5 * (1 + 0.004*w.Rand.NormFloat64())
			for i := g; i < sensors; i += groups {
				w.At[i] = ground.Vec{w.At[i][0] + east, w.At[i][1] + north, 0}
				travelS[i] = math.Hypot(w.At[i][0]-gun[0], w.At[i][1]-gun[1]) / speed
			}
		}
		w.Weather(15_000)
		for i := range w.At {
			w.Arrival(i, 100+travelS[i]+w.Sigma*w.Rand.NormFloat64(), treaty.ClassUndetermined, 100, 0.05)
		}
		holds := func(at treaty.Position, c treaty.Covariance) bool {
			x, y, _ := Offset(at, w.Frame.Position(gun))
			ee, en, nn := float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
			return (nn*x*x-2*en*x*y+ee*y*y)/(ee*nn-en*en) < 5.991
		}
		for _, e := range j.Associate(of(w.Evidence)) {
			found++
			if holds(e.Position, e.Covariance) {
				searched++
			}
			if a := j.Assess(of(w.Evidence), e); holds(a.Position, a.Covariance) {
				assessed++
			}
		}
	}
	t.Logf("of %d events, %d hold the gun, and %d of their assessments", found, searched, assessed)
	if found < scenes*3/4 || searched < found*6/10 || assessed < found*85/100 {
		t.Error("too few regions hold the gun")
	}
}

// Would catch a fit that seems good because it discarded every arrival that disagrees, and a liar who makes a good fit
// seem poor. 18 microphones hear a shot, and 12 more among them report a sound 0.45 s too early or too late.
func TestDiscardedArrivalsAreAPoorFit(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	const good, scattered, scenes = 18, 12, 8
	j := newJudge(t, 6, nil)
	poorFits := func(oneNation bool) (n int) {
		for seed := range uint64(scenes) {
			w := worldtest.New(seed+1, 6, good+scattered, 8000, 4000)
			w.Weather(15_000)
			w.Shoot(0, 2000, 100, worldtest.Howitzer, everyone)
			for k := range scattered {
				e := &w.Evidence[len(w.Evidence)-1-k]
				e.Detection.Time.Value += treaty.Time(450e6 * (1 - 2*(k%2)))
				if oneNation {
					e.Nation = w.Nation(0)
				}
			}
			w.Arrival(0, 70, treaty.ClassUndetermined, 70, 0.02) // a longer recording shows that false alarms are rare
			ev := of(w.Evidence)
			largest := slices.MaxFunc(j.Associate(ev), func(a, b Event) int { return len(a.Members) - len(b.Members) })
			if slices.Contains(j.Assess(ev, largest).Reasons, treaty.ReasonPoorFit) {
				n++
			}
		}
		return n
	}
	if all, one := poorFits(false), poorFits(true); all < scenes*3/4 || one > 0 {
		t.Errorf("of %d fits %d are poor, and %d if one nation reports all scattered arrivals", scenes, all, one)
	}
}
