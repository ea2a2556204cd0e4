package attribution

import (
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestSilentStations catches a search that loses a shot because out-of-range stations surround the array that heard it.
// Those stations send only statuses. The array's finding must stand with or without them.
func TestSilentStations(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, nil)
	shot := worldtest.Source{Class: treaty.ClassSmallArms, Level: 158, Period: 0.0022, Reach: 1_500}
	alone, among := 0, 0
	n := worldtest.Scenes(t, 25)
	for seed := range n {
		w := worldtest.New(uint64(seed)+9000, 5, 27, 700, 350)
		w.Sigma = 0.005
		w.Shoot(0, 200, 100, shot, nil)
		array := len(w.At)
		for range 50 {
			w.At = append(w.At, ground.Vec{(w.Rand.Float64() - 0.5) * 28_000, (w.Rand.Float64()*2 - 1) * 3_500, 0})
		}
		w.Weather(15_000)
		everything := w.Evidence
		for _, stations := range []bool{false, true} {
			w.Evidence = nil
			for _, e := range everything {
				if near := w.Frame.Local(e.Detection.Pose.Position); stations || e.Detection.Status == nil || stands(w.At[:array], near) {
					w.Evidence = append(w.Evidence, e)
				}
			}
			breach := 0
			for _, e := range j.Associate(of(w.Evidence)) {
				a := j.Assess(of(w.Evidence), e)
				check(t, a)
				switch {
				case a.Finding == treaty.Breach && a.Party == "A":
					breach++
				case a.Finding != treaty.Inconclusive:
					t.Errorf("scene %d: %+v", seed, a)
				}
			}
			switch {
			case breach > 1:
				t.Errorf("scene %d: one shot is %d breaches", seed, breach)
			case stations:
				among += breach
			default:
				alone += breach
			}
		}
	}
	t.Logf("%d shots: %d are breaches to the array alone, %d among 50 silent stations", n, alone, among)
	if alone < n*8/10 || among < alone-n/10 {
		t.Errorf("of %d shots %d are breaches to the array alone, and %d among silent stations", n, alone, among)
	}
}

// stands reports whether at contains a station at v.
func stands(at []ground.Vec, v ground.Vec) bool {
	for _, a := range at {
		if d := a.Sub(v); num.Norm3(d[0], d[1], d[2]) < 1 {
			return true
		}
	}
	return false
}

// TestSensorsThatMoved catches arrivals that are placed at their sensors' first reported positions. Patrols that have
// since driven south would then locate a gun on the wrong side of the line.
func TestSensorsThatMoved(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	for seed := range uint64(6) {
		w := worldtest.New(seed+1, 6, 18, 10_000, 3_000)
		w.Weather(15_000)
		for i := range w.Evidence {
			at := &w.Evidence[i].Detection.Pose.Position
			*at = ground.Shifted(*at, 0, 350, 0)
		}
		w.Shoot(500, -200, 100, worldtest.Howitzer, nil)
		for _, e := range j.Associate(of(w.Evidence)) {
			if at := w.Frame.Local(e.Position); at[1] > -100 {
				t.Errorf("scene %d: a gun 200 m south of the line is placed %.0f m north of it", seed, at[1])
			}
			if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach && a.Party == "A" {
				t.Errorf("scene %d: A is accused of B's gun", seed)
			}
		}
	}
}

// TestOneOfFourTellsNothing catches a shot that is lost because it was heard too well. One of four nations sends only
// statuses, so a leave-out run keeps just two. Their quotas of arrivals are full, and each further arrival narrows the
// position, which lowers its prior probability.
func TestOneOfFourTellsNothing(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, nil)
	for _, sensors := range []int{28, 80} {
		for seed := range uint64(20) {
			w := worldtest.New(seed+1, 4, sensors, 8_000, 3_000)
			w.Sigma = 0.005
			w.Weather(15_000)
			w.Shoot(0, 1500, 100, worldtest.Howitzer, func(i int) bool { return i%4 > 0 && i%7 > 0 })
			es := j.Associate(of(w.Evidence))
			if len(es) != 1 {
				t.Fatalf("%d sensors, scene %d: %d events", sensors, seed, len(es))
			}
			if a := j.Assess(of(w.Evidence), es[0]); a.Finding != treaty.Breach || a.Party != "A" {
				t.Errorf("%d sensors, scene %d: %s %s %v", sensors, seed, a.Finding, a.Party, a.Reasons)
			}
		}
	}
}
