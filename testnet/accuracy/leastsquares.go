package accuracy

import (
	"math"
	"slices"

	"truceline/sensorio/livefire"
)

// leastSquaresErrorM locates a shot by plain least squares, from the sound pulses that the recording labels as
// belonging to it. It assumes the reported temperature and no wind, and returns the horizontal distance from the
// shooter's surveyed position. The result is the baseline for the solver, which does not see the labels.
func leastSquaresErrorM(t *livefire.Test, s livefire.Shot) float64 {
	// A `heard` is one recorded sound pulse. x, y and z are the sensor's offset from the shooter. `late` is the pulse's
	// delay after the first pulse, multiplied by the speed of sound. All are in metres.
	type heard struct{ x, y, z, late float64 }
	c := 331.3 * math.Sqrt(1+t.Weather.TempC/273.15)
	var all []heard
	for i := range t.Pulses {
		p, o := &t.Pulses[i], t.Survey.Shooter
		if slices.Contains(s.Pulses, p.UUID) {
			q := p.Location
			all = append(all, heard{q.X - o.X, q.Y - o.Y, q.Z - o.Z, p.Time.Sub(t.Pulses[0].Time).Seconds() * c})
		}
	}
	// The unknowns, in metres: the shooter's offset east and north, and the time of the shot multiplied by the speed of
	// sound. The height is fixed at the shooter's true height.
	var at [3]float64
	for i, h := range all {
		at[2] += (h.late - math.Sqrt(h.x*h.x+h.y*h.y+h.z*h.z) - at[2]) / float64(i+1)
	}
	for range 30 {
		a := [][]float64{make([]float64, 3), make([]float64, 3), make([]float64, 3)}
		var b [3]float64
		for _, h := range all {
			dx, dy := at[0]-h.x, at[1]-h.y
			r := math.Sqrt(dx*dx + dy*dy + h.z*h.z)
			d := [3]float64{dx / r, dy / r, 1}
			for i := range d {
				b[i] += d[i] * (h.late - at[2] - r)
				for k := range d {
					a[i][k] += d[i] * d[k]
				}
			}
		}
		for i, row := range invert(a) {
			at[i] += row[0]*b[0] + row[1]*b[1] + row[2]*b[2]
		}
	}
	return math.Hypot(at[0], at[1])
}
