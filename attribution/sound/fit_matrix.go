package sound

import (
	"math"

	"truceline/attribution/num"
)

// A symmetric matrix is stored as its lower triangle, packed row by row into an array. A search solves thousands of
// small systems, which must not allocate.
const (
	packedLen    = int(stateDim * (stateDim + 1) / 2)
	maxPackedLen = int(maxDim * (maxDim + 1) / 2)
)

// packedIndex returns the index of row a, column b in a packed lower triangle. It requires b <= a.
func packedIndex(a, b int) int { return int(a*(a+1)/2) + b }

// addMeasurement adds one measurement with partial derivatives d, weight w and residual r to the normal equations.
func addMeasurement(h *[packedLen]float64, g, d *[stateDim]float64, w, r float64) {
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

// cholesky replaces the leading n×n block of h by its Cholesky factor. It reports whether h is positive definite.
func cholesky(h []float64, n int) bool {
	for a := range n {
		ra := h[packedIndex(a, 0):][:a+1]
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

// solve replaces g by the solution x of L L^T x = g, where h holds the Cholesky factor L.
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
		v, at := g[a], packedIndex(a, a)
		own := h[at]
		for k := a + 1; k < len(g); k++ {
			at += k
			v -= num.Mul(h[at], g[k])
		}
		g[a] = v / own
	}
}
