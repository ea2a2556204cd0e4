package ballistic

import (
	"math"
	"testing"
)

func world() *World { return &World{Latitude: 0.8, Air: &Air{}, Curve: G7()} }

func launch(v, el float64) State {
	return State{V: [3]float64{0, v * math.Cos(el), v * math.Sin(el)}}
}

// TestISO2533 catches a wrong atmosphere. It compares seven rows of the standard's table, by geopotential height.
func TestISO2533(t *testing.T) {
	for _, c := range [][5]float64{
		{0, 288.15, 101325, 1.2250, 340.294},
		{1000, 281.65, 89874.6, 1.11164, 336.434},
		{5000, 255.65, 54019.9, 0.736116, 320.529},
		{10000, 223.15, 26436.3, 0.412706, 299.463},
		{11000, 216.65, 22632.1, 0.363918, 295.070},
		{15000, 216.65, 12044.6, 0.193674, 295.070},
		{20000, 216.65, 5474.9, 0.088035, 295.070},
	} {
		s := (&Air{}).At(c[0] * isoRadiusM / (isoRadiusM - c[0]))
		for i, got := range []float64{s.Temperature, s.Pressure, s.Density, s.Sound} {
			if math.Abs(got/c[i+1]-1) > 1e-5 {
				t.Errorf("%v m: value %d is %v, want %v", c[0], i, got, c[i+1])
			}
		}
	}
}

// TestThereAndBack catches a sign error: integrating forwards and then backwards must return to the starting state.
func TestThereAndBack(t *testing.T) {
	w, b := world(), Shell{K: 2e-4, WindEast: 5}
	s := launch(500, 0.7)
	e, err := w.Fall(s, b, 0)
	if err != nil {
		t.Fatal(err)
	}
	back, err := w.seek(e, b, -w.step(), 0)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 3 {
		if math.Abs(back.P[i]) > 0.1 || math.Abs(back.V[i]-s.V[i]) > 0.1 {
			t.Errorf("back at %v", back)
		}
	}
}

// TestLongSteps catches an integration step that is too long: a 49 s flight must land within a metre of the short-step
// result.
func TestLongSteps(t *testing.T) {
	short, long := world(), world()
	long.Step = 0.25
	for _, v := range []float64{200, 330, 684} {
		a, err := short.Fall(launch(v, 0.5), Shell{K: 2.1e-4}, 0)
		if err != nil {
			t.Fatal(err)
		}
		b, err := long.Fall(launch(v, 0.5), Shell{K: 2.1e-4}, 0)
		if err != nil {
			t.Fatal(err)
		}
		d := math.Hypot(a.P[0]-b.P[0], a.P[1]-b.P[1])
		t.Logf("%v m/s: %.3f m apart after %.0f s", v, d, a.T)
		if d > 1 {
			t.Errorf("%v m/s: %.2f m apart", v, d)
		}
	}
}
