package sound

import (
	"math"
	"slices"

	"truceline/attribution/event"
)

// found is an event that the search has accepted, in the local coordinates of its scene.
type found struct {
	fit      fit
	score    float64
	rank     float64
	cluster  *cluster
	impact   bool
	dense    bool // lies in dense fire
	revised  bool // searcher.revise has already searched again around this event
	modes    []mode
	rivals   []trial      // alternative locations of the event
	previous *event.Event // the event from the previous search, if it was reused unchanged; otherwise nil
}

// candidateQueue is a priority queue of candidate events: the sorted result of a grid search, plus a binary heap of the
// candidates that were put back.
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
	set   uint64 // hash (setKey) of the arrivals from which the fit started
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
	free       []bool          // by arrival: true if not yet assigned to an event
	minSensors int             // the fewest sensors that a candidate needs
	limit      int             // the most events to accept
	budget     int             // the number of candidates that may still be fitted
	floor      int64           // the search ends when bundle.Budget falls below this number of steps
	seen       map[uint64]bool // hashes (setKey) of the candidates that were already fitted
	weak       []trial         // fits that could become events if other shots from their place support them
	events     []found
}

// hasArrivals reports whether any sensor of c has an arrival.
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

// search returns the events of one cluster of sensors. It sets free[i] to false for their arrivals, and for the
// reverberation that follows those arrivals. It is a branch-and-bound search. It fits the candidates with the most
// sensors first, until no remaining candidate could beat the best fit, and then accepts that fit as an event.
func (s *scene) search(c *cluster, free []bool, cells, limit int) []found {
	if s.freeSensors(c, free) < MinArrivals || s.cancelled() {
		return nil
	}
	s = s.withLocalAir(c)
	if s.spent != nil {
		s.query.originTimes = s.openOrigins(c)
	}
	g := s.newGrid(c, cells)
	h := s.newSearcher(&g, free, s.fewestSensors(c, &g), limit, s.searchBudget())
	if s.probe != nil {
		h.runProbe(cells)
		return h.events
	}
	wasFree := slices.Clone(free)
	h.run(cells)
	if !s.reviewing() && !s.completing {
		isSpent := h.isSpent()
		if unfinished := h.searchWithoutEach(wasFree, cells); isSpent {
			h.noteOutOfBudget(unfinished)
		}
	}
	return h.events
}

// run searches the grid repeatedly until it finds no new event. It then searches again around the events that may be
// false or mislocated.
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
		if len(h.events) == n || len(h.events) >= h.limit || h.hasNoSteps() {
			break
		}
	}
	h.revise()
}

// maxSweeps limits the sweeps (passes over the grid) for one cluster. The first sweep finds nearly all events.
const maxSweeps = 3

// sweepOnce makes one pass over the grid, fits the candidates and accepts the resulting events, best first. It skips
// the candidates that an earlier pass has already fitted.
func (h *searcher) sweepOnce() {
	h.fitCandidates(func(need int) []candidate { return h.g.sweep(need, h.free) }, []int{h.minSensors}, nil)
}

// keepWeak adds a fit to h.weak, unless it scores too low even for that.
func (h *searcher) keepWeak(t trial) {
	if !h.s.reviewing() && len(t.fit.picks) > 0 && t.score >= h.s.query.weakNats && len(h.weak) < maxWeak {
		h.weak = append(h.weak, t)
	}
}

