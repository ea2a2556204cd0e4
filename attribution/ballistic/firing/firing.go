// Package firing compares the flights of package ballistic with published firing tables. Only tests and
// testnet/accuracy use it.
package firing

import (
	"math"

	"truceline/attribution/ballistic"
	"truceline/attribution/num"
)

// Row is one row of a firing table.
type Row struct {
	Speed     float64 // m/s at the muzzle
	Elevation float64 // rad
	Range     float64 // m
	Time      float64 // time of flight, s
	Fall      float64 // angle of fall in degrees; 0 if the table has none
}

// Table is the firing table of one gun and projectile.
type Table struct {
	Diameter, Mass float64 // m, kg
	Rows           []Row
}

// M107 returns firing table FT 155-AM-2 for the M107 shell (W. Y. Lim, NPS 2016): three ranges for each of five
// charges.
func M107() Table {
	t := Table{Diameter: 0.1547, Mass: 43.09}
	for _, r := range [][4]float64{ // m/s, mils, m, s
		{337, 97.2, 2000, 6.4},
		{337, 152, 3000, 9.8},
		{337, 211.6, 4000, 13.5},
		{397, 118.1, 3000, 8.8},
		{397, 280.4, 6000, 19.6},
		{397, 420.6, 8000, 28.2},
		{474, 258.4, 7000, 20.8},
		{474, 378.6, 9000, 28.9},
		{474, 539.9, 11000, 39.1},
		{568, 177.6, 7000, 17.6},
		{568, 319.8, 10000, 28.6},
		{568, 520.7, 13000, 42.6},
		{684, 141.6, 8000, 17},
		{684, 248.4, 11000, 27.2},
		{684, 525.3, 16000, 48.9},
	} {
		t.Rows = append(t.Rows, Row{Speed: r[0], Elevation: r[1] * (math.Pi / 3200), Range: r[2], Time: r[3]})
	}
	return t
}

// Naval16 returns a table for the US 16 inch gun, 2,100 lb at 2,600 ft/s, from rows of its range table of 1935. Each
// row is given as printed: range in yards, angles of departure and of fall in degrees, and time of flight in seconds.
func Naval16(lines [][4]float64) Table {
	const inch, foot, yard, pound = 0.0254, 0.3048, 0.9144, 0.45359237
	t := Table{Diameter: 16 * inch, Mass: 2100 * pound}
	for _, l := range lines {
		t.Rows = append(t.Rows, Row{
			Speed: 2600 * foot, Elevation: l[1] * math.Pi / 180, Range: l[0] * yard, Time: l[3],
			Fall: l[2],
		})
	}
	return t
}

// Errors holds the differences between computed trajectories and a table's rows. Range and Time are relative errors.
// Fall is in degrees, for the rows that have an angle of fall.
type Errors struct{ Range, Time, Fall []float64 }

// Errors computes the trajectory of every table row under the conditions in w, and returns the differences from the
// table. `form` is the shell's form factor, which scales its drag.
func (t Table) Errors(w *ballistic.World, form float64) (e Errors, err error) {
	k, err := ballistic.DragK(form, t.Diameter, t.Mass)
	if err != nil {
		return e, err
	}
	for _, r := range t.Rows {
		s, err := w.Fall(ballistic.State{V: [3]float64{
			0, r.Speed * math.Cos(r.Elevation),
			r.Speed * math.Sin(r.Elevation),
		}}, ballistic.Shell{K: k}, 0)
		if err != nil {
			return e, err
		}
		far := math.Hypot(s.P[0], s.P[1])
		e.Range = append(e.Range, far/r.Range-1)
		e.Time = append(e.Time, s.T/r.Time-1)
		if r.Fall != 0 {
			down := math.Atan2(-s.V[2], math.Hypot(s.V[0], s.V[1]))
			if !w.Flat {
				down -= far / 6_371_000 // measure the angle against the local horizon at the impact
			}
			e.Fall = append(e.Fall, down*180/math.Pi-r.Fall)
		}
	}
	return e, nil
}

// BestForm returns the form factor between 0.4 and 1.6 that minimizes the table's RMS range error, by ternary search.
func (t Table) BestForm(w *ballistic.World) (float64, error) {
	lo, hi := 0.4, 1.6
	for range 18 {
		a, b := lo+(hi-lo)/3, hi-(hi-lo)/3
		ea, err := t.Errors(w, a)
		if err != nil {
			return 0, err
		}
		eb, err := t.Errors(w, b)
		if err != nil {
			return 0, err
		}
		if RMS(ea.Range) < RMS(eb.Range) {
			hi = b
		} else {
			lo = a
		}
	}
	return (lo + hi) / 2, nil
}

// RMS returns the root mean square of xs, or 0 if xs is empty.
func RMS(xs []float64) float64 {
	sum := 0.0
	for _, x := range xs {
		sum += num.Sq(x)
	}
	return math.Sqrt(sum / float64(max(1, len(xs))))
}
