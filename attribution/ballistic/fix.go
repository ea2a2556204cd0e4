package ballistic

import (
	"cmp"
	"math"

	"truceline/attribution/num"
)

// fix extrapolates the fitted trajectory to the ground at both ends. `misfit` is the fit's reduced chi-squared. If it
// exceeds 1, the covariance is scaled up by that factor.
func (f *fit) fix(misfit float64) (*Fix, error) {
	cov, ok := invert(&f.normal)
	if !ok {
		return nil, ErrVague
	}
	grow := max(misfit, 1)
	for i := range nPar {
		for j := range nPar {
			cov[i][j] = float64(cov[i][j] * grow)
		}
	}
	first, last := f.ends()
	fl, b := f.launch(), f.shell()
	f.w.advanceTo(&fl, b, f.tr.Plots[first].T)
	out := &Fix{
		First: fl.state(), LogK: f.estimate[pK], LogKSigma: math.Sqrt(cov[pK][pK]), North: f.estimate[pNorth],
		Misfit: misfit, Used: f.used,
	}
	back := fl
	g := *fl.g
	back.g = &g
	var err error
	if out.Origin, err = f.toGround(&back, b, -f.w.step(), f.tr.OriginHeight, maxErrorM, &cov); err != nil {
		return nil, err
	}
	v := back.state().V
	level := math.Sqrt(num.Sq(v[0]) + num.Sq(v[1]))
	out.Speed = math.Sqrt(num.Sq(level) + num.Sq(v[2]))
	out.Elevation = num.Atan2(v[2], level)
	f.w.advanceTo(&fl, b, f.tr.Plots[last].T)
	// Extrapolate forwards from the last plot. A track that ends below the ground has no impact, and is rejected.
	vaguest := cmp.Or(f.tr.VaguestImpact, maxErrorM)
	if out.Impact, err = f.toGround(&fl, b, f.w.step(), f.tr.ImpactHeight, vaguest, &cov); err != nil {
		return nil, err
	}
	return out, nil
}

func (f *fit) ends() (first, last int) {
	first = -1
	for i, u := range f.used {
		if u && first < 0 {
			first = i
		}
		if u {
			last = i
		}
	}
	return first, last
}

// toGround integrates the flight fl in steps of dt until it reaches the given height, and returns that point with its
// covariance. It returns ErrVague if the point's error is `vaguest` metres or more.
func (f *fit) toGround(fl *flight, b Shell, dt, height, vaguest float64, cov *[nPar][nPar]float64) (Place, error) {
	from := fl.state()
	if err := f.w.cross(fl, b, dt, height); err != nil {
		return Place{}, err
	}
	// Integrate the extrapolated arc on its own, to find how much the drag constant K affects that part of the flight.
	arcOnly := from.flight()
	arcOnly.g = &[6][params]float64{}
	f.w.advanceTo(&arcOnly, b, fl.t)
	x := &fl.x
	if !(math.Abs(x[5]) > 1) {
		return Place{}, ErrVague
	}
	// If the trajectory is too high or too low, it meets the ground further on or sooner. `slope` converts such an
	// error to a horizontal shift: it holds the metres east and north for each metre of height.
	slope := [2]float64{x[3] / x[5], x[4] / x[5]}
	var g [2][nPar]float64
	for i := range 2 {
		for a := range params {
			g[i][a] = fl.g[i][a] - num.Mul(slope[i], fl.g[2][a])
		}
	}
	var c [2][2]float64
	de, dn := x[0]-from.P[0], x[1]-from.P[1] // horizontal extent of the extrapolated arc
	var form [2]float64
	for i := range 2 {
		form[i] = float64(dragShapeSigma * (arcOnly.g[i][pK] - num.Mul(slope[i], arcOnly.g[2][pK])))
	}
	arc := [2]float64{num.Mul(unseenArcError, de), num.Mul(unseenArcError, dn)}
	for i := range 2 {
		for j := range 2 {
			for a := range nPar {
				for k := range nPar {
					c[i][j] += float64(g[i][a] * cov[a][k] * g[j][k])
				}
			}
			c[i][j] += float64(slope[i]*slope[j]*num.Sq(f.tr.GroundSigma)) + num.Mul(arc[i], arc[j]) +
				num.Mul(form[i], form[j])
		}
		c[i][i] += num.Sq(f.tr.SurveySigma)
	}
	if !(c[0][0]+c[1][1] < num.Sq(vaguest)) {
		return Place{}, ErrVague
	}
	return Place{T: fl.t, East: x[0], North: x[1], EE: c[0][0], EN: c[0][1], NN: c[1][1]}, nil
}
