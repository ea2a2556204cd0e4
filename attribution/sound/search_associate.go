package sound

import (
	"slices"

	"truceline/attribution/event"
)

// found is an accepted event inside a scene.
type found struct {
	fit     fit
	score   float64
	rank    float64
	cluster *cluster
	impact  bool
	revised bool // its neighbourhood was searched again
	modes   []mode
	rivals  []trial      // the same event at other places
	before  *event.Event // what an earlier search made of it; nil: it is new
}

// candidateQueue is what is left to try, best first: a sorted list, and a heap of those that came back worse than they
// were.
type candidateQueue struct {
	sorted []candidate
	back   []candidate
}

// top is the best of a queue, nil of an empty one.
func (h *candidateQueue) top() *candidate {
	switch {
	case len(h.back) > 0 && (len(h.sorted) == 0 || h.back[0].before(&h.sorted[0])):
		return &h.back[0]
	case len(h.sorted) > 0:
		return &h.sorted[0]
	}
	return nil
}

// pop takes the best out.
func (h *candidateQueue) pop() candidate {
	c := *h.top()
	if len(h.sorted) > 0 && c == h.sorted[0] {
		h.sorted = h.sorted[1:]
		return c
	}
	n := len(h.back) - 1
	h.back[0] = h.back[n]
	h.back = h.back[:n]
	for i := 0; ; {
		k := i + i + 1
		if k >= n {
			return c
		}
		if k+1 < n && h.back[k+1].before(&h.back[k]) {
			k++
		}
		if !h.back[k].before(&h.back[i]) {
			return c
		}
		h.back[i], h.back[k] = h.back[k], h.back[i]
		i = k
	}
}

// push puts one back.
func (h *candidateQueue) push(c candidate) {
	h.back = append(h.back, c)
	for i := len(h.back) - 1; i > 0; {
		up := (i - 1) >> 1
		if !h.back[i].before(&h.back[up]) {
			return
		}
		h.back[i], h.back[up] = h.back[up], h.back[i]
		i = up
	}
}

// trial is a candidate that has been refined and could be accepted.
type trial struct {
	cand  candidate
	set   uint64 // names the arrivals that it was refined from
	fit   fit
	first int // of its arrivals, which are in the order of time
	last  int
	score float64
	rank  float64
}

// searcher is the search for the events of one cluster.
type searcher struct {
	s      *scene
	g      *grid
	free   []bool // arrivals that no event has taken
	need   int    // sensors a candidate must have
	limit  int    // events at most
	budget int    // refinements left
	seen   map[uint64]bool
	weak   []trial // every trial that could be an event if others stand by it
	out    []found
}

// heard reports whether a cluster's sensors have heard anything.
func (s *scene) heard(c *cluster) bool {
	return slices.ContainsFunc(c.sensors, func(i int) bool { return len(s.sensors[i].picks) > 0 })
}

// freeSensors returns how many of a cluster's sensors have a free arrival.
func (s *scene) freeSensors(c *cluster, free []bool) (n int) {
	for _, i := range c.sensors {
		if slices.ContainsFunc(s.sensors[i].picks, func(p int) bool { return free[p] }) {
			n++
		}
	}
	return n
}

// search finds the events of one cluster among the free arrivals: cells that could hold the most sensors are refined
// first, until nothing left could beat the best trial; that one is accepted, and its arrivals and their echoes are
// taken from what the rest may use.
func (s *scene) search(c *cluster, free []bool, cells, limit int) []found {
	if s.freeSensors(c, free) < MinArrivals {
		return nil
	}
	s = s.inAirOf(c)
	g := s.newGrid(c, cells)
	h := searcher{
		s: s, g: &g, free: free, need: s.fewestSensors(c, &g), limit: limit, budget: s.searchBudget(),
		seen: map[uint64]bool{},
	}
	wasFree := slices.Clone(free)
	h.run(cells)
	if !s.assessing() {
		unfinished := h.searchWithoutEach(wasFree, cells)
		if h.budget <= 0 {
			h.noteOutOfBudget(unfinished)
		}
	}
	return h.out
}

