package sound

import (
	"math"

	"truceline/attribution/num"
)

// Symmetric matrices are kept as their lower triangle, row after row, in arrays: a fit solves thousands of small
// systems, and they must cost no memory.
const (
	baseCells = int(nBase * (nBase + 1) / 2)
	allCells  = int(maxDim * (maxDim + 1) / 2)
)

// cell is where row a keeps column b, b at most a.
func cell(a, b int) int { return int(a*(a+1)/2) + b }

// observe adds one measurement to normal equations: its derivatives by the unknowns, its weight and its residual.
func observe(h *[baseCells]float64, g, d *[nBase]float64, w, r float64) {
	rest := h[:]
	for a, da := range d {
		wa := num.Mul(w, da)
		g[a] += num.Mul(wa, r)
		row := rest[:a+1]
		rest = rest[a+1:]
		for b := range row {
			row[b] += num.Mul(wa, d[b])
		}
	}
}

// cholesky factors the first n rows of h in place; false when they are not positive definite.
func cholesky(h []float64, n int) bool {
	for a := range n {
		ra := h[cell(a, 0):][:a+1]
		rest := h
		for b := range ra {
			rb := rest[:b+1]
			rest = rest[b+1:]
			v := ra[b]
			for k, x := range rb[:b] {
				v -= num.Mul(ra[k], x)
			}
			if a != b {
				ra[b] = v / rb[b]
				continue
			}
			if !(v > 1e-300) {
				return false
			}
			ra[a] = math.Sqrt(v)
		}
	}
	return true
}

// solve replaces g by the solution of L L^T x = g.
func solve(h, g []float64) {
	rest := h
	for a, v := range g {
		ra := rest[:a+1]
		rest = rest[a+1:]
		for k, x := range g[:a] {
			v -= num.Mul(ra[k], x)
		}
		g[a] = v / ra[a]
	}
	for a := len(g) - 1; a >= 0; a-- {
		v, at := g[a], cell(a, a)
		own := h[at]
		for k := a + 1; k < len(g); k++ {
			at += k
			v -= num.Mul(h[at], g[k])
		}
		g[a] = v / own
	}
}
