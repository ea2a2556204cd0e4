package accuracy

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"truceline/attribution"
	"truceline/attribution/ballistic"
	"truceline/attribution/ballistic/firing"
	"truceline/treaty"
)

// shell is a trajectory model that is independent of attribution/ballistic. It uses the midpoint rule, a spherical
// earth, a parametric drag curve, an exponential atmosphere, and wind that grows with height.
type shell struct {
	p, v [3]float64
	t, k float64
	wind [2]float64
}

func (s *shell) accel(p, v [3]float64) (a [3]float64) {
	const earth = 6_371_000
	c := [3]float64{p[0], p[1], p[2] + earth}
	r := math.Sqrt(c[0]*c[0] + c[1]*c[1] + c[2]*c[2])
	h := r - earth
	shear := 0.8 + 0.4*math.Min(h/5000, 1)
	u := [3]float64{v[0] - s.wind[0]*shear, v[1] - s.wind[1]*shear, v[2]}
	n := math.Sqrt(u[0]*u[0] + u[1]*u[1] + u[2]*u[2])
	mach := n / math.Sqrt(1.4*287.05*math.Max(288.15-0.0065*h, 216.65))
	cd := 0.12 + 0.28/(1+math.Exp(-(mach-0.975)/0.022))*math.Exp(-0.33*math.Max(0, mach-1.05))
	drag := 1.225 * math.Exp(-h/(10363-h*0.09)) * s.k * n * cd
	o := [3]float64{0, 7.292e-5 * math.Cos(0.838), 7.292e-5 * math.Sin(0.838)}
	for i := range 3 {
		j, l := (i+1)%3, (i+2)%3
		a[i] = -drag*u[i] - 9.8066*(earth/r)*(earth/r)*c[i]/r - 2*(o[j]*v[l]-o[l]*v[j])
	}
	return a
}

// fly integrates the trajectory until the shell reaches the ground, and calls show after each step.
func (s *shell) fly(show func()) {
	const dt = 0.01
	for up := true; up || s.p[2]+(s.p[0]*s.p[0]+s.p[1]*s.p[1])/12_742_000 > 0; s.t += dt {
		a := s.accel(s.p, s.v)
		var p, v [3]float64
		for i := range 3 {
			p[i], v[i] = s.p[i]+dt/2*s.v[i], s.v[i]+dt/2*a[i]
		}
		b := s.accel(p, v)
		for i := range 3 {
			s.p[i] += dt * v[i]
			s.v[i] += dt * b[i]
		}
		up = up && s.v[2] > 0
		show()
	}
}

func shellOf(c firing.Row, k float64) *shell {
	return &shell{v: [3]float64{0, -c.Speed * math.Cos(c.Elevation), c.Speed * math.Sin(c.Elevation)}, k: k}
}

// fitDrag returns the drag factor with which the shell model reaches the range in a row of a firing table.
func fitDrag(c firing.Row) float64 {
	lo, hi := 0.3e-4, 6e-4
	for range 14 {
		k := (lo + hi) / 2
		s := shellOf(c, k)
		s.fly(func() {})
		if -s.p[1] > c.Range {
			lo = k
		} else {
			hi = k
		}
	}
	return (lo + hi) / 2
}

const radars = 4