// searchBudget returns how many candidates a search may refine.
func (s *scene) searchBudget() int { return 4000 + int(20*len(s.picks)) }

// run sweeps the searcher's grid until nothing new is found, and revises the doubtful events.
func (h *searcher) run(cells int) {
	g := h.g
	if fine, ok := g.among(cells); ok {
		h.g = &fine
		h.sweepOnce()
		h.g = g
	}
	for range maxSweeps {
		n := len(h.out)
		h.sweepOnce()
		h.retryKnownPlaces()
		h.repeats()
		if len(h.out) == n || len(h.out) >= h.limit {
			break
		}
	}
	h.revise()
}

// maxSweeps bounds how often a cluster is swept; after the first time little is left.
const maxSweeps = 3

// sweepOnce sweeps once and accepts what it finds, best first. What was seen in an earlier round, and is still free,
// has been tried and refused.
func (h *searcher) sweepOnce() {
	s, g := h.s, h.g
	left := candidateQueue{sorted: g.sweep(h.need, h.free)}
	var ready []trial
	best := -1 // index of the best of ready
	retried := false
	for len(h.out) < h.limit {
		if c := left.top(); c != nil && h.budget > 0 && (best < 0 || c.bound >= len(ready[best].fit.picks)-1) {
			top := left.pop()
			x, y := g.centre(top.cell)
			set, n := g.gather(x, y, top.t, h.free)
			if n < top.bound && n >= h.need {
				top.bound = n
				left.push(top)
				continue
			}
			if n < h.need {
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
			if !s.assessing() && len(t.fit.picks) > 0 && t.score >= s.weak && len(h.weak) < maxWeak {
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
		if !retried { // else a few that agree by chance take the arrivals of shots that would have stood by each other
			h.retryKnownPlaces()
			retried = true
		}
		t, by := h.rival(&ready[best])
		if t != &ready[best] {
			best = -1 // it goes back below
		}
		h.accept(*t, by)
		// Trials that lost arrivals go back to be tried with what is left.
		kept := ready[:0]
		for i := range ready {
			if i == best {
				continue
			}
			if !h.arrivalsFree(&ready[i]) {
				left.push(ready[i].cand)
				continue
			}
			kept = append(kept, ready[i])
		}
		ready = kept
		best = bestTrial(ready)
	}
}

// fewestSensors is how many sensors a candidate must have: MinArrivals, and more where chance alone would fill the
// windows. What was found already, and is looked for without some nations, may have no more.
func (s *scene) fewestSensors(c *cluster, g *grid) int {
	if s.someLeftOut {
		return MinArrivals
	}
	n := 0
	for _, i := range c.sensors {
		n += len(s.sensors[i].picks)
	}
	w := float64(2 * g.tolerance(g.sigma, c.reach/3))
	mu := float64(float64(n) / s.span * w)
	switch {
	case mu < 0.5:
		return MinArrivals
	case mu < 2:
		return MinArrivals + 1
	}
	return MinArrivals + 2
}

// gridCells bounds the grid of an association; a jackknife run looks at one event's neighbourhood and needs fewer.
const gridCells = maxCells

// searchAll searches every cluster. A bang is one event, whatever its sensors take it for; what it was is asked
// afterwards, and place is for those that are wanted.
func (s *scene) searchAll(cells, limit int) []found {
	out := slices.Clone(s.settled)
	if len(s.picks) < MinArrivals {
		return out
	}
	cs := s.clusters()
	if cells == gridCells {
		cs = s.divided(cs)
	}
	free := make([]bool, len(s.picks))
	for part := range s.parts {
		n := 0
		for p := range free {
			free[p] = s.picks[p].part == part && s.unspent(p)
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

// place says which end of a shot an event is, and where it may have been.
func (s *scene) place(f *found) {
	s = s.inAirOf(f.cluster)
	f.impact = s.heardAs(&f.fit).test(len(s.nations)).Landed
	f.modes = s.modesOf(f)
}
