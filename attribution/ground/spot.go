package ground

import (
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Spot is one point at which something may have been: how likely, and what the map says there.
type Spot struct {
	Odds [3]float64 // how likely each side holds it: Parties[0], Parties[1], neither

	weight float64
	dist   float64 // to the nearest contact line, metres, unsigned
	lined  bool
	rings  treaty.ZoneSet // the zones in force that are rings around it
}

// Treaty is a spot in whole numbers, as the accord's rules take it.
func (s *Spot) Treaty() treaty.Spot {
	out := treaty.Spot{Odds: num.PPB(s.weight), LineMm: -1, Rings: s.rings}
	out.Holds[0] = num.PPB(s.Odds[0])
	out.Holds[1] = min(num.PPB(s.Odds[1]), treaty.Whole-out.Holds[0])
	if s.lined {
		out.LineMm = num.Round(float64(min(s.dist, farMm/1000) * 1000))
	}
	return out
}

// The lattice with which a Gaussian is integrated: rings of equal probability, each with evenly turned points.
const (
	latticeRings = 24
	latticeTurns = 16
	turnStep     = 2 * math.Pi / latticeTurns
)

// SpotsEach is how many spots Spread makes of one place.
const SpotsEach = latticeRings * latticeTurns

// lattice are the points for a Gaussian of sigma 1, the same for every one that is integrated. The third number is how
// far the drawn line is off at each, in its sigmas: how near to it something is, is known no better than the line.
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
	for k := range l { // another point's, in an order that has nothing to do with where this one lies
		l[k][2] = l[(int(k*187)+117)%len(l)][0]
	}
	return &l
}

// Spread lays the lattice over a place (metres in the map's frame) that is known as well as cov says, reads the map at
// each point, and appends that to out. weight is how likely it was this place.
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
	near.within(box(ps[:]))
	out = slices.Grow(out, len(ps))
	for k, p := range ps {
		out = append(out, near.read(p, w, g.lattice[k][2]))
	}
	return out
}

// Points reads the map at points (metres in its frame), and appends that to out. weights are how likely it was at each.
func (g *Map) Points(out []Spot, at []Vec, weights []float64) []Spot {
	ps := make([]point, len(at))
	for i, v := range at {
		ps[i] = point{num.Round(float64(v[0] * 1000)), num.Round(float64(v[1] * 1000))}
	}
	low, high := box(ps)
	diagonal := num.Norm3(float64(high.x-low.x), float64(high.y-low.y), 0) / 1000
	near := g.near(point{(low.x + high.x) >> 1, (low.y + high.y) >> 1}, float64(diagonal/2))
	near.within(low, high)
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

// Here is what the map says about its frame's own anchor.
func (g *Map) Here() Spot { return g.read(point{}, 1, 0) }

// read is what the map says about one point, where the line is off by so many of its sigmas.
func (g *Map) read(p point, w, off float64) Spot {
	s := Spot{weight: w}
	d, at := g.nearest(p, true)
	fromContact, contact := d, at
	if at != nil && at.isBorder() {
		fromContact, contact = g.nearest(p, false)
	}
	if contact != nil {
		s.dist, s.lined = math.Abs(fromContact+num.Mul(off, contact.sigma)), true
	}
	neutral := at == nil
	for i := range g.areas {
		a := &g.areas[i]
		in := a.holds(p)
		if in {
			s.rings.Add(a.zone)
		}
		if b := a.band; b != nil && s.lined {
			mm := num.Round(float64(min(s.dist, farMm/1000) * 1000))
			in = mm >= b.FromMm && mm < b.ToMm
		}
		neutral = neutral || in && a.kind == treaty.ZoneBuffer
	}
	if neutral {
		s.Odds[2] = 1
		return s
	}
	left := num.Phi(d / max(at.sigma, 1e-3))
	s.Odds[0], s.Odds[1] = left, 1-left
	for side, foreign := range at.foreign {
		if foreign {
			s.Odds[side], s.Odds[2] = 0, s.Odds[side]
		}
	}
	return s
}

// Around are nine spots: a place that is known as well as ee, en and nn say (m²), and all around it at so many sigmas,
// of the place and of the drawn line.
func (g *Map) Around(x, y, ee, en, nn, sigmas float64) []Spot {
	const half = 0.7071067811865476
	l11 := math.Sqrt(max(ee, 1e-9))
	l21 := en / l11
	l22 := math.Sqrt(max(nn-num.Sq(l21), 1e-9))
	mid := point{num.Round(float64(x * 1000)), num.Round(float64(y * 1000))}
	radius := float64(sigmas * math.Sqrt(ee+nn))
	near := g.near(mid, radius)
	const longRing = 64 // corners from which cropping costs less than it saves
	if slices.ContainsFunc(g.areas, func(a area) bool { return len(a.ring) > longRing }) {
		mm := num.Round(float64(min(radius+1, farMm/1000) * 1000))
		near.within(point{mid.x - mm, mid.y - mm}, point{mid.x + mm, mid.y + mm})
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

// widen moves places further from the first one, as seen from the line, by what the line is off as well.
func widen(spots []Spot, off float64) {
	from, most := spots[0].dist, 0.0
	for i := range spots {
		most = max(most, math.Abs(spots[i].dist-from))
	}
	if most == 0 {
		return
	}
	by := math.Sqrt(num.Sq(most)+num.Sq(off)) / most
	for i := range spots {
		spots[i].dist = max(0, from+num.Mul(by, spots[i].dist-from))
	}
}

// Control sums the spots of an event into odds that add up to exactly treaty.Certain.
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
	if sum[2] == 0 { // rounding must not invent a third side
		b, n = treaty.Certain-a, 0
	}
	return treaty.PartyOdds{A: a, B: b, Neither: n}
}
