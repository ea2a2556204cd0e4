package sound

import (
	"math"

	"truceline/attribution/num"
	"truceline/attribution/sight"
)

// The unknowns of a fit: east, north, up, time, sound-speed scale, wind east and north; then one clock offset per
// nation.
const (
	nX = iota
	nY
	nZ
	nT
	nEps
	nWE
	nWN
	nBase
	maxDim = nBase + 12
)

// fit is where and when an event was, and the air on its way.
type fit struct {
	v           [nBase]float64
	z0          float64 // prior of the height
	zSigma      float64
	picks       []int // picks, at most one per sensor, in sensor order
	sights      []sight.Line
	res         []float64
	sig         []float64
	cost        float64       // sum of squares with priors over picks and sights
	seen        float64       // of that, the sights'
	lines       int           // of the sights
	misfit      float64       // reduced chi squared
	scale       float64       // of the noise's variance against the stated
	broad       float64       // what a Student distribution of few arrivals is wider by
	halfHeardAt float64       // part of its reach at which a sensor hears half of such events
	cov         [3][3]float64 // east, north, time
	ok          bool
}

// predict is the arrival time at a sensor and its derivatives by the unknowns.
func (s *scene) predict(v *[nBase]float64, sn *sensor, d *[nBase]float64) float64 {
	dx, dy, dz := sn.at[0]-v[nX], sn.at[1]-v[nY], sn.at[2]-v[nZ]
	r := num.Norm3(dx, dy, dz)
	if r < 1 { // max, which heeds NaN, takes longer, and all that follows waits for it
		r = 1
	}
	ux, uy := dx/r, dy/r
	c := num.Mul(s.air.unit, 1+v[nEps]) + num.Mul(v[nWE], ux) + num.Mul(v[nWN], uy)
	t := r / c
	if d != nil {
		k := -r / num.Sq(c)
		d[nX], d[nY], d[nZ], d[nT] = -ux/c, -uy/c, -(dz/r)/c, 1
		d[nEps], d[nWE], d[nWN] = num.Mul(k, s.air.unit), num.Mul(k, ux), num.Mul(k, uy)
	}
	return v[nT] + t
}

// sigmaAt is the 1-sigma residual of a pick heard after a travel time.
func (s *scene) sigmaAt(p *pick, travel float64) float64 {
	return math.Sqrt(num.Sq(p.sigma) + num.Sq(num.Mul(s.p.Turbulence, travel)))
}

// ground estimates the height of the ground at a place from the sensors around it, and how sure that is.
func (s *scene) ground(c *cluster, x, y float64) (z, sigma float64) {
	var w, sum float64
	soft := num.Sq(c.reach / 20)
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		k := 1 / (num.Sq(sn.at[0]-x) + num.Sq(sn.at[1]-y) + soft)
		w += k
		sum += num.Mul(k, sn.at[2])
	}
	z = sum / w
	var ss float64
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		k := 1 / (num.Sq(sn.at[0]-x) + num.Sq(sn.at[1]-y) + soft)
		ss += float64(k * num.Sq(sn.at[2]-z))
	}
	return z, max(5, math.Sqrt(ss/w))
}

// start is a fit at a place and time before its first step.
func (s *scene) start(c *cluster, x, y, t float64) fit {
	f := fit{}
	f.z0, f.zSigma = s.ground(c, x, y)
	f.v = [nBase]float64{x, y, f.z0, t, s.air.eps(), s.air.wind[0], s.air.wind[1]}
	return f
}

// tukey is Tukey's biweight for a residual in units of its cutoff.
func tukey(z float64) float64 {
	if z >= 1 || z <= -1 {
		return 0
	}
	return num.Sq(1 - num.Sq(z))
}

// choose takes, per sensor of a set sorted by sensor, the pick nearest to the prediction within the cutoff.
func (s *scene) choose(f *fit, set []int, cut float64) {
	if n := len(set); cap(f.picks) < n {
		f.picks, f.res, f.sig = make([]int, 0, n), make([]float64, 0, n), make([]float64, 0, n)
	}
	f.picks, f.res, f.sig = f.picks[:0], f.res[:0], f.sig[:0]
	best, bestRes, bestSig := -1, 0.0, 0.0
	flush := func() {
		if best >= 0 {
			f.picks, f.res, f.sig = append(f.picks, best), append(f.res, bestRes), append(f.sig, bestSig)
		}
		best = -1
	}
	at := -1
	var want float64
	for _, p := range set {
		k := &s.picks[p]
		if k.sensor != at {
			flush()
			at = k.sensor
			want = s.predict(&f.v, &s.sensors[at], nil)
		}
		sig := s.sigmaAt(k, max(0, want-f.v[nT]))
		r := k.t - want
		if math.Abs(r) > float64(cut*sig) {
			continue
		}
		if best < 0 || math.Abs(r) < math.Abs(bestRes) {
			best, bestRes, bestSig = p, r, sig
		}
	}
	flush()
}

// tukeyCut is the biweight's cutoff, in sigmas: 95 % as good as least squares where the noise is normal. What stands in
// a sound's way makes it late and never early, by more than sigma says: an arrival that is late loses its weight at
// lateCut. Where nations are left out it does not: few arrivals remain, and the question is which side it was, not
// which metre.
const tukeyCut, lateCut = 4.685, 3.2

