package sound

import "slices"

// The first search believes every nation. One that lies can spoil its fits, use up its budget with noise, or make up
// shots that take a true shot's arrivals. So the arrivals that remain unexplained are searched again without each
// nation in turn.
//
// One sweep says where that is worth the time. A liar's arrivals only add votes to a sweep, and its sensors shorten
// nobody's reach (spacing.go), so the sweep shows every shot that the others heard.

// confirmable is the fewest arrivals with which three nations can carry a finding: MinArrivals without any one of
// them. The second search looks for no less, as it would mostly find coincidences of noise.
const confirmable = MinArrivals + 2

// searchWithoutEach adds the events that the cluster's sensors show without those of some one nation. wasFree are the
// arrivals that were free before the first search. It returns, by nation, whether the search without it ran out of
// budget.
func (h *searcher) searchWithoutEach(wasFree []bool, cells int) (unfinished []bool) {
	s, c := h.s, h.g.c
	unfinished = make([]bool, len(s.nations))
	open := h.openArrivals(wasFree)
	for nation, free := range h.suspects(open) {
		if free == nil || len(h.out) >= h.limit {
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
		again := searcher{
			s: s, g: &g, free: free, need: confirmable, limit: h.limit - len(h.out),
			budget: s.searchBudget() / len(s.nations), seen: map[uint64]bool{},
		}
		again.run(cells)
		unfinished[nation] = again.budget <= 0
		for _, f := range again.out {
			// The nation that is left out may have been right to hear nothing.
			if f.score < s.accept+s.p.QuietCap || len(f.fit.picks) < confirmable || !s.heardWithout(&f.fit, 1) {
				continue
			}
			s.claimArrivals(c, &f.fit, open)
			if !h.knows(&f.fit) {
				s.claimArrivals(c, &f.fit, h.free)
				h.out = append(h.out, f)
			}
		}
	}
	return unfinished
}

// knows reports whether a fit is an event that was found already.
func (h *searcher) knows(f *fit) bool {
	return slices.ContainsFunc(h.out, func(o found) bool {
		own, _ := h.s.ofAnother(f, &o.fit)
		return own
	})
}

// openArrivals returns the arrivals that no event explains, or only an event that one nation dominates.
func (h *searcher) openArrivals(wasFree []bool) []bool {
	s, open := h.s, slices.Clone(wasFree)
	for i := range h.out {
		f := &h.out[i].fit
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

// dominant returns the nation that has the most of a fit's arrivals, and whether it has half of them or more.
func (s *scene) dominant(f *fit) (nation int, ok bool) {
	by := s.arrivalsByNation(f)
	most := slices.Max(by)
	return slices.Index(by, most), int(2*most) >= len(f.picks)
}

// suspects returns, by nation, the open arrivals of the others that may be of a shot that it has hidden; nil for none.
// A nation without an arrival among them has not disturbed their fit, unless the first search ran out of budget.
func (h *searcher) suspects(open []bool) [][]bool {
	s := h.s
	out := make([][]bool, len(s.nations))
	by, rest := make([]int, len(s.nations)), make([]int, len(s.nations))
	for _, c := range h.g.sweep(confirmable, open) {
		x, y := h.g.centre(c.cell)
		set, sensors := h.g.gather(x, y, c.t, open)
		clear(by)
		taken := false // by an event that one nation dominates
		for k, p := range set {
			if k == 0 || s.picks[p].sensor != s.picks[set[k-1]].sensor {
				by[s.sensors[s.picks[p].sensor].nation]++
			}
			taken = taken || !h.free[p]
		}
		for nation, own := range by {
			if sensors-own < confirmable || own == 0 && h.budget > 0 && !taken {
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
