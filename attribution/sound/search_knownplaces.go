package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// A sweep looks everywhere, so its cells are large, and from the middle of one the way to a shot that few sensors heard
// may end beside it. Where a shot was found, or something that may be one, the next is looked for from that very place:
// there are few moments at which enough arrivals agree there.

const (
	// templates is how many places one round looks at again, and moments how many times at each.
	templates, moments = 64, 16
	// lineUp is how far a shot may be from the place of the one before, metres, so that its arrivals are still
	// gathered.
	lineUp = 10
)

// retryKnownPlaces tries the places of the events found, and of the best weak trials, at every other moment at which
// enough free arrivals agree there. What comes out is a weak trial like others: it counts if others stand by it.
func (h *searcher) retryKnownPlaces() {
	if h.s.assessing() {
		return
	}
	places := make([]*fit, 0, len(h.out)+len(h.weak))
	for i := range h.out {
		places = append(places, &h.out[i].fit)
	}
	for i := range h.s.settled {
		if f := &h.s.settled[i].fit; h.g.c.holds(f) {
			places = append(places, f)
		}
	}
	best := make([]*trial, len(h.weak))
	for i := range h.weak {
		best[i] = &h.weak[i]
	}
	slices.SortStableFunc(best, func(a, b *trial) int { return cmp.Compare(b.rank, a.rank) })
	for _, t := range best {
		places = append(places, &t.fit)
	}
	g := *h.g
	g.size, g.half, g.set = lineUp, lineUp, nil
	var done []*fit
	var found []trial
	for _, f := range places {
		if len(done) == templates {
			break
		}
		if slices.ContainsFunc(done, func(o *fit) bool {
			return num.Sq(o.v[nX]-f.v[nX])+num.Sq(o.v[nY]-f.v[nY]) < num.Sq(lineUp) &&
				math.Abs(o.v[nT]-f.v[nT]) < repeatTime/2
		}) {
			continue
		}
		done = append(done, f)
		for _, at := range h.agreeingTimes(&g, f) {
			set, _ := g.gather(f.v[nX], f.v[nY], at, h.free)
			if t, _ := h.s.refine(&g, f.v[nX], f.v[nY], at, set, h.free); len(t.fit.picks) > 0 && t.score+mostSupport >= h.s.accept {
				found = append(found, t)
			}
		}
	}
	h.weak = append(h.weak, found[:min(len(found), maxWeak-len(h.weak))]...)
}

// agreeingTimes lists the moments, the best first, at which something at the place of a fit would have been heard by
// the sensors that have a free arrival then; two are further apart than a shot from its echo.
func (h *searcher) agreeingTimes(g *grid, f *fit) []float64 {
	type instant struct {
		t      float64
		sensor int
	}
	s := h.s
	var all []instant
	for _, i := range g.c.sensors {
		sn := &s.sensors[i]
		if s.distanceTo(sn, f) > sn.reach {
			continue
		}
		travel := s.distanceTo(sn, f) / s.air.c
		end := f.v[nT] + travel + repeatTime
		for k := lowerBound(sn.times, end-float64(2*repeatTime)); k < len(sn.times) && sn.times[k] < end; k++ {
			if h.free[sn.picks[k]] {
				all = append(all, instant{sn.times[k] - travel, i})
			}
		}
	}
	slices.SortFunc(all, func(a, b instant) int {
		return cmp.Or(cmp.Compare(a.t, b.t), cmp.Compare(a.sensor, b.sensor))
	})

	type choice struct {
		n int
		t float64
	}
	var out []choice
	wide := float64(2 * g.tolerance(g.sigma, g.c.reach/8))
	heard, n := s.bySensor(), 0
	first := 0
	for last, a := range all {
		if heard[a.sensor]++; heard[a.sensor] == 1 {
			n++
		}
		for ; a.t-all[first].t > wide; first++ {
			if heard[all[first].sensor]--; heard[all[first].sensor] == 0 {
				n--
			}
		}
		c := choice{n, all[int(first+last)/2].t}
		k := len(out) - 1
		switch {
		case n < MinArrivals:
		case k < 0 || c.t-out[k].t >= soonest:
			out = append(out, c)
		case n > out[k].n:
			out[k] = c
		}
	}
	for _, a := range all {
		heard[a.sensor] = 0
	}
	slices.SortStableFunc(out, func(a, b choice) int { return cmp.Compare(b.n, a.n) })
	ts := make([]float64, min(len(out), moments))
	for i := range ts {
		ts[i] = out[i].t
	}
	return ts
}