// timely are the squared residuals, in sigmas, of the arrivals that did not come late, and the degrees of freedom that
// those leave.
func (f *fit) timely() (dof int, sum float64) {
	dof = -3
	for i := range f.picks {
		if z := f.res[i] / f.sig[i]; z < lateCut {
			sum += num.Sq(z)
			dof++
		}
	}
	return dof, sum
}

// anneal runs graduated Gauss-Newton: the Tukey cutoff shrinks from from times its final size, and each step chooses
// each sensor's nearest arrival again. It reports whether at least minArrivals remained.
func (s *scene) anneal(f *fit, set []int, from float64, steps int) bool {
	k := from
	shrink := num.Exp(-num.Log(from) / float64(max(1, steps-4)))
	for range steps {
		s.choose(f, set, float64(tukeyCut*k))
		if len(f.picks) < MinArrivals {
			return false
		}
		was := f.v
		if !s.step(f, k, 0) {
			return false
		}
		if k == 1 && f.at(&was) { // at the final cutoff there is nothing left to choose again
			break
		}
		k = max(1, num.Mul(k, shrink))
	}
	s.choose(f, set, tukeyCut)
	return len(f.picks) >= MinArrivals
}

// at reports whether a fit is where and when it was, to a millimetre and a microsecond.
func (f *fit) at(was *[nBase]float64) bool {
	return math.Abs(f.v[nX]-was[nX]) < 1e-3 && math.Abs(f.v[nY]-was[nY]) < 1e-3 && math.Abs(f.v[nT]-was[nT]) < 1e-6
}

// normal fills the lower triangle of the weighted normal equations of a fit at its present state.
func (s *scene) normal(f *fit, k float64, h *[baseCells]float64, g *[nBase]float64) float64 {
	cost := 0.0
	var d [nBase]float64
	for i, p := range f.picks {
		sn := &s.sensors[s.picks[p].sensor]
		r := s.picks[p].t - s.predict(&f.v, sn, &d)
		f.res[i] = r
		z := r / f.sig[i]
		cut := float64(tukeyCut * k)
		if k == 1 && z > 0 && !s.someLeftOut {
			cut = lateCut
		}
		w := tukey(z / cut)
		cost += float64(w * z * z)
		observe(h, g, &d, w/num.Sq(f.sig[i]), r)
	}
	if len(f.sights) > 0 {
		cost += s.normalSights(f, h, g)
	}
	prior := func(a int, mean, sigma float64) {
		q := 1 / num.Sq(sigma)
		h[cell(a, a)] += q
		g[a] += num.Mul(q, mean-f.v[a])
		cost += num.Mul(q, num.Sq(mean-f.v[a]))
	}
	prior(nZ, f.z0, f.zSigma)
	prior(nEps, s.air.eps(), s.air.speedSigma)
	prior(nWE, s.air.wind[0], s.air.windSigma)
	prior(nWN, s.air.wind[1], s.air.windSigma)
	return cost
}

// normalSights adds what others than microphones say to the normal equations, and returns its cost. A sight that the
// rest leaves far behind loses its weight, at the same cutoff as an arrival.
func (s *scene) normalSights(f *fit, h *[baseCells]float64, g *[nBase]float64) float64 {
	f.seen, f.lines = 0, 0
	at := guessOf(&f.v)
	var ls [sight.MaxResiduals]sight.Residual
	for i := range f.sights {
		n := f.sights[i].Residuals(&at, &ls)
		z2 := 0.0
		for k := range n {
			z2 += num.Sq(ls[k].R / ls[k].Sigma)
		}
		weight := tukey(math.Sqrt(z2/float64(n)) / tukeyCut)
		f.seen += num.Mul(weight, z2)
		f.lines += n
		for k := range n {
			l := &ls[k]
			d := [nBase]float64{
				nX: l.By.At[0], nY: l.By.At[1], nZ: l.By.At[2], nT: l.By.T, nWE: l.By.East,
				nWN: l.By.North,
			}
			observe(h, g, &d, weight/num.Sq(l.Sigma), l.R)
		}
	}
	return f.seen
}

// step is one damped Gauss-Newton step.
func (s *scene) step(f *fit, k, lambda float64) bool {
	var h [baseCells]float64
	var g [nBase]float64
	f.cost = s.normal(f, k, &h, &g)
	for a := range nBase {
		h[cell(a, a)] += num.Mul(lambda, h[cell(a, a)])
	}
	h[cell(nX, nX)] += 1e-9
	h[cell(nY, nY)] += 1e-9
	h[cell(nT, nT)] += 1e-3
	if !cholesky(h[:], nBase) {
		return false
	}
	solve(h[:], g[:])
	if n := math.Sqrt(num.Sq(g[nX]) + num.Sq(g[nY])); n > 3000 {
		for a := range nBase {
			g[a] = float64(g[a] * 3000 / n)
		}
	}
	for a := range nBase {
		f.v[a] += g[a]
	}
	return !math.IsNaN(f.v[nX]) && math.Abs(f.v[nX]) < 1e7 && math.Abs(f.v[nY]) < 1e7
}
