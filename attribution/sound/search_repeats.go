package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/internal/sameshot"
)

// A weapon that has fired mostly fires again, and from the same place. A handful of sensors cannot tell one shot from
// chance: there are many places and moments at which they could agree by accident. But they will not agree by accident
// three times on one place. So what falls short of an event by itself is kept, and counts if others stand by it.
//
// In the terms of score.go, events come at a rate that is the prior's everywhere and higher around those that there are
// (a self-exciting process; Hawkes 1971): another one stands by an event by the log of that.
const (
	// repeatTime is how long before and after a shot others from there are expected, seconds, and repeatRate how many a
	// second: half a shot in that time.
	repeatTime = 60
	repeatRate = 0.5 / 120
	// soonest is how long after a shot the next one comes at the soonest, seconds: what is nearer is its echo from
	// something beside the weapon, or one burst of fire.
	soonest = sameshot.MinInterval
	// stays is how far a weapon moves between two shots, metres.
	stays = 5
	// maxWeak bounds how many weak trials one search keeps.
	maxWeak = 4096
	// mostSupport bounds what others may speak for an event, nats. Even three shots on one spot are not proof of a
	// fourth.
	mostSupport = 12
)

// repeats adds to the events found those of the weak trials that others stand by, the best first, while all of their
// arrivals are free.
func (h *searcher) repeats() {
	weak, by := h.weak, make([]float64, len(h.weak))
	var order []int
	for i := range weak {
		if !h.arrivalsFree(&weak[i]) {
			continue
		}
		by[i] = h.support(&weak[i].fit)
		if weak[i].score+by[i] >= h.s.accept {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(weak[b].rank+by[b], weak[a].rank+by[a]) })
	for _, i := range order {
		t := &weak[i]
		if len(h.out) >= h.limit || !h.arrivalsFree(t) {
			continue
		}
		if by := h.support(&t.fit); t.score+by >= h.s.accept {
			h.accept(*t, by)
		}
	}
}

// accept polishes a trial, makes it an event and takes its arrivals. by is what others stand by it.
func (h *searcher) accept(t trial, by float64) {
	t = h.s.polish(h.g, t, h.free)
	rivals := h.rivals(&t)
	h.s.claimArrivals(h.g.c, &t.fit, h.free)
	h.out = append(h.out, found{fit: t.fit, score: t.score + by, rank: t.rank + by, cluster: h.g.c, rivals: rivals})
}

// rival is the weak trial that, with what stands by it, explains some of a trial's arrivals better than that; else the
// trial itself. by is what stands by the one returned.
func (h *searcher) rival(t *trial) (best *trial, by float64) {
	best, by = t, h.support(&t.fit)
	top := t.rank + by
	for i := range h.weak {
		w := &h.weak[i]
		if w.last < t.first || w.first > t.last || w.rank+mostSupport <= top || sameShotAs(&w.fit, &t.fit) ||
			!shareArrival(w.fit.picks, t.fit.picks) || !h.arrivalsFree(w) {
			continue
		}
		if b := h.support(&w.fit); w.score+b >= h.s.accept && w.rank+b > top {
			best, by, top = w, b, w.rank+b
		}
	}
	return best, by
}

// arrivalsFree reports whether all arrivals of a trial are free.
func (h *searcher) arrivalsFree(t *trial) bool {
	return !slices.ContainsFunc(t.fit.picks, func(p int) bool { return !h.free[p] })
}

// support is by how many nats others stand by a fit: the events found, and weak trials, as likely as those are real. An
// assessment judges an event by its own evidence alone: there nobody stands by anything.
func (h *searcher) support(f *fit) float64 {
	if h.s.assessing() {
		return 0
	}
	most := 0.0
	for _, fs := range [][]found{h.s.settled, h.out} {
		for k := range fs {
			most = max(most, repeatRateAt(f, &fs[k].fit))
		}
	}
	for k := range h.weak {
		w := &h.weak[k]
		if by := repeatRateAt(f, &w.fit); by > most && !shareArrival(f.picks, w.fit.picks) && h.arrivalsFree(w) {
			most = max(most, num.Mul(by, num.Logistic(w.score)))
		}
	}
	return min(mostSupport, num.Log(1+most/h.s.p.EventRate))
}

// sameShotAs reports whether two fits are of one shot.
func sameShotAs(f, o *fit) bool {
	far := num.Sq(f.v[nX]-o.v[nX]) + num.Sq(f.v[nY]-o.v[nY])
	return math.Abs(f.v[nT]-o.v[nT]) < soonest &&
		far < float64(num.ChiSquared[2]*(f.cov[0][0]+f.cov[1][1]+o.cov[0][0]+o.cov[1][1]))
}

// repeatRateAt is the rate at which events come at the place and time of a fit because of another, per square metre and
// second.
func repeatRateAt(f, o *fit) float64 {
	dt := math.Abs(f.v[nT] - o.v[nT])
	if dt < soonest || dt > repeatTime {
		return 0
	}
	dx, dy := f.v[nX]-o.v[nX], f.v[nY]-o.v[nY]
	a, b, d := f.cov[0][0]+o.cov[0][0]+num.Sq(stays), f.cov[0][1]+o.cov[0][1], f.cov[1][1]+o.cov[1][1]+num.Sq(stays)
	det := num.Mul(a, d) - num.Sq(b)
	if det <= 0 || num.Sq(dx)+num.Sq(dy) > float64(num.ChiSquared[2]*(a+d)) {
		return 0
	}
	far := (float64(d*dx*dx) - float64(2*b*dx*dy) + float64(a*dy*dy)) / det
	if far > num.ChiSquared[2] {
		return 0
	}
	return float64(repeatRate * num.Exp(-far/2) / float64(2*math.Pi*math.Sqrt(det)))
}

// shareArrival reports whether two lists that rise by sensor have an arrival in common.
func shareArrival(a, b []int) bool {
	for _, p := range a {
		if slices.Contains(b, p) {
			return true
		}
	}
	return false
}
