package attribution

import (
	"math"
	"testing"
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// shotsAt counts the events near (x, y), and those elsewhere.
func shotsAt(j *Judge, w *worldtest.World, x, y float64) (here, elsewhere int) {
	for _, e := range j.Associate(of(w.Evidence)) {
		if v := w.Frame.Local(e.Position); math.Hypot(v[0]-x, v[1]-y) < 50 {
			here++
		} else {
			elsewhere++
		}
	}
	return here, elsewhere
}

var rifle = worldtest.Source{Class: treaty.ClassSmallArms, Level: 158, Period: 0.0022, Reach: 1_500}

func everyone(int) bool { return true }

// TestEchoOfFew catches a search that locates a shot from its echoes when only six sensors heard it. A fit that starts
// at the centre of a large grid cell can converge beside the true position.
func TestEchoOfFew(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, nil)
	const n = 100
	found, made := 0, 0
	for seed := range n {
		w := worldtest.New(uint64(seed)+16_000, 5, 6, 1200, 600)
		w.Sigma = 0.002
		w.Shoot(0, 60, 4, rifle, everyone)
		w.Shoot(0, 60, 4.03+0.1*w.Rand.Float64(), rifle, func(i int) bool { return i%3 != 0 })
		w.Clutter(4, 10)
		a, b := shotsAt(j, w, 0, 60)
		found, made = found+a, made+b
	}
	t.Logf("of %d shots %d found, %d made up", n, found, made)
	if found < n*98/100 || made > n/20 {
		t.Errorf("of %d shots %d are found, %d are made up", n, found, made)
	}
}

// TestLateArrival catches a position that is biased by one arrival delayed by an obstacle. An arrival can be late, but
// never early.
func TestLateArrival(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, nil)
	const n = 40
	off := map[float64]float64{} // mean position error, by the arrival's delay in seconds
	for seed := range n {
		for _, late := range []float64{0.03, -0.03} {
			w := worldtest.New(uint64(seed)+17_000, 5, 12, 1200, 600)
			w.Sigma, w.At[0] = 0.002, ground.Vec{85, 0, 0}
			w.Weather(1500)
			for _, e := range w.Evidence {
				e.Detection.Status.WindFrom = treaty.AnyDirection()
			}
			for i, a := range w.At {
				at := 4 + num.Norm3(a[0], a[1], a[2])/(331.3*math.Sqrt(1+w.Temp/273.15))
				if i == 0 {
					at += late
				}
				w.Arrival(i, at, treaty.ClassUndetermined, 100, 0.002)
			}
			es := j.Associate(of(w.Evidence))
			if len(es) != 1 {
				t.Fatalf("seed %d: %d events", seed, len(es))
			}
			v := w.Frame.Local(es[0].Position)
			off[late] += math.Hypot(v[0], v[1]) / n
		}
	}
	t.Logf("one sound 30 ms late: off by %.2f m on the mean; early: %.2f m", off[0.03], off[-0.03])
	if off[0.03] > 0.8*off[-0.03] {
		t.Errorf("one sound that is late moves a shot by %.2f m, one that is early by %.2f m", off[0.03], off[-0.03])
	}
}

// TestOneLateOfFew catches a breach that is lost to one late arrival: a leave-out run has so few arrivals that their
// fit looks poor.
func TestOneLateOfFew(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 7, nil)
	const n = 30
	breaches := 0
	for seed := range n {
		w := worldtest.New(uint64(seed)+18_000, 7, 12, 10_000, 4_000)
		w.Weather(15_000)
		w.Shoot(500, 2500, 100, worldtest.Howitzer, everyone)
		for _, e := range w.Evidence {
			if e.Detection.Arrival != nil {
				e.Detection.Time.Value = e.Detection.Time.Value.Add(180 * time.Millisecond)
				break
			}
		}
		for _, e := range j.Associate(of(w.Evidence)) {
			if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach && a.Party == "A" {
				breaches++
			}
		}
	}
	t.Logf("of %d breaches %d are found", n, breaches)
	if breaches < n*9/10 {
		t.Errorf("of %d breaches %d are found", n, breaches)
	}
}