// fitCandidates fits the results of sweeps, and accepts the resulting events. The fits in `ready` compete with them. It
// sweeps for each of the descending numbers of sensors in `needs`, but only when those candidates' turn has come.
func (h *searcher) fitCandidates(sweep func(need int) []candidate, needs []int, ready []trial) {
	s, g := h.s, h.g
	var queue candidateQueue
	swept := math.MaxInt     // the candidates with fewer sensors are not yet known
	best := bestTrial(ready) // index in `ready` of the fit with the highest rank
	retried := s.probe != nil
	competes := func(sensors int) bool { return !h.isSpent() && (best < 0 || sensors >= len(ready[best].fit.picks)-1) }
	for len(h.events) < h.limit && !s.cancelled() {
		if c := queue.top(); len(needs) > 0 && (c == nil || c.maxSensors < swept) && competes(swept-1) {
			before := s.bundle.Budget.Steps
			swept, needs = needs[0], needs[1:]
			queue.sorted = sweep(swept)
			h.floor -= before - s.bundle.Budget.Steps // a large grid must not take the steps of the fits; sweeps are few
			continue
		}
		if c := queue.top(); c != nil && competes(c.maxSensors) {
			top := queue.pop()
			x, y := g.centre(top.cell)
			set, n := g.gather(x, y, top.t, h.free)
			if n < top.maxSensors && n >= h.minSensors {
				top.maxSensors = n
				queue.push(top)
				continue
			}
			if n < h.minSensors || !slices.ContainsFunc(set, func(p int) bool { return s.picks[p].mayBeNews() }) ||
				g.isScattered(x, y, set, n) || s.probe != nil && s.restsOnOneNation(set) {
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
			h.keepWeak(t)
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
		// Before the first event is accepted, look for more shots at the places of the fits so far. Several low-scoring
		// shots from one place support each other, and can be accepted together. If they were found later, a chance
		// match could already have taken their arrivals.
		if !retried {
			h.retryKnownPlaces()
			retried = true
		}
		t, supportNats := h.bestCompetitor(&ready[best])
		if t != &ready[best] {
			best = -1 // a competing fit won, so the loop below puts the former best fit back in the queue
		}
		h.accept(*t, supportNats)
		// If the new event took arrivals from another fit, requeue that fit's candidate, so that it is fitted again to
		// the remaining arrivals.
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

// fewestSensors returns the number of sensors that a candidate event needs: MinArrivals, or up to two more if arrivals
// are so frequent that candidates would form by chance. When a finding is tested with some nations left out, the result
// is always MinArrivals, because the remaining nations may have only that many sensors.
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

// gridCells limits the cells of the grid in a search for unknown events. To locate one known event again, the limit is
// reviewCells.
const gridCells = maxCells

// searchAll returns the events of every cluster of sensors and every time segment, including those reused from the
// previous search. It ignores how the sensors classified the arrivals. The caller must call scene.locate for each event
// that it uses. `limit` bounds the new events of each part in a search for unknown events, and otherwise all events.
func (s *scene) searchAll(cells, limit int) []found {
	out := slices.Clone(s.settled)
	if len(s.picks) < MinArrivals {
		return out
	}
	cs := s.clusters()
	if cells == gridCells {
		cs = s.partitionAll(cs)
	}
	free, newEvents := make([]bool, len(s.picks)), make([]int, len(cs))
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
		var crowded []int
		if s.query.goal == findEvents && (s.probe == nil || s.hasDenseVoter(cs)) {
			out = append(out, s.searchDense(cs, free, limit, newEvents)...)
			crowded = s.withholdCrowded(free)
		}
		for i := range cs {
			if s.query.goal != findEvents {
				newEvents[i] = len(out)
			}
			fs := s.searchPart(&cs[i], free, cells, limit-newEvents[i])
			out, newEvents[i] = append(out, fs...), newEvents[i]+len(fs)
		}
		for _, p := range crowded {
			free[p] = true
		}
		if s.query.goal == findEvents {
			s.noteUnexplained(cs, free, limit, newEvents)
		}
	}
	if s.cancelled() {
		return nil
	}
	for i := range out {
		out[i].dense = out[i].dense || out[i].previous == nil && s.inDenseFire(&out[i].fit)
	}
	if !s.reviewing() && s.probe == nil {
		out = slices.DeleteFunc(out, func(f found) bool { return s.isFarSound(&f) })
	}
	return s.dropDuplicates(out)
}

// locate decides whether f is an impact or a launch, and computes its possible locations (f.modes).
func (s *scene) locate(f *found) {
	s = s.withLocalAir(f.cluster)
	f.impact = s.acousticTestimony(&f.fit).test(len(s.nations)).Landed
	f.modes = s.modesOf(f)
}
