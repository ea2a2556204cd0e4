package sound

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// MinArrivals is the fewest sensors that make an event: one more than the unknowns east, north and time.
const MinArrivals = 4

// maxCells bounds one grid; a larger area gets larger cells.
const maxCells = 12_000

// candidate is a cell and a time at which many arrivals could be one event.
type candidate struct {
	bound int // sensors that fit at most
	cell  int
	t     float64
}

// before orders candidates: more sensors first, then time and cell, a total order.
func (a *candidate) before(b *candidate) bool {
	if a.bound != b.bound {
		return a.bound > b.bound
	}
	if a.t != b.t {
		return a.t < b.t
	}
	return a.cell < b.cell
}

// grid covers the ground from which a cluster can hear something.
type grid struct {
	s     *scene
	c     *cluster
	half  float64 // half a cell's diagonal
	size  float64
	ideal float64 // the size that cells should have, if there were room for as many
	x0    float64
	y0    float64
	cols  int
	rows  int
	tolA  float64 // tolerance = tolA*s + tolB*R/c
	tolB  float64
	sigma float64
	width float64 // of a bin of origin times, seconds
	ears  []ear   // the cluster's sensors that have an unspent arrival
	set   []int   // of the last gather
}

// ear is what a grid asks a sensor for most: where it stands, and how far it hears.
type ear struct {
	x, y, reach float64
	sensor      *sensor
}

// newGrid lays cells in which moving from the middle to a corner changes a travel time by no more than its own
// uncertainty: small cells for a small array, large ones for a line of stations. It lies around those sensors that have
// arrivals to fit: others of the cluster, silent and far away, would only make its cells larger. Some sensor must have
// one.
func (s *scene) newGrid(c *cluster, limit int) grid {
	g := grid{s: s, c: c, tolA: 3}
	g.tolB = math.Sqrt(num.Sq(s.air.speedSigma)+num.Sq(s.air.windSigma/s.air.c)) + s.p.Turbulence
	sig := make([][]float64, len(s.nations))
	lo, hi := ground.Vec{math.Inf(1), math.Inf(1)}, ground.Vec{math.Inf(-1), math.Inf(-1)}
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		if len(sn.picks) == 0 {
			continue
		}
		if slices.ContainsFunc(sn.picks, s.unspent) {
			g.ears = append(g.ears, ear{sn.at[0], sn.at[1], sn.reach, sn})
		}
		for k := range 2 {
			lo[k], hi[k] = min(lo[k], sn.at[k]), max(hi[k], sn.at[k])
		}
		for _, p := range sn.picks {
			sig[sn.nation] = append(sig[sn.nation], s.picks[p].sigma)
		}
	}
	g.sigma = medianOfNations(sig)
	margin := float64(0.75 * c.reach)
	all := area{lo[0] - margin, lo[1] - margin, hi[0] + margin, hi[1] + margin}
	if c.part != nil {
		all = all.within(c.part)
	}
	g.x0, g.y0 = all.west, all.south
	w, h := all.east-all.west, all.north-all.south
	typical := math.Sqrt(num.Mul(c.reach/3, c.reach/3)) / s.air.c
	g.size = float64(3.6 * s.air.c * (float64(g.tolA*g.sigma) + num.Mul(g.tolB, typical)))
	g.ideal = g.size
	g.size = max(g.size, math.Sqrt(num.Mul(w, h)/float64(limit)))
	g.half = float64(g.size * math.Sqrt2 / 2)
	g.cols, g.rows = int(w/g.size)+1, int(h/g.size)+1
	return g
}

// among is a finer grid, among the sensors and a little beyond, if no more cells than the limit are enough for it: a
// handful of microphones between houses hears so many echoes that from the middle of a large cell the way to a shot
// ends beside it.
func (g *grid) among(limit int) (fine grid, ok bool) {
	out := float64((0.75 - 0.1) * g.c.reach) // how much less far the grid goes on each side
	w, h := num.Mul(float64(g.cols), g.size)-float64(2*out), num.Mul(float64(g.rows), g.size)-float64(2*out)
	fine = *g
	fine.size, fine.half, fine.set = g.size/finer, g.half/finer, nil
	fine.x0, fine.y0 = g.x0+out, g.y0+out
	fine.cols, fine.rows = int(w/fine.size)+1, int(h/fine.size)+1
	return fine, g.c.part == nil && int(fine.cols*fine.rows) <= limit
}

// centre is the middle of a cell, at the height of the ground there.
func (g *grid) centre(cell int) (x, y float64) {
	return g.x0 + num.Mul(float64(cell%g.cols)+0.5, g.size), g.y0 + num.Mul(float64(cell/g.cols)+0.5, g.size)
}

// tolerance is how far an arrival may lie from its prediction at the middle of a cell.
func (g *grid) tolerance(sigma, r float64) float64 {
	return g.half/g.s.air.c + num.Mul(g.tolA, sigma) + num.Mul(g.tolB, r/g.s.air.c)
}

// blockCells is the side of a block, a neighbourhood in place and time. Neighbouring cells mostly hold the same
// arrivals, so a sweep keeps the best candidate of each block; search sweeps again for what stood in its shadow.
const blockCells = 2

// voter is a sensor in a sweep: the times of what it may still vote with, and the parts of their tolerances that do not
// depend on the cell.
type voter struct {
	x, y, reach2 float64
	t, h         []float64
}

