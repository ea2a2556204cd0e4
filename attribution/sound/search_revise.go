package sound

import "math"

// The search is greedy. If no fit starts near a shot's true place, some of its arrivals and a few of another shot's may
// form an event 1 to 3 km off. So a revision pass takes each event that may be mislocated, and unassigns its arrivals
// and those of the neighbouring events. It then searches that area again with smaller cells, which match fewer false
// alarms. One such revision can split events, merge them, or exchange their arrivals.

const (
	// maxRevisions limits the passes that searcher.revise makes over the events.
	maxRevisions = 3
	// A fine grid's cells are fineFactor times smaller than normal cells. When the area around a possibly mislocated
	// event is searched again, it extends reviseRadiusCells normal cells in each direction.
	fineFactor, reviseRadiusCells = 3, 4
	// reviseTries limits the fits of one repeated search around an event. The grid of such a search has only 5 % of the
	// cells of a full search. reviseLoad limits all repeated searches together: they stop once they have processed
	// reviseLoad times the number of the scene's arrivals.
	reviseTries, reviseLoad = 200, 8
	// minGainNats is the margin by which the events of a repeated search must outrank the old events to replace them.
	minGainNats = 1
)

// revise searches again around each event that may have been assigned the wrong arrivals. It returns the number of
// arrivals processed.
func (h *searcher) revise() (load int) {
	most := int(reviseLoad * len(h.s.picks))
	for range maxRevisions {
		changed := false
		for i := 0; i < len(h.events); i++ {
			if load > most || h.hasNoSteps() || h.s.cancelled() {
				return load
			}
			if h.events[i].revised || !h.doubtful(&h.events[i]) {
				continue
			}
			h.events[i].revised = true
			n, better := h.searchAgain(&h.events[i].fit)
			load += n
			changed = changed || better // new events are examined in the next pass
		}
		if !changed {
			break
		}
	}
	return load
}

// doubtful reports whether e may be false or mislocated. That is so if its misfit is high, if it needs unlikely
// weather, or if more than a quarter of the nearby sensors missed it. A sensor is nearby if it is no farther away than
// the farthest sensor that heard e. An event that other shots from the same place support is never doubtful.
func (h *searcher) doubtful(e *found) bool {
	f, s := &e.fit, h.s
	far, near := 0.0, 0
	for _, p := range f.picks {
		far = max(far, s.distanceTo(&s.sensors[s.picks[p].sensor], f))
	}
	for _, i := range h.g.c.sensors {
		if sn := &s.sensors[i]; s.distanceTo(sn, f) <= min(far, sn.reachM) {
			near++
		}
	}
	return (f.misfit > 2 || s.priorCost(f) > 4 || int(3*near) > int(4*len(f.picks))) && h.support(f) == 0
}

// searchAgain unassigns the arrivals of the events around f, searches there on a fine grid, and keeps the new events if
// they are better. It returns the number of arrivals processed, and whether it replaced the old events.
func (h *searcher) searchAgain(f *fit) (load int, better bool) {
	s, g := h.s, *h.g
	wide := float64(reviseRadiusCells * g.cellM)
	g.cellM, g.halfDiagonalM, g.set = g.cellM/fineFactor, g.halfDiagonalM/fineFactor, nil
	g.cols, g.rows = int(2*reviseRadiusCells*fineFactor), int(2*reviseRadiusCells*fineFactor)
	g.x0, g.y0 = f.state[iEast]-wide, f.state[iNorth]-wide
	late := wide / s.air.speedMps
	from, to := f.state[iTime]-late, f.state[iTime]+late+float64(1.2*g.c.reachM)/s.air.speedMps

	free := make([]bool, len(s.picks))
	for p := range free {
		if k := &s.picks[p]; h.free[p] && k.timeS > from && k.timeS < to {
			free[p] = true
			load++
		}
	}
	var old, kept []found
	for _, e := range h.events {
		o := &e.fit
		if math.Abs(o.state[iEast]-f.state[iEast]) > wide || math.Abs(o.state[iNorth]-f.state[iNorth]) > wide ||
			math.Abs(o.state[iTime]-f.state[iTime]) > late {
			kept = append(kept, e)
			continue
		}
		if h.support(o) > 0 {
			return load, false
		}
		old = append(old, e)
		for _, p := range o.picks {
			free[p] = true
			load++
		}
	}
	// If the area holds only one event, and that event fits well, only a candidate with more sensors can improve on it.
	if len(old) == 1 && f.misfit <= 2 {
		if top := g.sweep(MinArrivals+1, free); len(top) == 0 || top[0].maxSensors <= len(f.picks) {
			return load, false
		}
	}
	sub := searcher{
		s: s, g: &g, free: free, minSensors: MinArrivals + 1, limit: min(len(old)+2, h.limit-len(kept)),
		budget: reviseTries, floor: h.floor, seen: map[uint64]bool{},
	}
	sub.sweepOnce()
	if !improvesOn(sub.events, old) {
		return load, false
	}
	for _, e := range old {
		for _, p := range e.fit.picks {
			h.free[p] = true
		}
	}
	for i := range sub.events {
		s.claimArrivals(h.g.c, &sub.events[i].fit, h.free)
	}
	h.events = append(kept, sub.events...)
	return load, true
}

// improvesOn reports whether the new events, `now`, should replace the old events. It compares their ranks, the scores
// by which fits compete. The new events win if the best rank rises and the number of arrivals does not fall, or if the
// sum of ranks rises and the best rank barely falls. A test of the sum alone would favour splitting an event in two: a
// nation's contribution is capped for each event, so the nation could contribute up to the cap to both halves.
func improvesOn(now, old []found) bool {
	best, sum, heard := rankTotals(now)
	wasBest, wasSum, wasHeard := rankTotals(old)
	return best > wasBest+minGainNats && heard >= wasHeard || best > wasBest-minGainNats/2.0 && sum > wasSum+minGainNats
}

// rankTotals returns the highest rank, the sum of ranks, and the total number of arrivals of fs.
func rankTotals(fs []found) (best, sum float64, heard int) {
	for i := range fs {
		best, sum, heard = max(best, fs[i].rank), sum+fs[i].rank, heard+len(fs[i].fit.picks)
	}
	return best, sum, heard
}
