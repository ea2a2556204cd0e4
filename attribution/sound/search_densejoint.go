package sound

import (
	"cmp"
	"slices"
)

// A sound counts as clutter for its neighbours until an event explains it. Among few microphones the rounds of a
// barrage can therefore keep each other below the threshold, so that none is accepted first. Such rounds are weighed
// jointly: each as if the others had been accepted, which is also how a review weighs them.

// leastWeakNats is the lowest log odds of a fit that is weighed jointly. With all its clutter explained, each arrival
// gains at most log(1/explainedWeight), so ten arrivals can just lift such a fit to the default AcceptScore.
const leastWeakNats = -7

// isWeak reports whether f, which is no event on its own, may be one among other rounds. A fit whose arrivals lie
// mostly outside the dense fire is left to the ordinary search.
func (h *denseSearcher) isWeak(f *denseFit) bool {
	return f.nats >= leastWeakNats && f.isComplete() && h.s.inDenseFire(&f.fit)
}

// weighJointly weighs the weak fits again, with the arrivals of all likely rounds explained. Those that are then events
// join the doubtful events.
func (h *denseSearcher) weighJointly() {
	if len(h.weak) == 0 {
		return
	}
	b := h.s.bundle
	explained, free := slices.Clone(b.explained), slices.Clone(h.free)
	h.explainDistinct(slices.Clone(h.doubtful), free)
	h.weak = slices.DeleteFunc(h.explainDistinct(h.weak, free), func(w doubtfulFit) bool {
		if h.s.cancelled() {
			return false
		}
		f, ok := w.tile.fitInRange(w.fit, h.free)
		if ok = ok && f.isComplete(); ok {
			h.doubtful = append(h.doubtful, doubtfulFit{f, w.tile})
		}
		return ok
	})
	b.explained = explained
	clear(b.clutter)
}

// explainDistinct keeps the complete fits of which likelier fits leave three quarters of the arrivals free. It marks
// their arrivals as explained, and sets free[i] to false for them.
func (h *denseSearcher) explainDistinct(fits []doubtfulFit, free []bool) []doubtfulFit {
	slices.SortStableFunc(fits, func(a, b doubtfulFit) int { return cmp.Compare(b.nats, a.nats) })
	distinct := fits[:0]
	for _, f := range fits {
		own := 0
		for _, p := range f.fit.picks {
			own += oneIf(free[p])
		}
		if !f.isComplete() || int(4*own) < int(3*len(f.fit.picks)) {
			continue
		}
		for _, p := range f.fit.picks {
			free[p] = false
		}
		h.s.explain(f.fit.picks)
		distinct = append(distinct, f)
	}
	return distinct
}
