package ground

import (
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Spot is one weighted sample of an uncertain position, with the map's values at that point.
type Spot struct {
	Odds [3]float64 // probability that Parties[0], Parties[1] or neither holds the point

	weight        float64
	lineDistanceM float64 // unsigned distance to the nearest contact line
	hasLine       bool
	rings         treaty.ZoneSet // the polygonal zones in force that contain the point
}

// Treaty converts s to the integer form that the accord's rules take.
func (s *Spot) Treaty() treaty.Spot {
	out := treaty.Spot{Odds: num.PPB(s.weight), LineMm: -1, Rings: s.rings}
	out.Holds[0] = num.PPB(s.Odds[0])
	out.Holds[1] = min(num.PPB(s.Odds[1]), treaty.Whole-out.Holds[0])
	if s.hasLine {
		out.LineMm = num.Round(float64(min(s.lineDistanceM, farMm/1000) * 1000))
	}
	return out
}

// An uncertain position is a two-dimensional Gaussian, which is sampled on latticeRings concentric rings. Each ring
// stands for the same probability, and has latticeTurns evenly spaced points.
const (
	latticeRings = 24
	latticeTurns = 16
	turnStep     = 2 * math.Pi / latticeTurns
)

// SpotsEach is the number of samples that [Map.Spread] produces for one position.
const SpotsEach = latticeRings * latticeTurns

// lattice holds the sample points of a standard two-dimensional Gaussian. Each point also has a third component, which
// samples the position error of the accord's line, in sigmas. That component lets a distance from the line reflect the
// uncertainty of the line as well as that of the position.
type lattice [latticeRings * latticeTurns][3]float64

func newLattice() *lattice {
	var l lattice
	for r := range latticeRings {
		q := (float64(r) + 0.5) / latticeRings
		rho := math.Sqrt(float64(-2 * num.Log(1-q)))
		for k := range latticeTurns {
			turn := float64((float64(k) + float64(float64(r%2)/2)) * turnStep)
			sa, ca := num.Sincos(turn)
			l[int(r*latticeTurns)+k] = [3]float64{num.Mul(rho, ca), num.Mul(rho, sa)}
		}
	}
	// The third component needs an independent Gaussian sample, so borrow the first component of an unrelated point.
	for k := range l {
		l[k][2] = l[(int(k*187)+117)%len(l)][0]
	}
	return &l
}

// Spread samples the map around an uncertain position, and appends the samples to `out`. The position is a Gaussian
// with the mean `at` (metres in the map's frame) and the covariance cov. The samples' weights sum to the given weight.
func (g *Map) Spread(out []Spot, at Vec, cov *[3][3]float64, weight float64) []Spot {
	// Cholesky factor of the 2x2 covariance.
	l11 := math.Sqrt(max(cov[0][0], 1e-9))
	l21 := cov[0][1] / l11
	l22 := math.Sqrt(max(cov[1][1]-num.Sq(l21), 1e-9))
	mid := point{num.Round(float64(at[0] * 1000)), num.Round(float64(at[1] * 1000))}
	near := g.near(mid, float64(4*math.Sqrt(cov[0][0]+cov[1][1])))
	w := weight / SpotsEach
	var ps [len(lattice{})]point
	for k := range ps {
		a, b := g.lattice[k][0], g.lattice[k][1]
		ps[k] = point{
			mid.x + num.Round(float64(l11*a*1000)),
			mid.y + num.Round(float64((num.Mul(l21, a)+num.Mul(l22, b))*1000)),
		}
	}
	near.cropAreas(box(ps[:]))
	out = slices.Grow(out, len(ps))
	for k, p := range ps {
		out = append(out, near.read(p, w, g.lattice[k][2]))
	}
	return out
}

// Points samples the map at the given points (metres in its frame) with the given weights, and appends the samples to
// `out`.
func (g *Map) Points(out []Spot, at []Vec, weights []float64) []Spot {
	ps := make([]point, len(at))
	for i, v := range at {
		ps[i] = point{num.Round(float64(v[0] * 1000)), num.Round(float64(v[1] * 1000))}
	}
	low, high := box(ps)
	diagonal := num.Norm3(float64(high.x-low.x), float64(high.y-low.y), 0) / 1000
	near := g.near(point{(low.x + high.x) >> 1, (low.y + high.y) >> 1}, float64(diagonal/2))
	near.cropAreas(low, high)
	for i, p := range ps {
		out = append(out, near.read(p, weights[i], 0))
	}
	return out
}

// Depth returns how far a point of the map's frame lies from the nearest line, in metres: positive on the side of the
// party with the given index, and 0 where no line is in force.
func (g *Map) Depth(at Vec, party int) float64 {
	d, _, ok := g.side(pointOf(at))
	switch {
	case !ok:
		return 0
	case party == 1:
		return -d
	}
	return d
}

// Here samples the map at the origin of its frame.
func (g *Map) Here() Spot { return g.read(point{}, 1, 0) }

// read returns the map's sample at p, with weight w. Before it measures the distance to the contact line, it shifts
// that line by `off` times the sigma of the line's position.
func (g *Map) read(p point, w, off float64) Spot {
	s := Spot{weight: w}
	d, at := g.nearest(p, true)
	fromContact, contact := d, at
	if at != nil && at.isBorder() {
		fromContact, contact = g.nearest(p, false)
	}
	if contact != nil {
		s.lineDistanceM, s.hasLine = math.Abs(fromContact+num.Mul(off, contact.sigmaM)), true
	}
	neutral := at == nil
	for i := range g.areas {
		a := &g.areas[i]
		in := a.holds(p)
		if in {
			s.rings.Add(a.zone)
		}
		if b := a.band; b != nil && s.hasLine {
			mm := num.Round(float64(min(s.lineDistanceM, farMm/1000) * 1000))
			in = mm >= b.FromMm && mm < b.ToMm
		}
		neutral = neutral || in && a.kind == treaty.ZoneBuffer
	}
	if neutral {
		s.Odds[2] = 1
		return s
	}
	left := num.Phi(d / max(at.sigmaM, 1e-3))
	s.Odds[0], s.Odds[1] = left, 1-left
	for side, foreign := range at.foreign {
		if foreign {
			s.Odds[side], s.Odds[2] = 0, s.Odds[side]
		}
	}
	return s
}

// Around returns nine samples of the map: one at the position (x, y), and eight on that position's error ellipse at the
// given number of sigmas. ee, en and nn are the position's covariance in m². The samples' distances to the line also
// allow for the line's own error.
func (g *Map) Around(x, y, ee, en, nn, sigmas float64) []Spot {
	const half = 0.7071067811865476
	l11 := math.Sqrt(max(ee, 1e-9))
	l21 := en / l11
	l22 := math.Sqrt(max(nn-num.Sq(l21), 1e-9))
	mid := point{num.Round(float64(x * 1000)), num.Round(float64(y * 1000))}
	radius := float64(sigmas * math.Sqrt(ee+nn))
	near := g.near(mid, radius)
	const longRing = 64 // number of vertices above which cropping a polygon saves time
	if slices.ContainsFunc(g.areas, func(a area) bool { return len(a.ring) > longRing }) {
		mm := num.Round(float64(min(radius+1, farMm/1000) * 1000))
		near.cropAreas(point{mid.x - mm, mid.y - mm}, point{mid.x + mm, mid.y + mm})
	}
	out := make([]Spot, 0, 9)
	for _, d := range [...][2]float64{
		{0, 0},
		{1, 0},
		{half, half},
		{0, 1},
		{-half, half},
		{-1, 0},
		{-half, -half},
		{0, -1},
		{half, -half},
	} {
		x, y := num.Mul(sigmas, num.Mul(l11, d[0])), num.Mul(sigmas, num.Mul(l21, d[0])+num.Mul(l22, d[1]))
		out = append(out, near.read(point{mid.x + num.Round(float64(x*1000)), mid.y + num.Round(float64(y*1000))},
			1.0/9, 0))
	}
	_, sigma, _ := near.side(mid)
	widen(out, num.Mul(sigmas, sigma))
	return out
}

// widen spreads out the samples' distances to the line, to allow for an error of `off` metres in the line's own
// position. The first sample is the centre. Every sample's deviation from the centre is scaled by one factor, which
// makes the largest deviation d grow to √(d² + off²).
func widen(spots []Spot, off float64) {
	from, most := spots[0].lineDistanceM, 0.0
	for i := range spots {
		most = max(most, math.Abs(spots[i].lineDistanceM-from))
	}
	if most == 0 {
		return
	}
	by := math.Sqrt(num.Sq(most)+num.Sq(off)) / most
	for i := range spots {
		spots[i].lineDistanceM = max(0, from+num.Mul(by, spots[i].lineDistanceM-from))
	}
}

// Control returns the probability that each party, or neither, holds an uncertain position, given weighted samples of
// that position. The three values sum to exactly treaty.Certain.
func Control(spots []Spot) treaty.PartyOdds {
	var sum [3]float64
	for i := range spots {
		for k := range sum {
			sum[k] += num.Mul(spots[i].weight, spots[i].Odds[k])
		}
	}
	a := num.PPM(sum[0])
	b := min(num.PPM(sum[1]), treaty.Certain-a)
	n := treaty.Certain - a - b
	if sum[2] == 0 { // assign the rounding remainder to B, not to Neither
		b, n = treaty.Certain-a, 0
	}
	return treaty.PartyOdds{A: a, B: b, Neither: n}
}
