package sound

import (
	"slices"

	"truceline/attribution/event"
)

// Unjudged is the evidence that a search could not turn into events. Both lists are in evidence order.
type Unjudged struct {
	// Dropped was never examined, because the search reached one of its limits.
	Dropped []*event.Evidence
	// Unexplained are the arrivals that belong to no event, without echoes. An incremental search lists only those that
	// it examined.
	Unexplained []*event.Evidence
}

// leftovers collects a search's Unjudged, as indexes into the scene's evidence. All copies of a scene share it.
type leftovers struct{ dropped, unexplained []int }

// drop notes evidence that a limit keeps from being examined. An assessment notes nothing.
func (s *scene) drop(evidence int) {
	if s.left != nil {
		s.left.dropped = append(s.left.dropped, evidence)
	}
}

// dropSights notes the evidence behind sight lines as dropped.
func (s *scene) dropSights(f *fit) {
	for i := range f.sights {
		s.drop(f.sights[i].Evidence)
	}
}

// noteUnexplained notes the arrivals that are still free after a search; full means that it stopped at MaxEvents.
func (s *scene) noteUnexplained(free []bool, full bool) {
	if s.left == nil {
		return
	}
	for p := range free {
		switch k := &s.picks[p]; {
		case !free[p]:
		case full:
			s.drop(k.ev)
		case !k.follows:
			s.left.unexplained = append(s.left.unexplained, k.ev)
		}
	}
}

// noteOutOfBudget notes the free arrivals of all remaining candidates as dropped. If one nation has most of them, and
// the search without that nation came to its end, the other nations lost nothing: only the arrivals of that nation are
// noted. unfinished says, by nation, whether the search without it ran out of budget too.
func (h *searcher) noteOutOfBudget(unfinished []bool) {
	s := h.s
	waiting, by, all := make([]bool, len(s.picks)), make([]int, len(s.nations)), 0
	for _, c := range h.g.sweep(h.need, h.free) {
		x, y := h.g.centre(c.cell)
		set, _ := h.g.gather(x, y, c.t, h.free)
		for _, p := range set {
			if !waiting[p] {
				waiting[p] = true
				by[s.sensors[s.picks[p].sensor].nation]++
				all++
			}
		}
	}
	loudest := slices.Index(by, slices.Max(by))
	alone := int(2*by[loudest]) > all && !unfinished[loudest]
	for p := range waiting {
		if waiting[p] && (!alone || s.sensors[s.picks[p].sensor].nation == loudest) {
			s.drop(s.picks[p].ev)
		}
	}
}

// unjudged returns the collected leftovers.
func (s *scene) unjudged() Unjudged {
	list := func(indexes []int) (out []*event.Evidence) {
		slices.Sort(indexes)
		for _, i := range slices.Compact(indexes) {
			out = append(out, s.ev[i])
		}
		return out
	}
	return Unjudged{list(s.left.dropped), list(s.left.unexplained)}
}
