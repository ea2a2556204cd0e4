package sight

import (
	"math"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestLooks catches a measurement model whose Jacobian differs from the numerical derivative of its prediction, for
// every kind of sensor.
func TestLooks(t *testing.T) {
	gun := ground.Vec{1000, 6000, 0}
	seen := 0
	for name := range worldtest.Kinds(worldtest.New(1, 6, 18, 16_000, 6_000), gun, 100, 0, 0) {
		w := worldtest.New(1, 6, 18, 16_000, 6_000)
		worldtest.Kinds(w, gun, 100, 0, 0)[name]()
		from := Reader{Frame: &w.Frame, Base: w.Start, Sound: 338, Spread: 0.01, Rock: Rock{6500, 3750}}
		var ev []*event.Evidence
		var all []int
		for i := range w.Evidence {
			ev, all = append(ev, &w.Evidence[i]), append(all, i)
		}
		tremors, says := from.Tremors(ev, all), 0
		for n, e := range ev {
			var f *Flight
			if e.Detection.Trajectory != nil && len(e.Detection.Trajectory.Points) > 0 {
				f = FlightOf(e.Detection)
			}
			lines := append(from.Read(e.Detection, f), tremors[n]...)
			// A seismic station's first onset carries the line, so its later onsets may have none.
			if says += len(lines); len(lines) == 0 && e.Detection.Modality != treaty.ModalitySeismic {
				t.Errorf("%s: says nothing", name)
			}
			for i := range lines {
				x := &lines[i]
				x.InFit, x.Interval = 1, 1200
				at := Guess{At: ground.Vec{gun[0] + 30, gun[1] - 70, gun[2] + 5}, T: 100, East: 2, North: -1}
				numbers := func(g *Guess) [6]*float64 {
					return [6]*float64{&g.At[0], &g.At[1], &g.At[2], &g.T, &g.East, &g.North}
				}
				var ls, hi, lo [MaxResiduals]Residual
				n := x.Residuals(&at, &ls)
				seen += n
				for k := range numbers(&at) {
					const step = 0.5
					up, down := at, at
					*numbers(&up)[k] += step
					*numbers(&down)[k] -= step
					x.Residuals(&up, &hi)
					x.Residuals(&down, &lo)
					for l := range n {
						got := -(hi[l].R - lo[l].R) / (2 * step) // R is measured minus predicted, hence the sign
						if want := *numbers(&ls[l].By)[k]; math.Abs(got-want) > 1e-5*math.Abs(want)+1e-9 {
							t.Errorf("%s, line %d by number %d: %g, by differences %g", name, l, k, want, got)
						}
					}
				}
			}
		}
		if says == 0 {
			t.Errorf("%s: says nothing", name)
		}
	}
	if seen < 20 {
		t.Errorf("only %d lines looked at", seen)
	}
}
