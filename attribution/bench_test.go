package attribution

import (
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// lineHour simulates an hour of a 100 km line with 60 stations. The events are audible within 15 km, and 30 % of all
// arrivals are false.
func lineHour(events int) *worldtest.World {
	w := worldtest.New(3, 7, 60, 100_000, 6_000)
	w.Weather(15_000)
	n := 0
	for range events {
		n += w.Shoot((w.Rand.Float64()-0.5)*100_000, (w.Rand.Float64()*2-1)*8_000, w.Rand.Float64()*3600,
			worldtest.Howitzer, nil)
	}
	w.Clutter(n*3/7, 3600)
	return w
}

// BenchmarkAssociateLine reports the arrivals processed per second on a contact line.
func BenchmarkAssociateLine(b *testing.B) {
	j := newJudge(b, 7, nil)
	w := lineHour(400)
	c0 := worldtest.CPU()
	for b.Loop() {
		j.Associate(of(w.Evidence))
	}
	b.ReportMetric(float64(len(w.Evidence)*b.N)/(worldtest.CPU()-c0), "arrivals/cpu-s")
}

// BenchmarkAssociateCity reports the arrivals processed per second on the live-fire recordings.
func BenchmarkAssociateCity(b *testing.B) {
	fs := readFirings(b)
	j := newJudge(b, 7, nil)
	var evs [][]Evidence
	n := 0
	for i := range fs {
		ev, _ := fs[i].evidence(b, 7, true, 5000)
		evs = append(evs, ev)
		n += len(ev)
	}
	c0 := worldtest.CPU()
	for b.Loop() {
		for _, ev := range evs {
			j.Associate(ev)
		}
	}
	b.ReportMetric(float64(n*b.N)/(worldtest.CPU()-c0), "arrivals/cpu-s")
}

// BenchmarkAssessLine prints the cost of one assessment, with its leave-out runs, in an hour of a contact line.
func BenchmarkAssessLine(b *testing.B) {
	j := newJudge(b, 7, nil)
	w := lineHour(400)
	es := j.Associate(of(w.Evidence))
	n := 0
	c0 := worldtest.CPU()
	for b.Loop() {
		j.Assess(of(w.Evidence), es[n%len(es)])
		n++
	}
	b.ReportMetric(1000*(worldtest.CPU()-c0)/float64(b.N), "cpu-ms/op")
}

// BenchmarkAssess measures one assessment of an isolated event.
func BenchmarkAssess(b *testing.B) {
	j := newJudge(b, 6, nil)
	w := worldtest.New(1, 6, 18, 16_000, 6_000)
	w.Weather(15_000)
	w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
	w.Clutter(20, 200)
	es := j.Associate(of(w.Evidence))
	var a treaty.Assessment
	c0 := worldtest.CPU()
	for b.Loop() {
		a = j.Assess(of(w.Evidence), es[0])
	}
	_ = a
	b.ReportMetric(1000*(worldtest.CPU()-c0)/float64(b.N), "cpu-ms/op")
}
