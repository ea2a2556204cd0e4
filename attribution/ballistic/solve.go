package ballistic

import (
	"math"

	"truceline/attribution/num"
)

// solve fits the trajectory to the plots for which f.used is true, with up to twelve damped Gauss-Newton steps. It
// reports whether the estimate is valid.
func (f *fit) solve() bool {
	cost, damp := f.linearize(), 1e-9
	for range 12 {
		m, v := f.normal, f.estimate
		for i := range nPar {
			m[i][i] += num.Mul(damp, m[i][i])
		}
		inv, ok := invert(&m)
		if !ok {
			return false
		}
		far := 0.0
		for i := range nPar {
			s := 0.0
			for k := range nPar {
				s += num.Mul(inv[i][k], f.right[k])
			}
			f.estimate[i] += s
			if i < 3 {
				far = max(far, math.Abs(s))
			}
		}
		next := math.Inf(1)
		if f.sane() {
			next = f.linearize()
		}
		switch {
		case !(next <= cost+1e-9):
			f.estimate = v
			f.linearize()
			if damp = max(float64(100*damp), 1e-4); damp > 1e6 {
				return true
			}
		case far < 0.001:
			return true
		default:
			cost, damp = next, damp/10
		}
	}
	return f.sane()
}

// invert inverts a positive definite matrix by Cholesky decomposition, after scaling it to a unit diagonal. ok is false
// if the matrix is singular.
func invert(m *[nPar][nPar]float64) (out [nPar][nPar]float64, ok bool) {
	var l [nPar][nPar]float64
	var d [nPar]float64
	for i := range nPar {
		if d[i] = math.Sqrt(m[i][i]); !within(d[i], 1e-150, 1e150) {
			return out, false
		}
	}
	for i := range nPar {
		for j := range i + 1 {
			s := m[i][j] / float64(d[i]*d[j])
			for k := range j {
				s -= num.Mul(l[i][k], l[j][k])
			}
			if i != j {
				l[i][j] = s / l[j][j]
			} else if !(s > 1e-13) {
				return out, false
			} else {
				l[i][i] = math.Sqrt(s)
			}
		}
	}
	for c := range nPar {
		var y [nPar]float64
		for i := range nPar {
			if i == c {
				y[i] = 1
			}
			for k := range i {
				y[i] -= num.Mul(l[i][k], y[k])
			}
			y[i] /= l[i][i]
		}
		for i := nPar - 1; i >= 0; i-- {
			for k := i + 1; k < nPar; k++ {
				y[i] -= num.Mul(l[k][i], y[k])
			}
			y[i] /= l[i][i]
			out[i][c] = y[i]
		}
	}
	for i := range nPar {
		for j := range nPar {
			out[i][j] /= float64(d[i] * d[j])
		}
	}
	return out, true
}