// trackShell simulates a shell as row c of the firing table describes it, fired southwards from 4 km north of the line.
// It returns four nations' radar tracks, and the gun's position.
//
// Each radar measures the shell five times a second for up to 8 s, while the shell is above half a degree of elevation.
// The measurements have errors of 10 m and 1.5 mrad, and each radar has its own errors of alignment and position.
func trackShell(r *rand.Rand, c firing.Row, k float64) (w witnesses, gun place) {
	gun = place{(r.Float64() - 0.5) * 6000, 4000}
	var at [radars]place
	var pose [radars]treaty.Position
	var turn [radars]float64
	var tracks [radars][]treaty.TrackPoint
	for i := range at {
		at[i] = place{gun.e + 4000*(r.Float64()-0.5), gun.n - c.Range - 2000 - 2000*r.Float64()}
		pose[i] = place{at[i].e + 5*r.NormFloat64(), at[i].n + 5*r.NormFloat64()}.position()
		turn[i] = 0.001 * r.NormFloat64()
	}
	s := shellOf(c, k)
	s.wind = [2]float64{3 * r.NormFloat64(), 3 * r.NormFloat64()}
	next := 0.0
	s.fly(func() {
		if s.t < next {
			return
		}
		next += 0.2
		for i := range at {
			x, y, z := gun.e+s.p[0]-at[i].e, gun.n+s.p[1]-at[i].n, s.p[2]
			far := math.Hypot(x, y)
			if z/far < 0.009 || len(tracks[i]) == 40 {
				continue
			}
			sigma := math.Hypot(10, 0.0015*far)
			x, y = x+turn[i]*y+sigma*r.NormFloat64(), y-turn[i]*x+sigma*r.NormFloat64()
			tracks[i] = append(tracks[i], treaty.TrackPoint{
				Time: sceneStart.Add(time.Duration(s.t * 1e9)), SigmaMm: int64(sigma * 1000),
				Position: attribution.Shifted(pose[i], x, y, z+sigma*r.NormFloat64()),
			})
		}
	})
	for i := range at {
		if len(tracks[i]) == 0 {
			continue
		}
		w.put(i, treaty.ModalityWeaponRadar, pose[i], tracks[i][0].Time, 10*time.Millisecond,
			func(d *treaty.Detection) {
				d.Class, d.Trajectory = treaty.ClassProjectile, &treaty.Trajectory{Points: tracks[i]}
			})
	}
	return w, gun
}

// firingTable compares the ballistic model with the 155 mm gun's firing table, after fitting one parameter: the form
// factor that scales the shell's drag. It then measures how well the judge locates the gun from simulated radar tracks.
func firingTable(ctx context.Context, r *run) ([]Row, error) {
	w, table := standardWorld(ballistic.G7()), firing.M107()
	form, err := table.BestForm(w)
	if err != nil {
		return nil, err
	}
	tabled, err := table.Errors(w, form)
	if err != nil {
		return nil, err
	}
	j, err := judgeFor(radars)
	if err != nil {
		return nil, err
	}
	each := r.scaled(8)
	in, found, lost := 0, 0, 0
	var off, nees []float64
	for i, c := range table.Rows {
		k := fitDrag(c)
		for seed := range each {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			r.progress(i*each+seed, len(table.Rows)*each)
			w, gun := trackShell(rand.New(rand.NewPCG(uint64(i), r.seed(seed))), c, k)
			e := bestScored(j.Associate(w.ev))
			if e == nil {
				lost++
				continue
			}
			found++
			q := placeOf(e.Position)
			d := mahalanobis(e, q.e-gun.e, q.n-gun.n)
			off, nees = append(off, math.Hypot(q.e-gun.e, q.n-gun.n)), append(nees, d)
			// Count the gun as inside the error ellipse if it is within about two standard deviations. The threshold is
			// that of a 95 % ellipse, scaled by the ratio of 2² to 1.96².
			if d < 4*chi2at95/3.841 {
				in++
			}
		}
	}
	held := with(share(in, found), "guns within 2 sigma of the origin of four radars' tracks")
	held.Note = fmt.Sprintf("%d more shots were not found; median error %.0f m, NEES %.2f", lost, median(off),
		mean(nees).Value)
	return []Row{
		Row{
			What: "FT 155-AM-2, one form factor: RMS error of range", Value: 100 * firing.RMS(tabled.Range),
			N: len(table.Rows), Unit: " %",
			Note: fmt.Sprintf("form factor %.3f, fitted to these 15 lines; drag G7", form),
		}.atMost(0.7),
		Row{
			What: "RMS error of the time of flight", Value: 100 * firing.RMS(tabled.Time), N: len(table.Rows),
			Unit: " %",
		}.reported(),
		held.atLeast(90),
	}, nil
}
