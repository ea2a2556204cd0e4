package sound

import (
	"slices"

	"truceline/attribution/event"
)

// found is an accepted event, in the coordinates of its scene.
type found struct {
	fit      fit
	score    float64
	rank     float64
	cluster  *cluster
	impact   bool
	revised  bool // the revision pass has already searched around it
	modes    []mode
	rivals   []trial      // alternative locations of the event
	previous *event.Event // the event from the previous search, if it is settled; otherwise nil
}

// candidateQueue is a priority queue of candidates: the sorted result of a sweep, plus a binary heap of the candidates
// that were put back.
type candidateQueue struct {
	sorted []candidate
	heap   []candidate
}

// top returns the best candidate, or nil if the queue is empty.
func (h *candidateQueue) top() *candidate {
	switch {
	case len(h.heap) > 0 && (len(h.sorted) == 0 || h.heap[0].before(&h.sorted[0])):
		return &h.heap[0]
	case len(h.sorted) > 0:
		return &h.sorted[0]
	}
	return nil
}

// pop removes and returns the best candidate. The queue must not be empty.
func (h *candidateQueue) pop() candidate {
	c := *h.top()
	if len(h.sorted) > 0 && c == h.sorted[0] {
		h.sorted = h.sorted[1:]
		return c
	}
	n := len(h.heap) - 1
	h.heap[0] = h.heap[n]
	h.heap = h.heap[:n]
	for i := 0; ; {
		k := i + i + 1
		if k >= n {
			return c
		}
		if k+1 < n && h.heap[k+1].before(&h.heap[k]) {
			k++
		}
		if !h.heap[k].before(&h.heap[i]) {
			return c
		}
		h.heap[i], h.heap[k] = h.heap[k], h.heap[i]
		i = k
	}
}

// push adds c to the queue.
func (h *candidateQueue) push(c candidate) {
	h.heap = append(h.heap, c)
	for i := len(h.heap) - 1; i > 0; {
		up := (i - 1) >> 1
		if !h.heap[i].before(&h.heap[up]) {
			return
		}
		h.heap[i], h.heap[up] = h.heap[up], h.heap[i]
		i = up
	}
}

// trial is an event hypothesis: a candidate that has been fitted and scored, but not yet accepted.
type trial struct {
	cand  candidate
	set   uint64 // setKey of the picks from which it was refined
	fit   fit
	first int // the lowest index in fit.picks; picks are indexed in time order
	last  int // the highest index in fit.picks
	score float64
	rank  float64
}

// searcher holds the state of the greedy search for the events of one cluster.
type searcher struct {
	s          *scene
	g          *grid
	free       []bool          // by pick: not yet assigned to an event
	minSensors int             // the fewest sensors that a candidate needs
	limit      int             // the most events to accept
	budget     int             // the number of refinements that remain
	seen       map[uint64]bool // setKeys of the candidates that were already refined
	weak       []trial         // trials that could become events with support from other shots
	events     []found
}

// hasArrivals reports whether any sensor of c has a pick.
func (s *scene) hasArrivals(c *cluster) bool {
	return slices.ContainsFunc(c.sensors, func(i int) bool { return len(s.sensors[i].picks) > 0 })
}

// freeSensors returns the number of sensors of c that have an unassigned arrival.
func (s *scene) freeSensors(c *cluster, free []bool) (n int) {
	for _, i := range c.sensors {
		if slices.ContainsFunc(s.sensors[i].picks, func(p int) bool { return free[p] }) {
			n++
		}
	}
	return n
}

// search returns the events of one cluster, and removes their arrivals and codas from free. It is a branch-and-bound
// search: candidates with the most sensors are refined first, until none could beat the best trial, which is accepted.
func (s *scene) search(c *cluster, free []bool, cells, limit int) []found {
	if s.freeSensors(c, free) < MinArrivals {
		return nil
	}
	s = s.withLocalAir(c)
	g := s.newGrid(c, cells)
	h := searcher{
		s: s, g: &g, free: free, minSensors: s.fewestSensors(c, &g), limit: limit, budget: s.searchBudget(),
		seen: map[uint64]bool{},
	}
	wasFree := slices.Clone(free)
	h.run(cells)
	if !s.reviewing() {
		unfinished := h.searchWithoutEach(wasFree, cells)
		if h.budget <= 0 {
			h.noteOutOfBudget(unfinished)
		}
	}
	return h.events
}

// searchBudget returns how many candidates a search may refine.
func (s *scene) searchBudget() int { return 4000 + int(20*len(s.picks)) }

