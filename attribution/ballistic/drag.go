package ballistic

import (
	"fmt"
	"math"
)

// knot is one row of a drag table.
type knot struct{ mach, cd float64 }

// Curve gives the drag coefficient by Mach number. It interpolates linearly between the rows of a drag table (knots),
// and is constant outside the table.
type Curve struct{ knots []knot }

// CD returns the drag coefficient at a Mach number, and its derivative there.
func (c *Curve) CD(mach float64) (cd, slope float64) {
	k := c.knots
	if !(mach > k[0].mach) {
		return k[0].cd, 0
	}
	lo, hi := 0, len(k)-1
	if mach >= k[hi].mach {
		return k[hi].cd, 0
	}
	for hi-lo > 1 {
		if m := int((lo + hi) / 2); k[m].mach <= mach {
			lo = m
		} else {
			hi = m
		}
	}
	slope = (k[hi].cd - k[lo].cd) / (k[hi].mach - k[lo].mach)
	return k[lo].cd + float64(slope*(mach-k[lo].mach)), slope
}

// DragK returns the drag constant K = form·π·diameter²/(8·mass), in m²/kg, where `form` is the projectile's form
// factor. The deceleration is the product of K, the air's density, the drag coefficient and the squared airspeed.
func DragK(form, diameter, mass float64) (float64, error) {
	if !within(form, 0.1, 10) || !within(diameter, 0.001, 2) || !within(mass, 0.001, 10_000) {
		return 0, fmt.Errorf("shell of %g m and %g kg with form factor %g: "+
			"want a diameter of 1 mm to 2 m, a mass of 1 g to 10 t, and a form factor of 0.1 to 10",
			diameter, mass, form)
	}
	return float64(form * math.Pi * diameter * diameter / (8 * mass)), nil
}

func curve(mach, cd []float64) *Curve {
	c := &Curve{}
	for i, m := range mach {
		c.knots = append(c.knots, knot{m, cd[i]})
	}
	return c
}

// G7 returns the drag curve of the long boat-tailed standard projectile. G1 and G7 are the measured tables of the US
// Army Ballistic Research Laboratory, as used by R. McCoy's programs and published by JBM Ballistics (mcg1, mcg7).
func G7() *Curve { return curve(g7Mach, g7CD) }

// G1 returns the drag curve of the flat-based standard projectile.
func G1() *Curve { return curve(g1Mach, g1CD) }

var (
	g7Mach = []float64{
		0, .05, .1, .15, .2, .25, .3, .35, .4, .45, .5, .55, .6, .65, .7, .725, .75, .775, .8, .825, .85, .875, .9,
		.925, .95,
		.975, 1, 1.025, 1.05, 1.075, 1.1, 1.125, 1.15, 1.2, 1.25, 1.3, 1.35, 1.4, 1.5, 1.55, 1.6, 1.65, 1.7, 1.75, 1.8,
		1.85,
		1.9, 1.95, 2, 2.05, 2.1, 2.15, 2.2, 2.25, 2.3, 2.35, 2.4, 2.45, 2.5, 2.55, 2.6, 2.65, 2.7, 2.75, 2.8, 2.85, 2.9,
		2.95,
		3, 3.1, 3.2, 3.3, 3.4, 3.5, 3.6, 3.7, 3.8, 3.9, 4, 4.2, 4.4, 4.6, 4.8, 5,
	}
	g7CD = []float64{
		.1198, .1197, .1196, .1194, .1193, .1194, .1194, .1194, .1193, .1193, .1194, .1193, .1194, .1197, .1202, .1207,
		.1215,
		.1226, .1242, .1266, .1306, .1368, .1464, .166, .2054, .2993, .3803, .4015, .4043, .4034, .4014, .3987, .3955,
		.3884,
		.381, .3732, .3657, .358, .344, .3376, .3315, .326, .3209, .316, .3117, .3078, .3042, .301, .298, .2951, .2922,
		.2892,
		.2864, .2835, .2807, .2779, .2752, .2725, .2697, .267, .2643, .2615, .2588, .2561, .2533, .2506, .2479, .2451,
		.2424,
		.2368, .2313, .2258, .2205, .2154, .2106, .206, .2017, .1975, .1935, .1861, .1793, .173, .1672, .1618,
	}
	g1Mach = []float64{
		0, .05, .1, .15, .2, .25, .3, .35, .4, .45, .5, .55, .6, .7, .725, .75, .775, .8, .825, .85, .875, .9, .925,
		.95, .975,
		1, 1.025, 1.05, 1.075, 1.1, 1.125, 1.15, 1.2, 1.25, 1.3, 1.35, 1.4, 1.45, 1.5, 1.55, 1.6, 1.65, 1.7, 1.75, 1.8,
		1.85,
		1.9, 1.95, 2, 2.05, 2.1, 2.15, 2.2, 2.25, 2.3, 2.35, 2.4, 2.45, 2.5, 2.6, 2.7, 2.8, 2.9, 3, 3.1, 3.2, 3.3, 3.4,
		3.5,
		3.6, 3.7, 3.8, 3.9, 4, 4.2, 4.4, 4.6, 4.8, 5,
	}
	g1CD = []float64{
		.2629, .2558, .2487, .2413, .2344, .2278, .2214, .2155, .2104, .2061, .2032, .202, .2034, .2165, .223, .2313,
		.2417,
		.2546, .2706, .2901, .3136, .3415, .3734, .4084, .4448, .4805, .5136, .5427, .5677, .5883, .6053, .6191, .6393,
		.6518,
		.6589, .6621, .6625, .6607, .6573, .6528, .6474, .6413, .6347, .628, .621, .6141, .6072, .6003, .5934, .5867,
		.5804,
		.5743, .5685, .563, .5577, .5527, .5481, .5438, .5397, .5325, .5264, .5211, .5168, .5133, .5105, .5084, .5067,
		.5054,
		.504, .503, .5022, .5016, .501, .5006, .4998, .4995, .4992, .499, .4988,
	}
)
