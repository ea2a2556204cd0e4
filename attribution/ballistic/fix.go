package ballistic

import (
	"cmp"
	"math"

	"truceline/attribution/num"
)

// fix follows the solution to the ground at both ends.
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
	f.w.to(&fl, b, f.tr.Plots[first].T)
	out := &Fix{
		First: fl.state(), LogK: f.v[pK], LogKSigma: math.Sqrt(cov[pK][pK]), North: f.v[pNorth], Misfit: misfit,
		Used: f.use,
	}
	back := fl
	g := *fl.g
	back.g = &g
	var err error
	if out.Origin, err = f.ground(&back, b, -f.w.step(), f.tr.OriginHeight, vague, &cov); err != nil {
		return nil, err
	}
	v := back.state().V
	level := math.Sqrt(num.Sq(v[0]) + num.Sq(v[1]))
	out.Speed = math.Sqrt(num.Sq(level) + num.Sq(v[2]))
	out.Elevation = num.Atan2(v[2], level)
	f.w.to(&fl, b, f.tr.Plots[last].T)
	// A shell seen only while it climbs is still above the ground at its last plot; below the ground is not a flight.
	vaguest := cmp.Or(f.tr.VaguestImpact, vague)
	if out.Impact, err = f.ground(&fl, b, f.w.step(), f.tr.ImpactHeight, vaguest, &cov); err != nil {
		return nil, err
	}
	return out, nil
}

func (f *fit) ends() (first, last int) {
	first = -1
	for i, u := range f.use {
		if u && first < 0 {
			first = i
		}
		if u {
			last = i
		}
	}
	return first, last
}

// ground follows a flight to a height and says how well the place is known.
func (f *fit) ground(fl *flight, b Shell, dt, height, vaguest float64, cov *[nPar][nPar]float64) (Place, error) {
	from := fl.state()
	if err := f.w.cross(fl, b, dt, height, false); err != nil {
		return Place{}, err
	}
	arcOnly := from.flight() // what K does on the unseen arc alone
	arcOnly.g = &[6][params]float64{}
	f.w.to(&arcOnly, b, fl.t)
	x := &fl.x
	if !(math.Abs(x[5]) > 1) {
		return Place{}, ErrVague
	}
	// An error of height moves the crossing along the path.
	slope := [2]float64{x[3] / x[5], x[4] / x[5]}
	var g [2][nPar]float64
	for i := range 2 {
		for a := range params {
			g[i][a] = fl.g[i][a] - num.Mul(slope[i], fl.g[2][a])
		}
	}
	var c [2][2]float64
	de, dn := x[0]-from.P[0], x[1]-from.P[1] // the unseen arc
	var form [2]float64
	for i := range 2 {
		form[i] = float64(shape * (arcOnly.g[i][pK] - num.Mul(slope[i], arcOnly.g[2][pK])))
	}
	arc := [2]float64{num.Mul(arcModel, de), num.Mul(arcModel, dn)}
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
