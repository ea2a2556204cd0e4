package sound

import (
	"math"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/sight"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// Would catch a missing limit on the ballistic fits that one nation's radar tracks can cause.
func TestTrackBudget(t *testing.T) {
	w := worldtest.New(1, 6, 6, 16_000, 6_000)
	for i := range 30 {
		w.Radar(i%2, ground.Vec{0, -8000, 0}, ground.Vec{float64(i) * 50, 3000, 0}, 100+float64(i)/1000, 450, 0.7,
			math.Pi, 6)
	}
	n := map[treaty.Nation]int{}
	made := testFinder(6).Prepare(event.Sort(w.Evidence)).bundle(nil)
	for i, f := range made.flights {
		if f != nil {
			n[made.ev[i].Nation]++
		}
	}
	if a, b := n[w.Nation(0)], n[w.Nation(1)]; max(a, b) > sight.MaxFlights || a+b < sight.MaxFlights {
		t.Errorf("flights computed: %v, want %d each at most", n, sight.MaxFlights)
	}
}

// BenchmarkFollow measures the processor time for the most ballistic fits that one nation's tracks can cause.
func BenchmarkFollow(b *testing.B) {
	w := worldtest.New(1, 6, 6, 16_000, 6_000)
	for i := range 3 * sight.MaxFlights {
		w.Radar(0, ground.Vec{0, -8000, 0}, ground.Vec{float64(i) * 50, 3000, 0}, 100+float64(i), 450, 0.7, math.Pi, 6)
	}
	j := testFinder(6)
	c0 := worldtest.CPU()
	for b.Loop() {
		j.Prepare(event.Sort(w.Evidence)).bundle(nil)
	}
	b.ReportMetric(1000*(worldtest.CPU()-c0)/float64(b.N), "cpu-ms/op")
}
