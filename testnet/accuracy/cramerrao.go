package accuracy

import "math"

// bound computes the Cramer-Rao bound of a position estimated from arrival times. The unknowns are east, north,
// emission time, speed of sound, wind and each nation's clock offset; the last three have priors. The bound is the
// east-north block of the inverse Fisher information.
type bound struct {
	c          float64
	speedSigma float64 // prior sigma of the speed of sound, relative to c; 0 if known
	windSigma  float64 // prior sigma of the wind in m/s; 0 if known
	clockSigma float64 // prior sigma of a nation's clock in seconds; 0 if known
	sigma      func(travel float64) float64
}

// of returns the bound for a source at src, as a covariance in m². `at` holds the sensors' positions. nation(i) returns
// the index of the nation that owns sensor i, from 0 to nations-1.
func (b bound) of(src place, at []place, nation func(i int) int, nations int) (ee, en, nn float64) {
	dim := 6 + nations
	f := make([][]float64, dim)
	for i := range f {
		f[i] = make([]float64, dim)
	}
	prior := func(i int, sigma float64) {
		if sigma == 0 {
			sigma = 1e-9
		}
		f[i][i] += 1 / (sigma * sigma)
	}
	prior(3, b.speedSigma)
	prior(4, b.windSigma)
	prior(5, b.windSigma)
	for k := range nations {
		prior(6+k, b.clockSigma)
	}
	for i, q := range at {
		de, dn := q.e-src.e, q.n-src.n
		r := math.Hypot(de, dn)
		ue, un := de/r, dn/r
		d := make([]float64, dim)
		d[0], d[1], d[2] = -ue/b.c, -un/b.c, 1
		d[3], d[4], d[5] = -r/b.c, -r*ue/b.c/b.c, -r*un/b.c/b.c
		d[6+nation(i)] = 1
		s := b.sigma(r / b.c)
		for x := range dim {
			for y := range dim {
				f[x][y] += d[x] * d[y] / (s * s)
			}
		}
	}
	inv := invert(f)
	if inv == nil {
		return math.Inf(1), 0, math.Inf(1)
	}
	return inv[0][0], inv[0][1], inv[1][1]
}

// invert returns the inverse of m by Gauss-Jordan elimination with scaling and pivoting, or nil if m is singular.
func invert(m [][]float64) [][]float64 {
	n := len(m)
	a := make([][]float64, n)
	scale := make([]float64, n)
	for i := range m {
		scale[i] = 1 / math.Sqrt(m[i][i])
	}
	for i := range m {
		a[i] = make([]float64, 2*n)
		for k := range m {
			a[i][k] = m[i][k] * scale[i] * scale[k]
		}
		a[i][n+i] = 1
	}
	for c := range n {
		p := c
		for r := c + 1; r < n; r++ {
			if math.Abs(a[r][c]) > math.Abs(a[p][c]) {
				p = r
			}
		}
		if math.Abs(a[p][c]) < 1e-14 {
			return nil
		}
		a[c], a[p] = a[p], a[c]
		for k, v := 0, a[c][c]; k < 2*n; k++ {
			a[c][k] /= v
		}
		for r := range n {
			if v := a[r][c]; r != c && v != 0 {
				for k := range 2 * n {
					a[r][k] -= v * a[c][k]
				}
			}
		}
	}
	out := make([][]float64, n)
	for i := range out {
		out[i] = make([]float64, n)
		for k := range out[i] {
			out[i][k] = a[i][n+k] * scale[i] * scale[k]
		}
	}
	return out
}
