package sound

import "math"

// A search takes what scores best first, and never looks back: where the right place was missed by all starts, some of
// a shot's arrivals and a few of another's may have become an event, 1 to 3 km off. The second pass
// gives back the arrivals of an event that explains them badly, and of those beside it, and searches there again in
// smaller cells, where fewer false arrivals are in the way. So events are split, merged and swap arrivals in one move.

const (
	// revisions is how many rounds a second pass has at most.
	revisions = 3
	// finer is how many times smaller its cells are, and around how many of the search's own cells it looks each way.
	finer, around = 3, 4
	// reviseTries bounds the refinements for one neighbourhood. reviseLoad bounds all neighbourhoods of a search
	// together: after so many times the arrivals that there are it ends. Each is looked at in 5 % of the cells of a
	// search.
	reviseTries, reviseLoad = 200, 8
	// gain is by how many nats a move must be better.
	gain = 1
)

// revise looks once more at the events that may have been put together wrongly. load is how many arrivals it went
// through.
func (h *searcher) revise() (load int) {
	most := int(reviseLoad * len(h.s.picks))
	for range revisions {
		changed := false
		for i := 0; i < len(h.out); i++ {
			if load > most {
				return load
			}
			if h.out[i].revised || !h.doubtful(&h.out[i]) {
				continue
			}
			h.out[i].revised = true
			n, better := h.searchAgain(&h.out[i].fit)
			load += n
			changed = changed || better // what came out is looked at in the next round, and what it pushed aside here
		}
		if !changed {
			break
		}
	}
	return load
}

// doubtful reports whether an event may be none, or another: its arrivals agree badly, or only in odd air, or more than a
// quarter of the sensors as near as those that heard it did not. Those that other shots from there stand by are sound.
func (h *searcher) doubtful(e *found) bool {
	f, s := &e.fit, h.s
	far, near := 0.0, 0
	for _, p := range f.picks {
		far = max(far, s.distanceTo(&s.sensors[s.picks[p].sensor], f))
	}
	for _, i := range h.g.c.sensors {
		if sn := &s.sensors[i]; s.distanceTo(sn, f) <= min(far, sn.reach) {
			near++
		}
	}
	return (f.misfit > 2 || s.strain(f) > 4 || int(3*near) > int(4*len(f.picks))) && h.support(f) == 0
}

// searchAgain searches the neighbourhood of an event again, as if it and those beside it had not been found, and keeps
// what is better. load is how many arrivals there are.
func (h *searcher) searchAgain(f *fit) (load int, better bool) {
	s, g := h.s, *h.g
	wide := float64(around * g.size)
	g.size, g.half, g.set = g.size/finer, g.half/finer, nil
	g.cols, g.rows = int(2*around*finer), int(2*around*finer)
	g.x0, g.y0 = f.v[nX]-wide, f.v[nY]-wide
	late := wide / s.air.c
	from, to := f.v[nT]-late, f.v[nT]+late+float64(1.2*g.c.reach)/s.air.c

	free := make([]bool, len(s.picks))
	for p := range free {
		if k := &s.picks[p]; h.free[p] && k.t > from && k.t < to {
			free[p] = true
			load++
		}
	}
	var old, kept []found
	for _, e := range h.out {
		o := &e.fit
		if math.Abs(o.v[nX]-f.v[nX]) > wide || math.Abs(o.v[nY]-f.v[nY]) > wide || math.Abs(o.v[nT]-f.v[nT]) > late {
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
	if len(old) == 1 && f.misfit <= 2 { // no more sensors agree anywhere here than do already: nothing to gain
		if top := g.sweep(MinArrivals+1, free); len(top) == 0 || top[0].bound <= len(f.picks) {
			return load, false
		}
	}
	sub := searcher{
		s: s, g: &g, free: free, need: MinArrivals + 1, limit: min(len(old)+2, h.limit-len(kept)),
		budget: reviseTries, seen: map[uint64]bool{},
	}
	sub.sweepOnce()
	if !outdoes(sub.out, old) {
		return load, false
	}
	for _, e := range old {
		for _, p := range e.fit.picks {
			h.free[p] = true
		}
	}
	for i := range sub.out {
		s.claimArrivals(h.g.c, &sub.out[i].fit, h.free)
	}
	h.out = append(kept, sub.out...)
	return load, true
}

// outdoes reports whether events explain more than others do in their place. Two halves of one event would have the larger
// sum, as a nation's cap counts for each: so the best must not be worse, and if it is better and no arrival is lost,
// that is enough.
func outdoes(now, old []found) bool {
	best, sum, heard := summed(now)
	wasBest, wasSum, wasHeard := summed(old)
	return best > wasBest+gain && heard >= wasHeard || best > wasBest-gain/2.0 && sum > wasSum+gain
}

func summed(fs []found) (best, sum float64, heard int) {
	for i := range fs {
		best, sum, heard = max(best, fs[i].rank), sum+fs[i].rank, heard+len(fs[i].fit.picks)
	}
	return best, sum, heard
}
