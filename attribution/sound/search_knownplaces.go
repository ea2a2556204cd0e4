package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// The grid's cells are large, so a fit that starts at a cell's centre may miss a shot that few sensors heard. Weapons
// usually fire again from the same place, so the search also starts at the exact places of known events and weak
// trials. That is cheap, because enough arrivals agree on a given place at only a few origin times.

const (
	// maxKnownPlaces limits the places that one pass retries, and maxTimesPerPlace the origin times tried at each.
	maxKnownPlaces, maxTimesPerPlace = 64, 16
	// pinpointM is the cell size for a start at a known place: arrivals are gathered for a shot within this distance.
	pinpointM = 10
)

// retryKnownPlaces starts fits at the places of the known events and of the best weak trials, at every origin time on
// which enough free arrivals agree. It adds the results to h.weak, so they become events only with enough support.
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
		if len(done) == maxKnownPlaces {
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

// agreeingTimes returns the origin times at which a shot at f's place would explain free arrivals at MinArrivals or
// more sensors, those with the most sensors first. The times are at least minIntervalS apart.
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
