package sound

import (
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/worldtest"
)

// BenchmarkLocate prints what it costs to find the place of an event whose arrivals are known, its region, and other
// places that fit.
func BenchmarkLocate(b *testing.B) {
	j := testFinder(6)
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	bu := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
	s := bu.sceneOf(bu.Everybody(), nil)
	e := s.searchAll(gridCells, 1)[0]
	set, v := e.fit.picks, e.fit.v
	c0 := worldtest.CPU()
	for b.Loop() {
		e.fit = s.start(e.cluster, v[nX]+200, v[nY]-200, v[nT]-0.3)
		if !s.anneal(&e.fit, set, 1.5, 10) || !s.finish(&e.fit) || len(s.modesOf(&e)) == 0 {
			b.Fatal("lost")
		}
	}
	b.ReportMetric(1000*(worldtest.CPU()-c0)/float64(b.N), "cpu-ms/op")
}