// run sweeps the searcher's grid until nothing new is found, and revises the doubtful events.
func (h *searcher) run(cells int) {
	g := h.g
	if fine, ok := g.fineGrid(cells); ok {
		h.g = &fine
		h.sweepOnce()
		h.g = g
	}
	for range maxSweeps {
		n := len(h.events)
		h.sweepOnce()
		h.retryKnownPlaces()
		h.acceptRepeats()
		if len(h.events) == n || len(h.events) >= h.limit {
			break
		}
	}
	h.revise()
}

// maxSweeps is the most sweeps of one cluster. The first finds nearly all events.
const maxSweeps = 3

// sweepOnce sweeps the grid once, refines the candidates and accepts the resulting events, best first. It skips the
// candidates that an earlier sweep has already refined.
func (h *searcher) sweepOnce() {
	s, g := h.s, h.g
	queue := candidateQueue{sorted: g.sweep(h.minSensors, h.free)}
	var ready []trial
	best := -1 // index of the best trial in ready
	retried := false
	for len(h.events) < h.limit {
		if c := queue.top(); c != nil && h.budget > 0 && (best < 0 || c.maxSensors >= len(ready[best].fit.picks)-1) {
			top := queue.pop()
			x, y := g.centre(top.cell)
			set, n := g.gather(x, y, top.t, h.free)
			if n < top.maxSensors && n >= h.minSensors {
				top.maxSensors = n
				queue.push(top)
				continue
			}
			if n < h.minSensors {
				continue
			}
			key := setKey(set, top.cell/(g.cols*4), (top.cell%g.cols)/4)
			if h.seen[key] {
				continue
			}
			h.seen[key] = true
			h.budget--
			t, ok := s.refine(g, x, y, top.t, set, h.free)
			t.cand = top
			if !s.reviewing() && len(t.fit.picks) > 0 && t.score >= s.query.weakNats && len(h.weak) < maxWeak {
				h.weak = append(h.weak, t)
			}
			if ok {
				ready = append(ready, t)
				if best < 0 || t.rank > ready[best].rank {
					best = len(ready) - 1
				}
			}
			continue
		}
		if best < 0 {
			break
		}
		// Retry the known places before the first acceptance. Otherwise a chance association could claim the arrivals
		// of weak shots that support each other.
		if !retried {
			h.retryKnownPlaces()
			retried = true
		}
		t, supportNats := h.bestCompetitor(&ready[best])
		if t != &ready[best] {
			best = -1 // a competitor won, so the loop below requeues ready[best]
		}
		h.accept(*t, supportNats)
		// Requeue the candidates of trials that have lost arrivals, to be refined with the remaining ones.
		kept := ready[:0]
		for i := range ready {
			if i == best {
				continue
			}
			if !h.arrivalsFree(&ready[i]) {
				queue.push(ready[i].cand)
				continue
			}
			kept = append(kept, ready[i])
		}
		ready = kept
		best = bestTrial(ready)
	}
}

// fewestSensors returns the number of sensors that a candidate needs: MinArrivals, or up to two more if arrivals are so
// dense that candidates would form by chance. A leave-out run always uses MinArrivals, because it may have no more.
func (s *scene) fewestSensors(c *cluster, g *grid) int {
	if s.query.goal == leaveOutRun {
		return MinArrivals
	}
	n := 0
	for _, i := range c.sensors {
		n += len(s.sensors[i].picks)
	}
	w := float64(2 * g.tolerance(g.sigmaS, c.reachM/3))
	mu := float64(float64(n) / s.spanS * w)
	switch {
	case mu < 0.5:
		return MinArrivals
	case mu < 2:
		return MinArrivals + 1
	}
	return MinArrivals + 2
}

// gridCells is the most cells in the grid of a search. A review uses reviewCells.
const gridCells = maxCells

// searchAll returns the events of every cluster and time segment, including the settled ones. Association ignores the
// sensors' classes. The caller must call locate for each event that it uses.
func (s *scene) searchAll(cells, limit int) []found {
	out := slices.Clone(s.settled)
	if len(s.picks) < MinArrivals {
		return out
	}
	cs := s.clusters()
	if cells == gridCells {
		cs = s.partitionAll(cs)
	}
	free := make([]bool, len(s.picks))
	for part := range s.segments {
		n := 0
		for p := range free {
			free[p] = s.picks[p].segment == part && s.unspent(p)
			if free[p] {
				n++
			}
		}
		if n < MinArrivals {
			continue
		}
		for i := range cs {
			out = append(out, s.searchPart(&cs[i], free, cells, limit-len(out))...)
		}
		s.noteUnexplained(free, len(out) >= limit)
	}
	return s.dropDuplicates(out)
}

// locate decides whether f is an impact or a launch, and computes its posterior modes.
func (s *scene) locate(f *found) {
	s = s.withLocalAir(f.cluster)
	f.impact = s.acousticTestimony(&f.fit).test(len(s.nations)).Landed
	f.modes = s.modesOf(f)
}
