package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
	"truceline/internal/sameshot"
)

// A weapon that has fired usually fires again from the same place. With few sensors, one shot cannot be distinguished
// from a chance match of false alarms, but three chance matches at one place are very unlikely. So the search keeps the
// fits that score too low to be accepted alone, called weak fits. It accepts a weak fit if other shots from the same
// place add enough to its score. That addition is called support.
//
// Formally, the prior rate of events is a self-exciting process (Hawkes 1971): uniform, plus a peak around each event.
// The support is the logarithm of the factor by which another event raises the rate at the fit's place and time.
const (
	// repeatWindowS is the time before and after a shot in which other shots from its place are expected. repeatRate is
	// their rate per second, which amounts to 0.5 expected shots in those 120 s.
	repeatWindowS = 60
	repeatRate    = 0.5 / 120
	// minIntervalS is the shortest time between two shots. A sound that follows sooner is a nearby echo, or part of the
	// same burst.
	minIntervalS = sameshot.MinInterval
	// weaponDriftM is the standard deviation of a weapon's movement between two shots.
	weaponDriftM = 5
	// dispersionM is the standard deviation of the offset between two impacts on one target, along each axis.
	dispersionM = 100
	// maxWeak limits the low-scoring fits that one search keeps in searcher.weak.
	maxWeak = 4096
	// maxSupportNats caps the log odds that other shots from the same place add to an event, because three shots at one
	// place do not prove a fourth.
	maxSupportNats = 12
)

// acceptRepeats reconsiders the fits that scored too low alone (h.weak), best first. It accepts each one that reaches
// the threshold once the support of other shots from the same place is added. It skips a fit if another event has taken
// one of its arrivals.
func (h *searcher) acceptRepeats() {
	weak, supportNats := h.weak, make([]float64, len(h.weak))
	var order []int
	for i := range weak {
		if !h.arrivalsFree(&weak[i]) || h.s.cancelled() {
			continue
		}
		supportNats[i] = h.support(&weak[i].fit)
		if weak[i].score+supportNats[i] >= h.s.query.acceptNats {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Compare(weak[b].rank+supportNats[b], weak[a].rank+supportNats[a])
	})
	for _, i := range order {
		t := &weak[i]
		if len(h.events) >= h.limit || !h.arrivalsFree(t) || h.s.cancelled() {
			continue
		}
		if by := h.support(&t.fit); t.score+by >= h.s.query.acceptNats {
			h.accept(*t, by)
		}
	}
}

// accept adds the fit t to h.events, and marks its arrivals as assigned. It first tries to improve the fit from nearby
// starting points. It adds supportNats, the log odds from other shots at the same place, to the event's score and rank.
func (h *searcher) accept(t trial, supportNats float64) {
	if !h.hasNoSteps() && (h.s.probe == nil || len(t.fit.picks) < manyArrivals) {
		t = h.s.polish(h.g, t, h.free)
	}
	rivals := h.rivals(&t)
	h.s.claimArrivals(h.g.c, &t.fit, h.free)
	h.events = append(h.events,
		found{fit: t.fit, score: t.score + supportNats, rank: t.rank + supportNats, cluster: h.g.c, rivals: rivals})
}

// bestCompetitor returns the best low-scoring fit (from h.weak) that shares an arrival with t and outranks t, or t
// itself if there is none. For this comparison, each fit's rank is raised by the log odds that other shots from its
// place add. supportNats is that addition for the returned fit.
func (h *searcher) bestCompetitor(t *trial) (best *trial, supportNats float64) {
	best, supportNats = t, h.support(&t.fit)
	top := t.rank + supportNats
	for i := range h.weak {
		w := &h.weak[i]
		if w.last < t.first || w.first > t.last || w.rank+maxSupportNats <= top || sameShotAs(&w.fit, &t.fit) ||
			!shareArrival(w.fit.picks, t.fit.picks) || !h.arrivalsFree(w) {
			continue
		}
		if b := h.support(&w.fit); w.score+b >= h.s.query.acceptNats && w.rank+b > top {
			best, supportNats, top = w, b, w.rank+b
		}
	}
	return best, supportNats
}

// arrivalsFree reports whether all arrivals of t are still unassigned.
func (h *searcher) arrivalsFree(t *trial) bool {
	return !slices.ContainsFunc(t.fit.picks, func(p int) bool { return !h.free[p] })
}

// support returns the log odds, in nats, that other shots from the same place add to f. An accepted event counts fully,
// and a low-scoring fit (h.weak) counts in proportion to its probability. The result is 0 when a known event is located
// again, because that event is judged on its own evidence.
func (h *searcher) support(f *fit) float64 {
	if h.s.reviewing() {
		return 0
	}
	most := h.s.highestRepeatRate(f, h.events, weaponDriftM)
	for k := range h.weak {
		w := &h.weak[k]
		by := repeatRateAt(f, &w.fit, weaponDriftM)
		if by > most && !shareArrival(f.picks, w.fit.picks) && h.arrivalsFree(w) {
			most = max(most, num.Mul(by, num.Logistic(w.score)))
		}
	}
	return h.s.supportAt(most)
}

// support returns the log odds, in nats, that the accepted events around f add to it. The peak is as wide as the
// dispersion of impacts, which scatter far more than shots. It then adds at most 4 nats.
func (h *denseSearcher) support(f *fit) float64 {
	return h.s.supportAt(h.s.highestRepeatRate(f, h.events, dispersionM))
}

// highestRepeatRate returns the highest rate of events that a settled or an accepted event predicts for f.
func (s *scene) highestRepeatRate(f *fit, accepted []found, spreadM float64) (most float64) {
	for _, fs := range [][]found{s.settled, accepted} {
		for k := range fs {
			most = max(most, repeatRateAt(f, &fs[k].fit, spreadM))
		}
	}
	return most
}

// supportAt returns the log odds that a predicted rate of events adds to the uniform prior.
func (s *scene) supportAt(rate float64) float64 {
	return min(maxSupportNats, num.Log(1+rate/s.p.EventRate))
}

// sameShotAs reports whether two fits agree so closely in place and time that they describe the same shot.
func sameShotAs(f, o *fit) bool {
	far := num.Sq(f.state[iEast]-o.state[iEast]) + num.Sq(f.state[iNorth]-o.state[iNorth])
	return math.Abs(f.state[iTime]-o.state[iTime]) < minIntervalS &&
		far < float64(num.ChiSquared[2]*(f.cov[0][0]+f.cov[1][1]+o.cov[0][0]+o.cov[1][1]))
}

// repeatRateAt returns the rate of events, per square metre and second, that the shot o predicts at f's place and time.
// spreadM is the standard deviation of the true offset between two such events.
func repeatRateAt(f, o *fit, spreadM float64) float64 {
	dt := math.Abs(f.state[iTime] - o.state[iTime])
	if dt < minIntervalS || dt > repeatWindowS {
		return 0
	}
	dx, dy := f.state[iEast]-o.state[iEast], f.state[iNorth]-o.state[iNorth]
	a, b, d := f.cov[0][0]+o.cov[0][0]+num.Sq(spreadM), f.cov[0][1]+o.cov[0][1],
		f.cov[1][1]+o.cov[1][1]+num.Sq(spreadM)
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

// shareArrival reports whether two lists of arrivals have an element in common.
func shareArrival(a, b []int) bool {
	for _, p := range a {
		if slices.Contains(b, p) {
			return true
		}
	}
	return false
}
