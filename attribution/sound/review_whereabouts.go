package sound

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/num"
	"truceline/treaty"
)

// Whereabouts is all that some nations alone know of where a shot was, as many points and no one place; nil where
// they know too little. Of other rounds from there they know it as well (rounds.go).
func (q *Review) Whereabouts(keep []bool) *Shot {
	own := q.ownSounds(keep)
	switch {
	case len(own) < fewestAgain:
		return nil
	case len(own) >= handful: // they tell of one place
		return q.Find(keep)
	}
	var gate []gated
	later := append([]treaty.Time{0}, q.otherRounds(own)...)
	a := q.airOf(keep)
	for _, by := range later {
		gate = append(gate, q.soundsWith(own, by, &a, keep)...)
	}
	s := q.sceneOf(keep, q.withoutBorrowed(gate))
	s.rounds, s.someLeftOut = len(later)-1, true
	h := squares{s: s, c: s.largestCluster(), own: make([]bool, len(s.picks)), left: mostLooks}
	for _, m := range q.event.Mixture {
		h.known = append(h.known, s.frame.Local(m.Position))
	}
	for _, i := range h.c.sensors {
		if len(s.sensors[i].picks) > 0 {
			h.ears = append(h.ears, &s.sensors[i])
		}
	}
	for p := range s.picks {
		k := &s.picks[p]
		x, heard := own[s.sensors[k.sensor].station]
		h.own[p] = heard && !k.again && q.sounds[x].ev == k.ev
	}
	f, ok := h.search()
	if !ok {
		return nil
	}
	return s.shotIn(&h, &f)
}

// ownSounds are the event's own that some nations heard, by station.
func (q *Review) ownSounds(keep []bool) map[int]int {
	own := map[int]int{}
	first, last := q.between(q.event.Time.Add(-time.Second), q.event.Time.Add(time.Minute))
	for i := first; i < last; i++ {
		v := &q.sounds[i]
		_, is := slices.BinarySearchFunc(q.event.Members, q.ev[v.ev].Ref, treaty.Ref.Compare)
		if is && keep[q.stations[v.station].nation] {
			own[v.station] = i
		}
	}
	return own
}

// soundsWith lists the sounds that may be of one shot with one of the event's own, wherever that shot was; of a
// round so much later only those of sensors that did not hear this one.
func (q *Review) soundsWith(own map[int]int, later treaty.Time, a *air, keep []bool) (out []gated) {
	first, last := q.between(q.event.Time.Add(-time.Minute)+later, q.event.Time.Add(time.Minute)+later)
	for i := first; i < last; i++ {
		v := &q.sounds[i]
		st := &q.stations[v.station]
		if _, heard := own[v.station]; !keep[st.nation] || heard && later != 0 || q.event.OfOther(q.ev[v.ev].Ref) {
			continue
		}
		for station, k := range own { // whether there is one does not depend on their order
			apart := distance(st.ecef, q.stations[station].ecef) / a.c
			if math.Abs(float64(v.at-later-q.sounds[k].at)/1e9) < apart+num.Mul(float64(3*a.tolerance()), apart)+coda {
				out = append(out, gated{i, later})
				break
			}
		}
	}
	return out
}

// search looks at the squares, and fits a shot from the best one. Each of the event's own arrivals may be another's:
// so one that does not fit what was found is taken for the first one, too.
func (h *squares) search() (f fit, ok bool) {
	s := h.s
	explained := map[int]bool{}
	top := 0.0
	for p, own := range h.own {
		if !own || explained[p] || !slices.Contains(h.ears, &s.sensors[s.picks[p].sensor]) {
			continue
		}
		from := len(h.all)
		h.look(p)
		if h.tooMany() {
			return f, false
		}
		if len(h.all) == from {
			continue
		}
		best := slices.MaxFunc(h.all[from:], func(a, b square) int { return cmp.Compare(a.odds, b.odds) })
		h.moveTo(best.x, best.y)
		g := h.fitNear(&best)
		for _, p := range g.picks {
			explained[p] = true
		}
		if best.odds > top {
			top, f, ok = best.odds, g, true
		}
	}
	h.all = slices.DeleteFunc(h.all, func(q square) bool { return q.odds < float64(unlikely*h.best) })
	return f, ok && len(h.all) > 0 && s.finish(&f)
}

// nextTo is how far from the middle of a square its fit may end, metres.
const nextTo = 200

// fitNear is the shot that fits best in a square, or beside it.
func (h *squares) fitNear(q *square) fit {
	s := h.s
	f := s.start(h.c, q.x, q.y, h.fit.v[nT])
	var all []int
	for _, sn := range h.ears {
		all = append(all, sn.picks...)
	}
	s.choose(&f, all, tukeyCut)
	for range 6 {
		was := f.v
		if !s.step(&f, fullWeight, 0.3) || num.Sq(f.v[nX]-q.x)+num.Sq(f.v[nY]-q.y) > num.Sq(nextTo) {
			f.v = was
			break
		}
	}
	s.choose(&f, all, tukeyCut)
	return f
}

// shotIn is the shot that was found in some squares: where it fits best, and as uncertain as they are wide.
func (s *scene) shotIn(h *squares, f *fit) *Shot {
	sum := 0.0
	for i := range h.all {
		sum += h.all[i].odds
	}
	var ee, en, nn float64
	o := &Shot{s: s}
	for _, q := range h.all {
		w, e, n := q.odds/sum, q.x-f.v[nX], q.y-f.v[nY]
		ee += float64(w * num.Sq(e))
		en += float64(w * e * n)
		nn += float64(w * num.Sq(n))
		v := f.v
		v[nX], v[nY] = q.x, q.y
		o.Places = append(o.Places, Place{Weight: w, Time: s.timeAt(v[nT]), Position: s.placeOf(&v)})
	}
	f.cov[0][0], f.cov[0][1], f.cov[1][0], f.cov[1][1] = ee+num.Sq(smallest), en, en, nn+num.Sq(smallest)
	o.found = &found{fit: *f, cluster: h.c, modes: []mode{{weight: 1, v: f.v, cov: f.cov}}}
	o.found.score, o.found.rank = s.score(h.c, &o.found.fit)
	return o
}
