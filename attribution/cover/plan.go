package cover

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// With returns a copy of h that also counts the given microphones.
func (h *Hearing) With(more []Microphone) *Hearing {
	out := *h
	out.counts = slices.Clone(h.counts)
	for _, m := range more {
		out.Add(m)
	}
	return &out
}

// Lacking returns the least number of microphones that the cell with the given index still needs, or 0 if it is
// covered.
func (h *Hearing) Lacking(cell int) (n int) {
	e := h.Resilience(cell)
	for i, counts := range h.Near(cell) {
		n = max(n, lacking(counts, e[i]))
	}
	return n
}

// Count returns the number of covered cells for each kind of fire.
func (h *Hearing) Count() (covered [len(Kinds)]int) {
	for i, c := range h.Cells() {
		if h.Covered(i) {
			covered[c.Kind]++
		}
	}
	return covered
}

// Absent counts one nation's silent microphones, and the additional cells that they would cover.
type Absent struct {
	Nation      int
	Microphones int
	Cells       int
}

// Absent groups silent microphones by nation. The first nation is the one whose microphones would cover the most
// additional cells if they worked again.
func (h *Hearing) Absent(silent []Microphone) (out []Absent) {
	by := map[int][]Microphone{}
	for _, m := range silent {
		by[m.Nation] = append(by[m.Nation], m)
	}
	now := sum(h.Count())
	for nation, ms := range by {
		out = append(out, Absent{nation, len(ms), sum(h.With(ms).Count()) - now})
	}
	slices.SortFunc(out,
		func(a, b Absent) int { return cmp.Or(cmp.Compare(b.Cells, a.Cells), cmp.Compare(a.Nation, b.Nation)) })
	return out
}

func sum(covered [len(Kinds)]int) (n int) {
	for _, c := range covered {
		n += c
	}
	return n
}

// Proposal is a suggested site for one more microphone.
type Proposal struct {
	At   treaty.Position
	Km   int
	Side int // index into the accord's Parties of the party that holds the ground
	// Cells is the number of cells (see [Cell]) that the microphone would newly cover, minus any that would lose their
	// coverage. Helps is the number of cells that the microphone brings closer to coverage, but that still need other
	// nations' microphones.
	Cells, Helps int
	score        int // progress towards covering the cells counted in Helps; breaks ties
}

// besideMm is the distance between the line and the candidate sites for new microphones.
const besideMm = 1_000_000

// Plan proposes sites for up to `count` new microphones of a nation. It chooses one site at a time, each where it adds
// the most coverage, and stops early if no site helps.
func (h *Hearing) Plan(stops []treaty.Stop, nation int, reachM int64, count int) (out []Proposal) {
	h = h.With(nil)
	for range count {
		var best Proposal
		for km, s := range stops {
			for side, left := range [...]int64{besideMm, -besideMm} {
				p := Proposal{At: s.Beside(left), Km: km, Side: side}
				m := Microphone{Device{Nation: nation}, p.At, reachM}
				h.weigh(&p, m)
				if p.better(best) && h.mayStand(m) {
					best = p
				}
			}
		}
		if best.Cells <= 0 && best.score == 0 {
			return out
		}
		h.Add(Microphone{Device{Nation: nation}, best.At, reachM})
		out = append(out, best)
	}
	return out
}

func (p Proposal) better(q Proposal) bool {
	return cmp.Or(cmp.Compare(p.Cells, q.Cells), cmp.Compare(p.score, q.score)) > 0
}

// [Hearing.Plan] tries to give each place three microphones from each of four nations, so that enough microphones
// remain when two nations are left out.
const wantedNations, wantedOfEach = 4, 3

// weigh rates the proposed site p by the coverage that the new microphone m would add. It sets p.Cells, p.Helps and
// p.score.
func (h *Hearing) weigh(p *Proposal, m Microphone) {
	var near []int
	h.eachNear(m, func(place int) { near = append(near, place) })
	for i := 0; i < len(near); {
		cell, first, score := near[i]/placesOfCell, i, 0
		before := h.Covered(cell)
		for ; i < len(near) && near[i]/placesOfCell == cell; i++ {
			counts := h.counts[near[i]*h.nations:][:h.nations]
			have := 0
			for _, n := range counts {
				have += min(int(n), wantedOfEach)
			}
			if counts[m.Nation] < wantedOfEach && have < wantedNations*wantedOfEach {
				score += 2*have + 1 // prefer a place that is nearly covered to one that has few microphones
			}
			counts[m.Nation]++
		}
		after := h.Covered(cell)
		for _, place := range near[first:i] {
			h.counts[place*h.nations+m.Nation]--
		}
		switch {
		case after && !before:
			p.Cells++
		// A new microphone can remove coverage. If its nation had none in range, e may rise, and more nations must then
		// be left out.
		case before && !after:
			p.Cells--
		case !before && score > 0:
			p.Helps++
			p.score += score
		}
	}
}
