package sound

import (
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
)

const (
	// denseCellM is the largest side of a cell in dense fire. The cells of the ordinary grid are about three times as
	// large.
	denseCellM = 70
	// tileCells is the side of a tile in cells, about a kilometre.
	tileCells = 14
)

// tile is a small grid on which only the nearest microphones vote.
type tile struct {
	grid
	part        *cluster  // the microphones to which a fit extends
	partIndex   int       // its part among those of the search
	e           int       // the number of nations that may lie here
	voters      int       // the number of voters without those of any e nations
	spreadingDB []float64 // for each voter in grid.active, from the tile's centre
	// support returns the log odds that nearby events add to a fit (search_repeats.go). It is nil in a review.
	support func(*fit) float64
}

// denseTiles returns tiles that cover the ground around the microphones of c at which fire is dense. It tests only the
// arrivals for which free[i] is true, and sets pick.dense for those in dense fire.
func (s *scene) denseTiles(c *cluster, free []bool) (tiles []*tile) {
	var busy []*sensor
	heard := interval{math.Inf(1), math.Inf(-1)}
	for _, p := range s.denseArrivals(c, free) {
		k := &s.picks[p]
		k.dense, heard = true, interval{min(heard.from, k.timeS), max(heard.to, k.timeS)}
		if sn := &s.sensors[k.sensor]; len(busy) == 0 || busy[len(busy)-1] != sn {
			busy = append(busy, sn)
		}
	}
	if busy == nil {
		return nil
	}
	part := s.atFullRange(c, busy)
	local := s.withLocalAir(part)
	local.query.originTimes = &interval{max(heard.from, s.newSinceS) - s.p.HearingRange/s.air.speedMps, heard.to}
	all := local.newDenseGrid(c)
	sideM := float64(tileCells * all.cellM)
	for row := 0; row < all.rows; row += tileCells {
		for col := 0; col < all.cols; col += tileCells {
			x, y := all.x0+num.Mul(float64(col), all.cellM), all.y0+num.Mul(float64(row), all.cellM)
			centre := fit{state: [stateDim]float64{iEast: x + float64(sideM/2), iNorth: y + float64(sideM/2)}}
			i := slices.IndexFunc(busy, func(sn *sensor) bool { return s.distanceTo(sn, &centre) < c.reachM })
			if i < 0 || c.leavesToNext(&centre) {
				continue
			}
			t := newTile(all, part, centre.state[iEast], centre.state[iNorth], s.liarsAround(busy[i]))
			t.x0, t.y0, t.cols, t.rows = x, y, tileCells, tileCells
			tiles = append(tiles, t)
		}
	}
	return tiles
}

// atFullRange returns a copy of c with all microphones within hearing range of the busy ones, whatever their cluster.
// They count up to their own hearing range, as in a review. An event then takes its own arrivals everywhere, and leaves
// none that could form a false event.
func (s *scene) atFullRange(c *cluster, busy []*sensor) *cluster {
	var area box
	for _, sn := range busy {
		area.add(sn.ecef)
	}
	full := *c
	full.sensors, full.atFullRange = nil, slices.Clone(s.sensors)
	for i := range full.atFullRange {
		if sn := &full.atFullRange[i]; area.within(&sn.ecef, s.p.HearingRange) {
			sn.reachM = min(s.p.HearingRange, sn.hearingRangeM(s.p))
			full.sensors = append(full.sensors, i)
		}
	}
	return &full
}

// newDenseGrid is like newGrid, with small cells and narrow tolerances. Tolerances for the worst case would admit too
// many votes by chance, and an event needs only some of its own.
func (s *scene) newDenseGrid(c *cluster) grid {
	g := s.newGrid(c, maxCells)
	cellM := min(denseCellM, g.idealCellM/2)
	g.cols, g.rows = int(num.Mul(float64(g.cols), g.cellM)/cellM), int(num.Mul(float64(g.rows), g.cellM)/cellM)
	g.cellM, g.halfDiagonalM, g.gateSigmas, g.travelTolerance = cellM, cellM/2, 2, g.travelTolerance/2
	return g
}

// newTile returns a tile with the tolerances of g. Its voters are the microphones of `part` that are nearest to (x, y).
func newTile(g grid, part *cluster, x, y float64, e int) *tile {
	s := g.s
	g.c, g.active = &cluster{sensors: s.nearest(part, x, y, e)}, nil
	t := &tile{grid: g, part: part, e: e}
	by := make([]int, len(s.nations))
	for _, i := range t.c.sensors {
		sn := &s.sensors[i]
		r := num.Norm3(sn.at[0]-x, sn.at[1]-y, 0)
		by[sn.nation]++
		t.active = append(t.active, activeSensor{sn.at[0], sn.at[1], sn.reachM, sn})
		t.spreadingDB, t.c.reachM = append(t.spreadingDB, spreadingDB(r)), max(t.c.reachM, r)
	}
	t.c.reachM += float64(tileCells * t.cellM)
	t.voters = countWithout(by, e)
	return t
}

// holds reports whether a place lies in the tile, or within two cells of it.
func (t *tile) holds(at ground.Vec) bool {
	x, y := (at[0]-t.x0)/t.cellM, (at[1]-t.y0)/t.cellM
	return min(x, y) > -2 && max(x, y) < tileCells+2
}

// mayVote reports whether an arrival at the tile's i-th voter has a vote, and implies a blast of at least the given
// source level.
func (t *tile) mayVote(k *pick, i int, sourceDB float64) bool {
	return !k.discordant && k.isBlast() && (k.level.sigmaDB == 0 || k.level.db+t.spreadingDB[i] >= sourceDB)
}

// markVoting sets voting[p] for each arrival p at the tile's voters: it is true if free[p] is true, and the arrival is
// loud enough and not earlier than fromS. It returns the mean and the variance of the number of votes that a cell then
// gets by chance.
func (t *tile) markVoting(voting, free []bool, sourceDB, fromS float64) (mean, variance float64) {
	// A vote covers its tolerance on both sides, and is rounded outwards to whole bins.
	const tolerancesPerVote = 2.5
	for i, v := range t.active {
		coveredS, first, last := 0.0, math.Inf(1), math.Inf(-1)
		for _, p := range v.sensor.picks {
			k := &t.s.picks[p]
			if voting[p] = free[p] && k.timeS >= fromS && t.mayVote(k, i, sourceDB); voting[p] {
				coveredS += float64(tolerancesPerVote * t.tolerance(k.sigmaS, t.c.reachM/2))
				first, last = min(first, k.timeS), k.timeS
			}
		}
		chance := 1 - num.Exp(-coveredS/max(clutterSpan.Seconds(), last-first))
		mean, variance = mean+chance, variance+num.Mul(chance, 1-chance)
	}
	return mean, variance
}

// votesFor returns the free arrivals that vote for a cell and an origin time, and the number of their microphones
// without those of any e nations. The slice is valid until the next call.
func (t *tile) votesFor(cell int, at float64, free []bool, sourceDB float64) (set []int, votes int) {
	s := t.s
	x, y := t.centre(cell)
	all, _ := t.gather(x, y, at, free)
	set, by, voter := all[:0], make([]int, len(s.nations)), 0
	for _, p := range all {
		k := &s.picks[p]
		for t.c.sensors[voter] != k.sensor {
			voter++
		}
		if !t.mayVote(k, voter, sourceDB) {
			continue
		}
		if len(set) == 0 || s.picks[set[len(set)-1]].sensor != k.sensor {
			by[s.sensors[k.sensor].nation]++
		}
		set = append(set, p)
	}
	return set, countWithout(by, t.e)
}
