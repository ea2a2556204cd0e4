package sound

import (
	"math"
	"math/bits"
	"slices"

	"truceline/attribution/num"
)

// A sweep is a Hough transform: for each cell, each arrival votes for every origin time that its tolerance allows. It
// divides the grid into ever smaller squares. Under a wider tolerance, the centre of a square gets every vote that one
// of its cells would get. So only the arrivals that agree with enough others there need to vote within the square.

// blockCells is the side of the smallest square, in cells. Adjacent cells mostly match the same arrivals, so a sweep
// keeps only the best candidate for each such block and each short interval of origin times. If that drops a real
// event, a later sweep finds it.
const blockCells = 2

// voter is a sensor with the arrivals that vote in a square, in time order.
type voter struct {
	x, y, reachM float64
	arrivals     []votingArrival
}

type votingArrival struct {
	timeS, toleranceS float64
	mayBeNews         bool
}

// ballot is a voter's view from one place. shiftS is the time at which a sound emitted there at the start of bin 0 would
// arrive, and slackS is added to each arrival's tolerance.
type ballot struct {
	voter          int
	shiftS, slackS float64
}

// sweeper holds the state of a sweep. A bundle has one, so that its sweeps reuse the buffers.
type sweeper struct {
	accumulator
	g        *grid
	need     int
	firstS   float64 // the origin time at the start of bin 0
	found    []candidate
	bestAt   []int // by interval of origin times: 1 + the index in `found` of the latest candidate
	ballots  []ballot
	voters   []voter // `voters` and `arrivals` are stacks, with a part for each enclosing square
	arrivals []votingArrival
}

// sweep returns the cells and origin times on which at least the given number of sensors agree, best first. A
// candidate's number of votes is an upper bound on the number of sensors that heard any event in its cell at that time.
func (g *grid) sweep(need int, free []bool) []candidate {
	w := g.s.scratch.sweeper
	if !w.begin(g, need, free) {
		return nil
	}
	w.sweepSquare(w.voters, 0, 0, max(blockCells, 1<<bits.Len(uint(max(g.cols, g.rows)-1))))
	if g.s.cancelled() {
		return nil
	}
	sortCandidates(w.found)
	return w.found
}

// begin prepares a sweep with the unassigned arrivals, and reports whether enough sensors have any.
func (w *sweeper) begin(g *grid, need int, free []bool) bool {
	w.g, w.need, w.found, w.voters, w.arrivals = g, need, nil, w.voters[:0], w.arrivals[:0]
	first, last := math.Inf(1), math.Inf(-1)
	for _, a := range g.active {
		had := len(w.arrivals)
		for _, p := range a.sensor.picks {
			if free[p] {
				k := &g.s.picks[p]
				w.arrivals = append(w.arrivals, votingArrival{k.timeS, num.Mul(g.gateSigmas, k.sigmaS), k.mayBeNews()})
				first, last = min(first, k.timeS), max(last, k.timeS)
			}
		}
		w.pushVoter(voter{x: a.x, y: a.y, reachM: a.reachM}, had)
	}
	if len(w.voters) < need {
		return false
	}
	speed := g.s.air.speedMps
	g.binS = max(g.halfDiagonalM/speed+float64(3*g.sigmaS), (last-first)/(1<<17))
	g.binS /= 2
	w.firstS = first - (float64(1.2*g.c.reachM)/speed + 1)
	bins := int((last-w.firstS)/g.binS) + 3
	w.reset(bins, 1/g.binS)
	if m := g.s.query.originTimes; m != nil {
		w.least, w.most = max(w.least, w.binOf(m.from-w.firstS)), min(w.most, w.binOf(m.to-w.firstS))
	}
	w.bestAt = append(w.bestAt[:0], make([]int, w.intervalOf(float64(float64(bins)*g.binS))+2)...)
	return true
}

// pushVoter pushes v with the arrivals that were pushed from the given index on, unless there are none.
func (w *sweeper) pushVoter(v voter, from int) {
	if v.arrivals = w.arrivals[from:]; len(v.arrivals) > 0 {
		w.voters = append(w.voters, v)
	}
}

// intervalOf returns the interval of origin times that holds the given seconds after the start of bin 0. Each is as long
// as sound takes to cross a block.
func (w *sweeper) intervalOf(seconds float64) int {
	return int(seconds / float64(blockCells*w.g.cellM/w.g.s.air.speedMps))
}

