package sound

import (
	"slices"

	"truceline/attribution/event"
)

// Unjudged is the evidence that a search could not turn into events. Both lists are in the order of event.Sort.
type Unjudged struct {
	// Dropped lists the detections that were never examined, because the search reached one of its limits.
	Dropped []*event.Evidence
	// Unexplained lists the arrivals that belong to no event, except likely echoes. An incremental search lists only
	// those that it examined.
	Unexplained []*event.Evidence
}

// leftovers collects the two lists of an [Unjudged] during a search, as indices into the scene's evidence.
type leftovers struct{ dropped, unexplained []int }

// drop records that the detection s.ev[evidence] was not examined, because the search reached a limit. It does nothing
// when a known event is located again.
func (s *scene) drop(evidence int) {
	if s.query.goal == findEvents {
		s.leftovers.dropped = append(s.leftovers.dropped, evidence)
	}
}

// dropSights records that the bearings, radar tracks and the like in f.sights were not examined, because the search
// reached a limit.
func (s *scene) dropSights(f *fit) {
	for i := range f.sights {
		s.drop(f.sights[i].Evidence)
	}
}

// noteUnexplained records the arrivals that are still unassigned after a search. If a part has reached the limit of new
// events, the arrivals at its sensors are recorded as not examined (Unjudged.Dropped), and otherwise as unexplained.
func (s *scene) noteUnexplained(parts []cluster, free []bool, limit int, newEvents []int) {
	full := make([]bool, len(s.sensors))
	for i := range parts {
		for _, sn := range parts[i].sensors {
			full[sn] = full[sn] || newEvents[i] >= limit
		}
	}
	for p := range free {
		switch k := &s.picks[p]; {
		case !free[p]:
		case full[k.sensor]:
			s.drop(k.ev)
		case !k.likelyEcho:
			s.leftovers.unexplained = append(s.leftovers.unexplained, k.ev)
		}
	}
}

// noteOutOfBudget is called when the search has reached its work limit. It records the unassigned arrivals of all
// remaining candidate events as not examined (Unjudged.Dropped).
//
// There is one exception, for a nation that supplied most of those arrivals. If the repeated search without that nation
// finished, the other nations' arrivals were examined after all, so only that nation's arrivals are recorded.
// unfinished[n] is true if the search without nation n also reached its work limit.
func (h *searcher) noteOutOfBudget(unfinished []bool) {
	s := h.s
	waiting, by, all := make([]bool, len(s.picks)), make([]int, len(s.nations)), 0
	for _, c := range h.g.sweep(h.minSensors, h.free) {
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

// unjudged returns the dropped and unexplained evidence that the search has recorded.
func (s *scene) unjudged() Unjudged {
	list := func(indexes []int) (out []*event.Evidence) {
		slices.Sort(indexes)
		for _, i := range slices.Compact(indexes) {
			out = append(out, s.ev[i])
		}
		return out
	}
	return Unjudged{list(s.leftovers.dropped), list(s.leftovers.unexplained)}
}
