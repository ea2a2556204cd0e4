package sound

import "slices"

// The first search trusts every nation. A lying nation can spoil that search's fits, exhaust its work budget with
// noise, or invent shots that take a real shot's arrivals. So the unexplained arrivals are searched again without each
// nation in turn.
//
// To save work, one pass over the grid first selects the arrivals that are worth searching again. That pass counts, for
// each cell and origin time, the sensors whose arrivals agree. A liar's arrivals can only raise such a count, and its
// sensors cannot shorten another sensor's assumed range (see scene.spacing). So a liar cannot hide from this pass a
// shot that the other nations heard.

// minConfirmable is the fewest arrivals with which three nations can support a finding. Each then has two arrivals, so
// MinArrivals remain when any one nation is left out. searchWithoutEach ignores smaller events, which would mostly be
// chance matches.
const minConfirmable = MinArrivals + 2

// searchWithoutEach adds the events that appear only when one nation is left out, trying each nation in turn. wasFree
// marks the arrivals that were unassigned before the first search. The result says, for each nation, whether the search
// without that nation reached its work limit.
func (h *searcher) searchWithoutEach(wasFree []bool, cells int) (unfinished []bool) {
	s, c := h.s, h.g.c
	unfinished = make([]bool, len(s.nations))
	open := h.openArrivals(wasFree)
	for nation, free := range h.hiddenArrivals(open) {
		if free == nil || len(h.events) >= h.limit {
			continue
		}
		for p := range free {
			free[p] = free[p] && open[p]
		}
		others := *c
		others.sensors = slices.DeleteFunc(slices.Clone(c.sensors), func(i int) bool {
			return s.sensors[i].nation == nation
		})
		g := s.newGrid(&others, cells)
		again := s.newSearcher(&g, free, minConfirmable, h.limit-len(h.events), s.searchBudget()/len(s.nations))
		again.run(cells)
		unfinished[nation] = again.isSpent()
		for _, f := range again.events {
			// This score ignores the omitted nation. That nation may be honest, and may really have heard nothing,
			// which would count against the event. So the threshold rises by QuietCap, the most that one nation's
			// silent sensors can subtract.
			if f.score < s.query.acceptNats+s.p.QuietCap || len(f.fit.picks) < minConfirmable ||
				!s.heardWithout(&f.fit, 1) {
				continue
			}
			s.claimArrivals(c, &f.fit, open)
			if !h.knows(&f.fit) {
				s.claimArrivals(c, &f.fit, h.free)
				h.events = append(h.events, f)
			}
		}
	}
	return unfinished
}

// knows reports whether an accepted event already explains most of f's arrivals.
func (h *searcher) knows(f *fit) bool {
	return slices.ContainsFunc(h.events, func(o found) bool {
		own, _ := h.s.explainedBy(f, &o.fit)
		return own
	})
}

// openArrivals returns a mask of the arrivals that no event explains. If one nation supplied at least half of an
// event's arrivals, that nation may have invented the event. The other nations' arrivals in such an event count as
// unexplained.
func (h *searcher) openArrivals(wasFree []bool) []bool {
	s, open := h.s, slices.Clone(wasFree)
	for i := range h.events {
		f := &h.events[i].fit
		nation, dominated := s.dominant(f)
		if !dominated {
			s.claimArrivals(h.g.c, f, open)
			continue
		}
		for _, p := range f.picks {
			open[p] = open[p] && s.sensors[s.picks[p].sensor].nation != nation
		}
	}
	return open
}

// dominant returns the nation with the most arrivals in f, and whether it has at least half of them.
func (s *scene) dominant(f *fit) (nation int, ok bool) {
	by := s.arrivalsByNation(f)
	most := slices.Max(by)
	return slices.Index(by, most), int(2*most) >= len(f.picks)
}

// hiddenArrivals finds the shots that a lying nation may have hidden from the first search. For each suspected nation,
// it returns a mask of the other nations' arrivals that may belong to such a shot, or nil if there are none. Only the
// arrivals for which open[i] is true are considered.
//
// A nation with no arrival in a candidate event cannot have spoiled that candidate's fit. It is therefore suspected of
// hiding the candidate only if the first search reached its work limit, or if another event took some of the
// candidate's arrivals.
func (h *searcher) hiddenArrivals(open []bool) [][]bool {
	s, isSpent := h.s, h.isSpent()
	out := make([][]bool, len(s.nations))
	by, rest := make([]int, len(s.nations)), make([]int, len(s.nations))
	for _, c := range h.g.sweep(minConfirmable, open) {
		x, y := h.g.centre(c.cell)
		set, sensors := h.g.gather(x, y, c.t, open)
		if sensors < minConfirmable || h.g.isScattered(x, y, set, sensors) {
			continue
		}
		clear(by)
		taken := false // whether an event that rests mostly on one nation has taken any arrival in `set`
		for k, p := range set {
			if k == 0 || s.picks[p].sensor != s.picks[set[k-1]].sensor {
				by[s.sensors[s.picks[p].sensor].nation]++
			}
			taken = taken || !h.free[p]
		}
		for nation, own := range by {
			if sensors-own < minConfirmable || own == 0 && !isSpent && !taken {
				continue
			}
			copy(rest, by)
			rest[nation] = 0
			if sensors-own-slices.Max(rest) < MinArrivals {
				continue
			}
			if out[nation] == nil {
				out[nation] = make([]bool, len(s.picks))
			}
			for _, p := range set {
				out[nation][p] = s.sensors[s.picks[p].sensor].nation != nation
			}
		}
	}
	return out
}
