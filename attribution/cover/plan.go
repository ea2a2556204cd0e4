package cover

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// With is a copy that counts some more microphones.
func (h *Hearing) With(more []Microphone) *Hearing {
	out := *h
	out.counts = slices.Clone(h.counts)
	for _, m := range more {
		out.Add(m)
	}
	return &out
}

// Lacking is how many microphones a cell lacks at least, by its place in Cells; 0: it is covered.
func (h *Hearing) Lacking(cell int) (n int) {
	e := h.Resilience(cell)
	for i, counts := range h.Near(cell) {
		n = max(n, lacking(counts, e[i]))
	}
	return n
}

// Count is how many cells of each kind of fire are covered.
func (h *Hearing) Count() (covered [len(Kinds)]int) {
	for i, c := range h.Cells() {
		if h.Covered(i) {
			covered[c.Kind]++
		}
	}
	return covered
}

// Absent is a nation's microphones that fell silent, and how many cells more would be covered if they came back.
type Absent struct {
	Nation      int
	Microphones int
	Cells       int
}

// Absent sorts silent microphones by nation, those first that would help most.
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

// Proposal is a place for one more microphone.
type Proposal struct {
	At   treaty.Position
	Km   int
	Side int // of the accord's Parties: who holds the ground there
	// Cells is how many more cells it covers. Helps is how many others it brings nearer to that: they lack other
	// nations' microphones too.
	Cells, Helps int
	score        int // of how near it brings them
}

// besideMm is how far from the line places for microphones are looked for.
const besideMm = 1_000_000

// Plan places so many microphones of a nation, one after the other, each where it covers most beside those before it.
// It stops where none helps.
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

// A place is sure to be covered by four nations with three microphones each: two of them are left out.
const wantedNations, wantedOfEach = 4, 3

// weigh fills in what one more microphone does.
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
				score += 2*have + 1 // rather finish a place than begin another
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
		case before && !after: // one more nation may raise how many must be left out
			p.Cells--
		case !before && score > 0:
			p.Helps++
			p.score += score
		}
	}
}
