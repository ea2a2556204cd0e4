package sound

import (
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/worldtest"
)

// BenchmarkLocate measures the cost of an event's fit, covariance and alternative modes, given its arrivals.
func BenchmarkLocate(b *testing.B) {
	j := testFinder(6)
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	bu := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
	s := bu.sceneOf(bu.Everybody(), nil)
	e := s.searchAll(gridCells, 1)[0]
	set, v := e.fit.picks, e.fit.state
	c0 := worldtest.CPU()
	for b.Loop() {
		e.fit = s.initialFit(e.cluster, v[iEast]+200, v[iNorth]-200, v[iTime]-0.3)
		if !s.anneal(&e.fit, set, 1.5, 10) || !s.estimateCovariance(&e.fit) || len(s.modesOf(&e)) == 0 {
			b.Fatal("lost")
		}
	}
	b.ReportMetric(1000*(worldtest.CPU()-c0)/float64(b.N), "cpu-ms/op")
}
