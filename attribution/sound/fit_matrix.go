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

// addMeasurement adds one measurement with partial derivatives d, weight w and residual r to the normal equations. It
// is unrolled, because loops this short spend more time on their branches than on arithmetic.
func addMeasurement(h *[packedLen]float64, g, d *[stateDim]float64, w, r float64) {
	d0, d1, d2, d3, d4, d5, d6 := d[0], d[1], d[2], d[3], d[4], d[5], d[6]
	wa := float64(w * d0)
	g[0] += float64(wa * r)
	h[0] += float64(wa * d0)
	wa = float64(w * d1)
	g[1] += float64(wa * r)
	h[1] += float64(wa * d0)
	h[2] += float64(wa * d1)
	wa = float64(w * d2)
	g[2] += float64(wa * r)
	h[3] += float64(wa * d0)
	h[4] += float64(wa * d1)
	h[5] += float64(wa * d2)
	wa = float64(w * d3)
	g[3] += float64(wa * r)
	h[6] += float64(wa * d0)
	h[7] += float64(wa * d1)
	h[8] += float64(wa * d2)
	h[9] += float64(wa * d3)
	wa = float64(w * d4)
	g[4] += float64(wa * r)
	h[10] += float64(wa * d0)
	h[11] += float64(wa * d1)
	h[12] += float64(wa * d2)
	h[13] += float64(wa * d3)
	h[14] += float64(wa * d4)
	wa = float64(w * d5)
	g[5] += float64(wa * r)
	h[15] += float64(wa * d0)
	h[16] += float64(wa * d1)
	h[17] += float64(wa * d2)
	h[18] += float64(wa * d3)
	h[19] += float64(wa * d4)
	h[20] += float64(wa * d5)
	wa = float64(w * d6)
	g[6] += float64(wa * r)
	h[21] += float64(wa * d0)
	h[22] += float64(wa * d1)
	h[23] += float64(wa * d2)
	h[24] += float64(wa * d3)
	h[25] += float64(wa * d4)
	h[26] += float64(wa * d5)
	h[27] += float64(wa * d6)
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

// solveState replaces g by the solution x of h x = g, and reports whether h is positive definite. The solution has
// the same bits as that of cholesky and solve. The function is unrolled and works column by column, so that the
// processor overlaps the divisions. l21 is row 2, column 1 of the Cholesky factor L, and y solves L y = g.
func solveState(h *[packedLen]float64, g *[stateDim]float64) bool {
	l00 := math.Sqrt(h[0])
	l10 := h[1] / l00
	l20 := h[3] / l00
	l30 := h[6] / l00
	l40 := h[10] / l00
	l50 := h[15] / l00
	l60 := h[21] / l00
	y0 := g[0] / l00
	l11 := math.Sqrt(h[2] - float64(l10*l10))
	l21 := (h[4] - float64(l20*l10)) / l11
	l31 := (h[7] - float64(l30*l10)) / l11
	l41 := (h[11] - float64(l40*l10)) / l11
	l51 := (h[16] - float64(l50*l10)) / l11
	l61 := (h[22] - float64(l60*l10)) / l11
	y1 := (g[1] - float64(y0*l10)) / l11
	l22 := math.Sqrt(h[5] - float64(l20*l20) - float64(l21*l21))
	l32 := (h[8] - float64(l30*l20) - float64(l31*l21)) / l22
	l42 := (h[12] - float64(l40*l20) - float64(l41*l21)) / l22
	l52 := (h[17] - float64(l50*l20) - float64(l51*l21)) / l22
	l62 := (h[23] - float64(l60*l20) - float64(l61*l21)) / l22
	y2 := (g[2] - float64(y0*l20) - float64(y1*l21)) / l22
	l33 := math.Sqrt(h[9] - float64(l30*l30) - float64(l31*l31) - float64(l32*l32))
	l43 := (h[13] - float64(l40*l30) - float64(l41*l31) - float64(l42*l32)) / l33
	l53 := (h[18] - float64(l50*l30) - float64(l51*l31) - float64(l52*l32)) / l33
	l63 := (h[24] - float64(l60*l30) - float64(l61*l31) - float64(l62*l32)) / l33
	y3 := (g[3] - float64(y0*l30) - float64(y1*l31) - float64(y2*l32)) / l33
	l44 := math.Sqrt(h[14] - float64(l40*l40) - float64(l41*l41) - float64(l42*l42) - float64(l43*l43))
	l54 := (h[19] - float64(l50*l40) - float64(l51*l41) - float64(l52*l42) - float64(l53*l43)) / l44
	l64 := (h[25] - float64(l60*l40) - float64(l61*l41) - float64(l62*l42) - float64(l63*l43)) / l44
	y4 := (g[4] - float64(y0*l40) - float64(y1*l41) - float64(y2*l42) - float64(y3*l43)) / l44
	l55 := math.Sqrt(h[20] - float64(l50*l50) - float64(l51*l51) - float64(l52*l52) - float64(l53*l53) -
		float64(l54*l54))
	l65 := (h[26] - float64(l60*l50) - float64(l61*l51) - float64(l62*l52) - float64(l63*l53) - float64(l64*l54)) / l55
	y5 := (g[5] - float64(y0*l50) - float64(y1*l51) - float64(y2*l52) - float64(y3*l53) - float64(y4*l54)) / l55
	l66 := math.Sqrt(h[27] - float64(l60*l60) - float64(l61*l61) - float64(l62*l62) - float64(l63*l63) -
		float64(l64*l64) - float64(l65*l65))
	y6 := (g[6] - float64(y0*l60) - float64(y1*l61) - float64(y2*l62) - float64(y3*l63) - float64(y4*l64) -
		float64(y5*l65)) / l66
	x6 := y6 / l66
	x5 := (y5 - float64(l65*x6)) / l55
	x4 := (y4 - float64(l54*x5) - float64(l64*x6)) / l44
	x3 := (y3 - float64(l43*x4) - float64(l53*x5) - float64(l63*x6)) / l33
	x2 := (y2 - float64(l32*x3) - float64(l42*x4) - float64(l52*x5) - float64(l62*x6)) / l22
	x1 := (y1 - float64(l21*x2) - float64(l31*x3) - float64(l41*x4) - float64(l51*x5) - float64(l61*x6)) / l11
	x0 := (y0 - float64(l10*x1) - float64(l20*x2) - float64(l30*x3) - float64(l40*x4) - float64(l50*x5) -
		float64(l60*x6)) / l00
	*g = [stateDim]float64{x0, x1, x2, x3, x4, x5, x6}
	const least = 1e-150 // the root of a negative pivot is NaN, and fails the test too
	return l00 > least && l11 > least && l22 > least && l33 > least && l44 > least && l55 > least && l66 > least
}
