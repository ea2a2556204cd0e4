package sound

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Whereabouts returns the region from which the shot may have come, as weighted sample points (see [Shot.Points]). It
// uses only the acoustic arrivals of the nations of a leave-out run, including their arrivals of other shots from the
// same place. It returns nil if the arrivals constrain the place too little. If there are enough arrivals for an
// ordinary fit, it returns the result of [Review.Find].
func (q *Review) Whereabouts(r Run) *Shot {
	keep := r.Keep
	own := q.ownSounds(keep)
	switch {
	case len(own) < minRoundSensors || q.cancelled():
		return nil
	case len(own) >= minArraySize: // enough arrivals for an ordinary fit
		return q.Find(r)
	}
	var gate []gated
	later := append([]treaty.Time{0}, q.otherRounds(own)...)
	a := q.airOf(keep)
	for _, by := range later {
		gate = append(gate, q.soundsWith(own, by, &a, keep)...)
	}
	s := q.sceneOf(keep, q.withoutBorrowed(gate))
	s.overlaidRounds, s.query.goal = len(later)-1, leaveOutRun
	h := quadtree{s: s, c: s.largestCluster(), own: make([]bool, len(s.picks)), budget: maxEvaluations}
	for _, m := range q.event.Mixture {
		h.known = append(h.known, s.frame.Local(m.Position))
	}
	for _, i := range h.c.sensors {
		if len(s.sensors[i].picks) > 0 {
			h.detecting = append(h.detecting, &s.sensors[i])
		}
	}
	for p := range s.picks {
		k := &s.picks[p]
		x, heard := own[s.sensors[k.sensor].station]
		h.own[p] = heard && !k.otherRound && q.sounds[x].ev == k.ev
	}
	f, ok := h.search()
	if !ok {
		return nil
	}
	return s.shotIn(&h, &f)
}

// ownSounds maps each station that heard the event to the index of its arrival in q.sounds. It includes only the
// nations for which keep[i] is true.
func (q *Review) ownSounds(keep []bool) map[int]int {
	own := map[int]int{}
	first, last := q.soundsBetween(q.event.Time.Add(-time.Second), q.event.Time.Add(time.Minute))
	for i := first; i < last; i++ {
		v := &q.sounds[i]
		_, is := slices.BinarySearchFunc(q.event.Members, q.ev[v.ev].Ref, treaty.Ref.Compare)
		if is && keep[q.stations[v.station].nation] {
			own[v.station] = i
		}
	}
	return own
}

// soundsWith returns the arrivals that could have the same source as one of the event's arrivals, wherever that source
// is. `own` maps each station that heard the event to its arrival. Only the nations for which keep[i] is true count. If
// `later` is not zero, soundsWith looks instead for another shot, fired that long after the event, and only at stations
// that missed the event itself.
func (q *Review) soundsWith(own map[int]int, later treaty.Time, a *air, keep []bool) (out []gated) {
	first, last := q.soundsBetween(q.event.Time.Add(-time.Minute)+later, q.event.Time.Add(time.Minute)+later)
	for i := first; i < last; i++ {
		v := &q.sounds[i]
		st := &q.stations[v.station]
		if _, heard := own[v.station]; !keep[st.nation] || heard && later != 0 || q.event.OfOther(q.ev[v.ev].Ref) {
			continue
		}
		for station, k := range own { // the result does not depend on the map's order
			apart := distance(st.ecef, q.stations[station].ecef) / a.speedMps
			if math.Abs(float64(v.at-later-q.sounds[k].at)/1e9) < apart+num.Mul(float64(3*a.tolerance()), apart)+codaS {
				out = append(out, gated{i, later})
				break
			}
		}
	}
	return out
}

// search explores the quadtree, and returns a fit from the best square. Each exploration assumes that one arrival, the
// anchor, belongs to the event. Any arrival may have been assigned to the event by mistake, so each of the event's
// arrivals is tried as the anchor, unless the fit from an earlier exploration already explains that arrival.
func (h *quadtree) search() (f fit, ok bool) {
	s := h.s
	explained := map[int]bool{}
	top := 0.0
	for p, own := range h.own {
		if !own || explained[p] || !slices.Contains(h.detecting, &s.sensors[s.picks[p].sensor]) {
			continue
		}
		from := len(h.leaves)
		h.explore(p)
		if h.exhausted() {
			return f, false
		}
		if len(h.leaves) == from {
			continue
		}
		best := slices.MaxFunc(h.leaves[from:], func(a, b square) int { return cmp.Compare(a.odds, b.odds) })
		h.moveTo(best.x, best.y)
		g := h.fitNear(&best)
		for _, p := range g.picks {
			explained[p] = true
		}
		if best.odds > top {
			top, f, ok = best.odds, g, true
		}
	}
	h.leaves = slices.DeleteFunc(h.leaves, func(q square) bool { return q.odds < float64(pruneRatio*h.best) })
	return f, ok && len(h.leaves) > 0 && s.estimateCovariance(&f)
}

// maxFitOffsetM is the farthest that fitNear may move from the centre of a square.
const maxFitOffsetM = 200

// fitNear returns the best fit within maxFitOffsetM of the centre of q.
func (h *quadtree) fitNear(q *square) fit {
	s := h.s
	f := s.initialFit(h.c, q.x, q.y, h.fit.state[iTime])
	var all []int
	for _, sn := range h.detecting {
		all = append(all, sn.picks...)
	}
	s.associate(&f, all, tukeyCut)
	for range 6 {
		was := f.state
		if !s.step(&f, fullWeight, 0.3) ||
			num.Sq(f.state[iEast]-q.x)+num.Sq(f.state[iNorth]-q.y) > num.Sq(maxFitOffsetM) {
			f.state = was
			break
		}
	}
	s.associate(&f, all, tukeyCut)
	return f
}

// shotIn returns a Shot whose possible places are the squares that the quadtree search h has kept, weighted by their
// odds. It sets f's position covariance to the weighted spread of those squares around f.
func (s *scene) shotIn(h *quadtree, f *fit) *Shot {
	sum := 0.0
	for i := range h.leaves {
		sum += h.leaves[i].odds
	}
	var ee, en, nn float64
	o := &Shot{s: s}
	for _, q := range h.leaves {
		w, e, n := q.odds/sum, q.x-f.state[iEast], q.y-f.state[iNorth]
		ee += float64(w * num.Sq(e))
		en += float64(w * e * n)
		nn += float64(w * num.Sq(n))
		v := f.state
		v[iEast], v[iNorth] = q.x, q.y
		o.Places = append(o.Places, Place{Weight: w, Time: s.timeAt(v[iTime]), Position: s.placeOf(&v)})
	}
	f.cov[0][0], f.cov[0][1], f.cov[1][0], f.cov[1][1] = ee+num.Sq(leafHalfM), en, en, nn+num.Sq(leafHalfM)
	o.found = &found{fit: *f, cluster: h.c, modes: []mode{{weight: 1, state: f.state, cov: f.cov}}}
	o.found.score, o.found.rank = s.score(h.c, &o.found.fit)
	return o
}
