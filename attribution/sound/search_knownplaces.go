package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// The grid's cells are large, so a fit that starts at a cell's centre may miss a shot that few sensors heard. Weapons
// usually fire again from the same place. So the search also starts fits at known places: the exact positions of
// accepted events, and of fits that scored too low to be accepted alone. That is cheap, because for a given place there
// are only a few origin times on which enough arrivals agree.

const (
	// maxKnownPlaces limits the places at which one call of retryKnownPlaces starts fits. maxTimesPerPlace limits the
	// origin times that it tries at each place.
	maxKnownPlaces, maxTimesPerPlace = 64, 16
	// pinpointM replaces the grid's cell size, in metres, when a fit starts at an exact position instead of a cell's
	// centre. The fit then considers only the arrivals that could come from within this distance of that position.
	pinpointM = 10
)

// retryKnownPlaces looks for more shots at the places of accepted events, and of the best fits that scored too low to
// be accepted (h.weak). At each place, it starts a fit at every origin time on which enough unassigned arrivals agree.
// The new fits are added to h.weak. They become events later if their score, with the support of other shots from the
// same place, is high enough.
func (h *searcher) retryKnownPlaces() {
	if h.s.reviewing() {
		return
	}
	places := make([]*fit, 0, len(h.events)+len(h.weak))
	for i := range h.events {
		places = append(places, &h.events[i].fit)
	}
	for i := range h.s.settled {
		if f := &h.s.settled[i].fit; h.g.c.contains(f) {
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
	g.cellM, g.halfDiagonalM, g.set = pinpointM, pinpointM, nil
	var done []*fit
	var found []trial
	for _, f := range places {
		if len(done) == maxKnownPlaces || h.hasNoSteps() || h.s.cancelled() {
			break
		}
		if slices.ContainsFunc(done, func(o *fit) bool {
			return num.Sq(o.state[iEast]-f.state[iEast])+num.Sq(o.state[iNorth]-f.state[iNorth]) < num.Sq(pinpointM) &&
				math.Abs(o.state[iTime]-f.state[iTime]) < repeatWindowS/2
		}) {
			continue
		}
		done = append(done, f)
		for _, at := range h.agreeingTimes(&g, f) {
			set, _ := g.gather(f.state[iEast], f.state[iNorth], at, h.free)
			t, _ := h.s.refine(&g, f.state[iEast], f.state[iNorth], at, set, h.free)
			if len(t.fit.picks) > 0 && t.score+maxSupportNats >= h.s.query.acceptNats {
				found = append(found, t)
			}
		}
	}
	h.weak = append(h.weak, found[:min(len(found), maxWeak-len(h.weak))]...)
}

// agreeingTimes returns the origin times at which a shot at f's place would explain unassigned arrivals at MinArrivals
// or more sensors. The times with the most sensors come first. The times are at least minIntervalS apart.
func (h *searcher) agreeingTimes(g *grid, f *fit) []float64 {
	type instant struct {
		t      float64
		sensor int
	}
	s := h.s
	var all []instant
	for _, i := range g.c.sensors {
		sn := &s.sensors[i]
		if s.distanceTo(sn, f) > sn.reachM {
			continue
		}
		travel := s.distanceTo(sn, f) / s.air.speedMps
		end := f.state[iTime] + travel + repeatWindowS
		for k := lowerBound(sn.times, end-float64(2*repeatWindowS)); k < len(sn.times) && sn.times[k] < end; k++ {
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
	wide := float64(2 * g.tolerance(g.sigmaS, g.c.reachM/8))
	heard, n := s.sensorCounts(), 0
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
		case k < 0 || c.t-out[k].t >= minIntervalS:
			out = append(out, c)
		case n > out[k].n:
			out[k] = c
		}
	}
	for _, a := range all {
		heard[a.sensor] = 0
	}
	slices.SortStableFunc(out, func(a, b choice) int { return cmp.Compare(b.n, a.n) })
	ts := make([]float64, min(len(out), maxTimesPerPlace))
	for i := range ts {
		ts[i] = out[i].t
	}
	return ts
}
