package firing

import (
	"math"
	"slices"
	"testing"

	"truceline/attribution/ballistic"
)

func world(c *ballistic.Curve) *ballistic.World {
	return &ballistic.World{Latitude: 0.8, Air: &ballistic.Air{}, Curve: c}
}

func worst(xs []float64) float64 { return max(slices.Max(xs), -slices.Min(xs)) }

// fitted returns a table's best form factor and the remaining errors.
func fitted(t *testing.T, tab Table, w *ballistic.World) (float64, Errors) {
	t.Helper()
	form, err := tab.BestForm(w)
	if err != nil {
		t.Fatal(err)
	}
	e, err := tab.Errors(w, form)
	if err != nil {
		t.Fatal(err)
	}
	return form, e
}

// TestM107 catches errors in the drag or the equations of motion. It fits one form factor to all 15 rows, and one to
// each charge.
func TestM107(t *testing.T) {
	w, all := world(ballistic.G7()), M107()
	form, e := fitted(t, all, w)
	t.Logf("i %.4f: range rms %.3f %% (worst %.3f), time %.3f %%", form, 100*RMS(e.Range), 100*worst(e.Range),
		100*RMS(e.Time))
	if RMS(e.Range) > 0.007 || RMS(e.Time) > 0.007 || math.Abs(form-0.976) > 0.02 {
		t.Error("beyond the bounds of the specification")
	}
	for rows := range slices.Chunk(all.Rows, 3) {
		charge := all
		charge.Rows = rows
		form, e := fitted(t, charge, w)
		t.Logf("charge of %v m/s: i %.4f, range rms %.3f %%, time %.3f %%", rows[0].Speed, form, 100*RMS(e.Range),
			100*RMS(e.Time))
		if RMS(e.Range) > 0.003 {
			t.Error("beyond 0.3 % with its own form factor")
		}
	}
}

// TestNaval16 catches errors in high, long trajectories. It compares seven rows of the table, with G1 drag.
func TestNaval16(t *testing.T) {
	e, err := Naval16([][4]float64{
		{37000, 35 + 27.7/60, 47 + 47./60, 77.70},
		{37500, 36 + 42.4/60, 48 + 56./60, 79.94},
		{38000, 38 + 4./60, 50 + 9./60, 82.28},
		{38500, 39 + 35./60, 51 + 27./60, 84.69},
		{39000, 41 + 20./60, 52 + 53./60, 87.60},
		{39500, 44 + 17.5/60, 55 + 12./60, 93},
		{39600, 45 + 14.9/60, 55 + 54./60, 94.60},
	}).Errors(world(ballistic.G1()), 0.616)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("range within %.3f %%, time within %.3f %%, angle of fall within %.3f deg", 100*worst(e.Range),
		100*worst(e.Time), worst(e.Fall))
	if len(e.Fall) != 7 || worst(e.Range) > 0.005 || worst(e.Time) > 0.01 || worst(e.Fall) > 0.3 {
		t.Error("worse than it was")
	}
}
