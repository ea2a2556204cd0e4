package battle

import "slices"

// The scenes of this file test the count alone, so nobody fires.

func coarseColumn(f *front) {
	f.onlyRadars(slowScan, coarseM, false)
	f.drive("A's advance", f.vehicles(12+f.IntN(19), 0), f.inwards())
}

// laps drives B's tractor 16 times from the given distance beyond the line into B's own ground. No sensor sees it
// drive back.
func (f *front) laps(beyondM float64) {
	r := route{from: f.near(700, beyondM, beyondM), start: firstMove, speed: 8}
	r.to = point{e: r.from.e, n: -900}
	for range 16 {
		r.start = f.drive("a tractor", []object{{body: car}}, r) + 30
	}
}

// geese flies a flock over the line, 300 to 600 m high.
func (f *front) geese(heights bool) {
	f.onlyRadars(5, 15, heights)
	f.inClearView = true
	r := f.inwards()
	r.speed, r.from.up = f.between(12, 20), f.between(300, 600)
	r.to.up = r.from.up
	f.drive("a goose", slices.Repeat([]object{{body: car}}, 14+f.IntN(17)), r)
}