// sweepSquare finds the candidates in the square with the given south-western cell and side, as far as it lies in the
// grid.
func (w *sweeper) sweepSquare(vs []voter, col, row, side int) {
	g := w.g
	cols, rows := min(side, g.cols-col), min(side, g.rows-row)
	if cols <= 0 || rows <= 0 || side > blockCells && g.s.cancelled() {
		return
	}
	x, y := g.x0+num.Mul(float64(col+col+cols), g.cellM/2), g.y0+num.Mul(float64(row+row+rows), g.cellM/2)
	radiusM := num.Mul(num.Norm3(float64(cols-1), float64(rows-1), 0)/2, g.cellM) + 1 // a metre for rounding errors
	edges := w.poll(vs, x, y, radiusM)
	if len(edges) == 0 {
		return
	}
	voters, arrivals, polled := len(w.voters), len(w.arrivals), 0
	for _, b := range w.ballots {
		had, all := len(w.arrivals), vs[b.voter].arrivals
		w.arrivals, polled = w.appendAgreeing(w.arrivals, all, b, edges), polled+len(all)
		w.pushVoter(vs[b.voter], had)
	}
	if kept := w.arrivals[arrivals:]; slices.ContainsFunc(kept, func(k votingArrival) bool { return k.mayBeNews }) {
		// In a flood nearly all arrivals agree everywhere, and polling each size of square would only cost time.
		w.sweepParts(w.voters[voters:], col, row, side, int(8*len(kept)) > int(7*polled))
	}
	w.voters, w.arrivals = w.voters[:voters], w.arrivals[:arrivals]
}

// sweepParts sweeps the four quarters of a square, or the cells of a block. If `skip` is set, it does not poll the
// quarters themselves.
func (w *sweeper) sweepParts(vs []voter, col, row, side int, skip bool) {
	if side == blockCells {
		w.sweepBlock(vs, col, row)
		return
	}
	for i, half := 0, side/2; i < 4; i++ {
		if c, r := col+int(i%2*half), row+int(i/2*half); skip {
			w.sweepParts(vs, c, r, half, false)
		} else {
			w.sweepSquare(vs, c, r, half)
		}
	}
}

// sweepBlock finds the candidates in the block with the given south-western cell: the local maxima of the votes.
func (w *sweeper) sweepBlock(vs []voter, col, row int) {
	g, earlier := w.g, len(w.found)
	for r := row; r < min(g.rows, row+blockCells); r++ {
		for cell := int(r*g.cols) + col; cell < int(r*g.cols)+min(g.cols, col+blockCells); cell++ {
			x, y := g.centre(cell)
			votes, isRising := 0, false
			for _, e := range w.poll(vs, x, y, 0) {
				if isRising && e.votes < votes {
					w.offer(candidate{votes, cell, w.firstS + num.Mul(float64(e.bin)-0.5, g.binS)}, earlier)
				}
				votes, isRising = e.votes, e.votes > votes
			}
		}
	}
}

// offer keeps c if it is the best of its block and interval so far. `earlier` counts the candidates of other blocks.
func (w *sweeper) offer(c candidate, earlier int) {
	if best := &w.bestAt[w.intervalOf(c.t-w.firstS)]; *best <= earlier {
		w.found = append(w.found, c)
		*best = len(w.found)
	} else if c.before(&w.found[*best-1]) {
		w.found[*best-1] = c
	}
}

// poll counts the votes for any place within radiusM of (x, y). It sets w.ballots, and returns the result of
// accumulator.collect. Both are valid until the next call.
func (w *sweeper) poll(vs []voter, x, y, radiusM float64) []edge {
	g, speed := w.g, w.g.s.air.speedMps
	slackS := g.halfDiagonalM/speed + num.Mul(1+g.travelTolerance, radiusM/speed)
	w.ballots = w.ballots[:0]
	for i := range vs {
		v := &vs[i]
		if d2 := num.Sq(v.x-x) + num.Sq(v.y-y); d2 <= num.Sq(v.reachM+radiusM) {
			travel := math.Sqrt(d2) / speed
			w.ballots = append(w.ballots, ballot{i, travel + w.firstS, slackS + num.Mul(g.travelTolerance, travel)})
		}
	}
	if len(w.ballots) < w.need {
		return nil
	}
	steps := 0
	for _, b := range w.ballots {
		steps += len(vs[b.voter].arrivals)
		w.vote(vs[b.voter].arrivals, b)
	}
	g.s.spend(steps)
	return w.collect(w.need)
}
