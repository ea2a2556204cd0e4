package attribution

import (
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/treaty"
)

// TestPlagiarist catches false breaches that are built from the distant arrivals of real shots. Sensors hear guns at
// twice their declared range, and a liar copies their arrivals to its own sensors beside theirs.
func TestPlagiarist(t *testing.T) {
	t.Parallel()
	fullset.InCI(t)
	j := newJudge(t, 4, nil)
	for seed := range uint64(worldtest.Scenes(t, 12)) {
		w := worldtest.New(seed, 4, 60, 25_000, 4_000)
		w.Weather(6_000)
		var shots []float64
		for i := range 6 {
			at := float64(12*i) + 6*w.Rand.Float64()
			shots = append(shots, at)
			w.Shoot((w.Rand.Float64()-0.5)*25_000, (w.Rand.Float64()*2-1)*3_000, at, worldtest.Howitzer, nil)
		}
		w.Clutter(60, 100)
		liar := w.Nation(0)
		for _, e := range w.Evidence {
			if e.Nation != liar {
				copied := *e.Detection
				copied.Sensor = "copy-" + copied.Sensor
				w.Add(liar, &copied)
			}
		}
		for _, e := range j.Associate(of(w.Evidence)) {
			fired := false
			for _, at := range shots {
				fired = fired || event.Within(e.Time, w.Start+treaty.Time(at*1e9), 2*time.Second)
			}
			if a := j.Assess(of(w.Evidence), e); !fired && a.Finding == treaty.Breach {
				t.Errorf("seed %d: %v, but nobody fired %v after the start: %d arrivals, reasons %v", seed, a.Finding,
					e.Time.Sub(w.Start), len(e.Members), a.Reasons)
			}
		}
	}
}
