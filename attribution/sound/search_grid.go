package sound

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

// MinArrivals is the fewest sensors that can form an event: one more than the three unknowns east, north and time.
const MinArrivals = 4

// maxCells is the most cells in one grid. A larger area gets larger cells.
const maxCells = 12_000

// candidate is a grid cell and an origin time on which the arrivals of many sensors agree.
type candidate struct {
	maxSensors int // upper bound on the number of sensors that heard an event at this cell and time
	cell       int
	t          float64
}

// before reports whether a should be tried before b: more sensors first, then by time and cell. The order is total.
func (a *candidate) before(b *candidate) bool {
	if a.maxSensors != b.maxSensors {
		return a.maxSensors > b.maxSensors
	}
	if a.t != b.t {
		return a.t < b.t
	}
	return a.cell < b.cell
}

// grid divides the ground within range of a cluster into square cells.
type grid struct {
	s               *scene
	c               *cluster
	halfDiagonalM   float64 // half the diagonal of a cell
	cellM           float64
	idealCellM      float64 // the cell size that would be used if the number of cells were unlimited
	x0              float64
	y0              float64
	cols            int
	rows            int
	gateSigmas      float64        // tolerance for an arrival's timing error, in sigmas
	travelTolerance float64        // tolerance for the atmosphere, as a fraction of the travel time
	sigmaS          float64        // median standard deviation of the cluster's times of arrival
	binS            float64        // width of a bin of origin times
	active          []activeSensor // the cluster's sensors with an arrival that a new event may use
	set             []int          // scratch buffer for the result of grid.gather
}

// activeSensor is a copy of a sensor's position and detection range, stored compactly for the inner loop of
// grid.gather.
type activeSensor struct {
	x, y, reachM float64
	sensor       *sensor
}

// newGrid returns a grid for c, with at most about the given number of cells. The cell size is proportional to the
// uncertainty of a travel time, so a small array gets small cells. The grid covers only the surroundings of sensors
// that have arrivals, because including silent, distant sensors would only enlarge the cells. At least one sensor of c
// must have an arrival.
func (s *scene) newGrid(c *cluster, limit int) grid {
	g := grid{s: s, c: c, gateSigmas: 3}
	g.travelTolerance = math.Sqrt(num.Sq(s.air.speedSigma)+num.Sq(s.air.windSigmaMps/s.air.speedMps)) + s.p.Turbulence
	sig := make([][]float64, len(s.nations))
	lo, hi := ground.Vec{math.Inf(1), math.Inf(1)}, ground.Vec{math.Inf(-1), math.Inf(-1)}
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		if len(sn.picks) == 0 {
			continue
		}
		if slices.ContainsFunc(sn.picks, s.unspent) {
			g.active = append(g.active, activeSensor{sn.at[0], sn.at[1], sn.reachM, sn})
		}
		for k := range 2 {
			lo[k], hi[k] = min(lo[k], sn.at[k]), max(hi[k], sn.at[k])
		}
		for _, p := range sn.picks {
			sig[sn.nation] = append(sig[sn.nation], s.picks[p].sigmaS)
		}
	}
	g.sigmaS = medianOfNations(sig)
	margin := float64(0.75 * c.reachM)
	all := area{lo[0] - margin, lo[1] - margin, hi[0] + margin, hi[1] + margin}
	if c.part != nil {
		all = all.clampTo(c.part)
	}
	g.x0, g.y0 = all.west, all.south
	w, h := all.east-all.west, all.north-all.south
	typical := math.Sqrt(num.Mul(c.reachM/3, c.reachM/3)) / s.air.speedMps
	g.cellM = float64(3.6 * s.air.speedMps * (float64(g.gateSigmas*g.sigmaS) + num.Mul(g.travelTolerance, typical)))
	g.idealCellM = g.cellM
	g.cellM = max(g.cellM, math.Sqrt(num.Mul(w, h)/float64(limit)))
	g.halfDiagonalM = float64(g.cellM * math.Sqrt2 / 2)
	g.cols, g.rows = int(w/g.cellM)+1, int(h/g.cellM)+1
	return g
}

// fineGrid returns a finer grid over the area between the sensors and slightly beyond. It is needed for a few
// microphones among houses: they hear so many echoes that a fit from the centre of a large cell converges on the wrong
// arrivals. ok is false if the grid would have more than `limit` cells, or if the cluster was split into parts.
func (g *grid) fineGrid(limit int) (fine grid, ok bool) {
	out := float64((0.75 - 0.1) * g.c.reachM) // margin that is removed on each side, in metres
	w, h := num.Mul(float64(g.cols), g.cellM)-float64(2*out), num.Mul(float64(g.rows), g.cellM)-float64(2*out)
	fine = *g
	fine.cellM, fine.halfDiagonalM, fine.set = g.cellM/fineFactor, g.halfDiagonalM/fineFactor, nil
	fine.x0, fine.y0 = g.x0+out, g.y0+out
	fine.cols, fine.rows = int(w/fine.cellM)+1, int(h/fine.cellM)+1
	return fine, g.c.part == nil && int(fine.cols*fine.rows) <= limit
}

// centre returns the east and north coordinates of a cell's centre.
func (g *grid) centre(cell int) (x, y float64) {
	return g.x0 + num.Mul(float64(cell%g.cols)+0.5, g.cellM), g.y0 + num.Mul(float64(cell/g.cols)+0.5, g.cellM)
}

// tolerance returns by how many seconds an arrival may differ from the time predicted from a cell's centre. `sigma` is
// the arrival's timing error, and r is its sensor's distance in metres.
func (g *grid) tolerance(sigma, r float64) float64 {
	return g.halfDiagonalM/g.s.air.speedMps + num.Mul(g.gateSigmas, sigma) +
		num.Mul(g.travelTolerance, r/g.s.air.speedMps)
}

// sortCandidates sorts by candidate.before.
func sortCandidates(cs []candidate) {
	slices.SortFunc(cs, func(a, b candidate) int {
		switch {
		case a.maxSensors != b.maxSensors:
			return b.maxSensors - a.maxSensors
		case a.t < b.t:
			return -1
		case a.t > b.t:
			return 1
		}
		return a.cell - b.cell
	})
}

// gather returns the unassigned arrivals that may belong to an event within half a cell of (x, y) at origin time t,
// grouped by sensor, and the number of those sensors. The slice is valid until the next call.
func (g *grid) gather(x, y, t float64, free []bool) (set []int, sensors int) {
	s := g.s
	set = g.set[:0]
	s.spend(len(g.active))
	cell := g.halfDiagonalM / s.air.speedMps
	for i := range g.active {
		e := &g.active[i]
		r2 := num.Sq(e.x-x) + num.Sq(e.y-y)
		if r2 > num.Sq(e.reachM) {
			continue
		}
		r := math.Sqrt(r2)
		sn := e.sensor
		travel := r / s.air.speedMps
		want, far := t+travel, num.Mul(g.travelTolerance, travel)
		widest := cell + num.Mul(g.gateSigmas, sn.maxSigmaS) + far + g.binS
		had := len(set)
		for k := lowerBound(sn.times, want-widest); k < len(sn.times); k++ {
			d := sn.times[k] - want
			if d > widest {
				break
			}
			p := sn.picks[k]
			h := cell + num.Mul(g.gateSigmas, s.picks[p].sigmaS) + far + g.binS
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

// lowerBound returns the index of the first element of the ascending times that is at least t.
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