// voters packs what may vote, and says between which times.
func (g *grid) voters(free []bool) (vs []voter, first, last float64) {
	first, last = math.Inf(1), math.Inf(-1)
	for i := range g.ears {
		sn := g.ears[i].sensor
		v := voter{x: sn.at[0], y: sn.at[1], reach2: num.Sq(sn.reach)}
		for _, p := range sn.picks {
			if k := &g.s.picks[p]; free[p] {
				v.t, v.h = append(v.t, k.t), append(v.h, num.Mul(g.tolA, k.sigma))
				first, last = min(first, k.t), max(last, k.t)
			}
		}
		if len(v.t) > 0 {
			vs = append(vs, v)
		}
	}
	return vs, first, last
}

// sweep finds every cell and time with at least need arrivals. The count is an upper bound on the sensors of any event
// inside the cell: arrivals vote for every origin time that their tolerance allows.
func (g *grid) sweep(need int, free []bool) []candidate {
	vs, t0, t1 := g.voters(free)
	if len(vs) < need {
		return nil
	}
	speed := g.s.air.c
	g.width = max(g.half/speed+float64(3*g.sigma), (t1-t0)/(1<<17))
	g.width /= 2
	inv := 1 / g.width
	t0 -= float64(1.2*g.c.reach)/speed + 1
	bins := int((t1-t0)/g.width) + 3
	votes := g.s.votes
	votes.reserve(bins + 2)
	least, most := 0, bins-1 // bins that are voted for
	if m := g.s.moment; m != nil {
		least, most = max(least, int(float64((m.from-t0)*inv))), min(most, int(float64((m.to-t0)*inv)))
	}
	var out []candidate
	best := map[uint64]int{} // into out, by block of the current row of blocks
	span := float64(blockCells * g.size / speed)
	spans := uint64(float64(float64(bins)*g.width)/span) + 2
	near := make([]hearer, 0, len(vs))
	var peaks []peak
	own := g.half / speed // of every tolerance: what the cell itself leaves open
	rows := rowListeners{vs: vs, more: make([]int, g.cols+1)}
	for cell, col := 0, 0; cell < int(g.cols*g.rows); cell, col = cell+1, col+1 {
		if cell == 0 || col == g.cols {
			_, y := g.centre(cell)
			rows.enter(g, y)
			col = 0
			if cell/g.cols%blockCells == 0 {
				clear(best)
			}
		}
		if rows.heads += rows.more[col]; rows.heads < need {
			continue
		}
		x, _ := g.centre(cell)
		near = near[:0]
		for _, n := range rows.row {
			v := &vs[n.voter]
			if r2 := num.Sq(v.x-x) + n.r; r2 <= v.reach2 {
				near = append(near, hearer{n.voter, r2})
			}
		}
		if len(near) < need {
			continue
		}
		first, last := bins, -1
		for _, n := range near {
			travel := math.Sqrt(n.r) / speed
			lo, hi := votes.cast(&vs[n.voter], travel+t0, own+num.Mul(g.tolB, travel), inv, least, most)
			first, last = min(first, lo), max(last, hi)
		}
		if last < 0 {
			continue
		}
		peaks = votes.count(peaks[:0], first, last, need)
		for _, p := range peaks {
			c := candidate{bound: p.votes, cell: cell, t: t0 + num.Mul(float64(p.end)-0.5, g.width)}
			at := uint64(uint64(col/blockCells)*spans) + uint64(int((c.t-t0)/span))
			if i, ok := best[at]; !ok {
				best[at] = len(out)
				out = append(out, c)
			} else if c.before(&out[i]) {
				out[i] = c
			}
		}
	}
	slices.SortFunc(out, func(a, b candidate) int {
		switch {
		case a.bound != b.bound:
			return b.bound - a.bound
		case a.t < b.t:
			return -1
		case a.t > b.t:
			return 1
		}
		return a.cell - b.cell
	})
	return out
}

// gather lists, by sensor, the free arrivals that may belong to an event within half a cell of a place and time, and
// counts the sensors that have one. The list is the caller's until the next call.
func (g *grid) gather(x, y, t float64, free []bool) (set []int, sensors int) {
	s := g.s
	set = g.set[:0]
	cell := g.half / s.air.c
	for i := range g.ears {
		e := &g.ears[i]
		r2 := num.Sq(e.x-x) + num.Sq(e.y-y)
		if r2 > num.Sq(e.reach) {
			continue
		}
		r := math.Sqrt(r2)
		sn := e.sensor
		travel := r / s.air.c
		want, far := t+travel, num.Mul(g.tolB, travel)
		widest := cell + num.Mul(g.tolA, sn.sigma) + far + g.width
		had := len(set)
		for k := lowerBound(sn.times, want-widest); k < len(sn.times); k++ {
			d := sn.times[k] - want
			if d > widest {
				break
			}
			p := sn.picks[k]
			h := cell + num.Mul(g.tolA, s.picks[p].sigma) + far + g.width
			if free[p] && d >= -h && d <= h {
				set = append(set, p)
			}
		}
		if len(set) > had {
			sensors++
		}
	}
	g.set = set
	return set, sensors
}

// lowerBound is the index of the first of rising times that is not below t.
func lowerBound(times []float64, t float64) int {
	lo, hi := 0, len(times)
	for lo < hi {
		mid := int(uint(lo+hi) >> 1)
		if times[mid] < t {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo
}
