package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/weapon"
	"truceline/treaty"
)

// MostSupporting returns, for each aspect of a finding, the set of e nations that support that aspect most. To test the
// finding against e liars, the judge can leave out only these sets instead of every set of e nations. In a linear
// approximation, leaving out any other e nations would weaken the aspect less. MostSupporting returns nil unless more
// than 2e nations heard the shot, so that most of them are honest.
//
// The judge has another test, which divides the nations into groups that must each confirm the finding. That test also
// resists liars who falsify several aspects at once. But it needs more nations, because each group gets only a quarter
// of the evidence.
//
// The aspects are:
//   - the position: how far each nation's arrivals shift it in each of eight directions, and how strongly they
//     determine it (their leverage);
//   - the choice between the position and its mirror image, which rests on the sensors that stand farthest from the
//     line through the other sensors;
//   - the class: whether the source was a weapon, and whether it was a heavy weapon;
//   - the direction of fire: whether the blast was a launch or an impact.
func (o *Shot) MostSupporting(e int) (sets [][]treaty.Nation) {
	s, f := o.s, o.found
	heard := make([][]int, len(s.nations)) // by nation: indices into f.fit.picks
	var ns []int
	for i, p := range f.fit.picks {
		n := s.sensors[s.picks[p].sensor].nation
		if heard[n] == nil {
			ns = append(ns, n)
		}
		heard[n] = append(heard[n], i)
	}
	if len(ns) <= int(2*e) {
		return nil
	}
	slices.Sort(ns)
	score := make([]float64, len(s.nations))
	// addExtremes appends one set to the result: the e nations with the highest values of the given function. If `both`
	// is true, it also appends the set of the e nations with the lowest values.
	addExtremes := func(both bool, of func(n int) float64) {
		for _, n := range ns {
			score[n] = of(n)
		}
		order := slices.Clone(ns)
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(score[b], score[a]) })
		ends := [][]int{order[:e], order[len(order)-e:]}
		if !both {
			ends = ends[:1]
		}
		for _, end := range ends {
			set := make([]treaty.Nation, 0, e)
			for _, n := range end {
				set = append(set, s.nations[n])
			}
			sets = append(sets, set)
		}
	}

	// For each arrival: how far its residual shifts the fitted position in a linear approximation, and its leverage,
	// which says how strongly the position depends on the arrival's time.
	shifts, leverage := make([][2]float64, len(f.fit.picks)), make([]float64, len(f.fit.picks))
	for i, p := range f.fit.picks {
		sn := &s.sensors[s.picks[p].sensor]
		var d [stateDim]float64
		s.predict(&f.fit.state, sn, &d)
		q := 1 / num.Sq(f.fit.sigmasS[i])
		for x := range shifts[i] {
			g := num.Mul(f.fit.cov[x][0], d[iEast]) + num.Mul(f.fit.cov[x][1], d[iNorth]) +
				num.Mul(f.fit.cov[x][2], d[iTime])
			shifts[i][x] = float64(g * f.fit.residualsS[i] * q)
			leverage[i] += float64(num.Sq(g) * q)
		}
	}
	sum := func(n int, of func(i int) float64) (t float64) {
		for _, i := range heard[n] {
			t += of(i)
		}
		return t
	}
	for _, way := range [...][2]float64{{1, 0}, {1, 1}, {0, 1}, {-1, 1}} {
		addExtremes(true, func(n int) float64 {
			return sum(n, func(i int) float64 { return num.Mul(way[0], shifts[i][0]) + num.Mul(way[1], shifts[i][1]) })
		})
	}
	addExtremes(false, func(n int) float64 { return sum(n, func(i int) float64 { return leverage[i] }) })

	off := s.offAxis(f, heard, ns, e)
	addExtremes(false, func(n int) float64 { return off[n] })

	by, fireNats := s.classesByNation(f), s.outgoing(f).ByNation
	ns = ns[:0]
	for n := range by {
		if by[n] != nil {
			ns = append(ns, n)
		}
	}
	addExtremes(true, func(n int) float64 { return by[n].Fire() })
	addExtremes(true, func(n int) float64 { return by[n].Heavy() })
	addExtremes(true, func(n int) float64 { return fireNats[n] })
	return sets
}

// offAxis returns, for each nation, the sum of the squared distances of its sensors from the line along which most
// sensors stand. Only sensors that heard f count. Of the lines through two nations' sensors, it chooses the one that
// fits best when the e worst-fitting nations are ignored. A least-squares line would not do, because liars could move
// it with invented positions.
func (s *scene) offAxis(f *found, heard [][]int, ns []int, e int) (off []float64) {
	at := func(i int) *ground.Vec { return &s.sensors[s.picks[f.fit.picks[i]].sensor].at }
	least := math.Inf(1)
	order := make([]float64, len(ns))
	for i, a := range ns {
		for _, b := range ns[:i] {
			p, v := at(heard[a][0]), at(heard[b][0]).Sub(*at(heard[a][0]))
			long := math.Sqrt(num.Sq(v[0]) + num.Sq(v[1]))
			if long < 1 {
				continue
			}
			by := make([]float64, len(heard))
			for k, n := range ns {
				for _, i := range heard[n] {
					by[n] += num.Sq((num.Mul(at(i)[0]-p[0], v[1]) - num.Mul(at(i)[1]-p[1], v[0])) / long)
				}
				order[k] = by[n]
			}
			slices.Sort(order)
			if worst := order[len(ns)-1-e]; worst < least {
				least, off = worst, by
			}
		}
	}
	if off == nil { // all sensors stand at one point
		off = make([]float64, len(heard))
	}
	return off
}

// classesByNation returns each nation's own classification of f, or nil for a nation that did not detect it.
func (s *scene) classesByNation(f *found) []*weapon.Classes {
	by, own := make([]*weapon.Classes, len(s.nations)), make([]found, len(s.nations))
	for _, p := range f.fit.picks {
		n := s.sensors[s.picks[p].sensor].nation
		own[n].fit.picks = append(own[n].fit.picks, p)
	}
	for _, w := range s.agreeingSights(&f.modes[0], f.impact) {
		own[w.Nation].fit.sights = append(own[w.Nation].fit.sights, w)
	}
	alone := *s
	for n := range own {
		if o := &own[n]; len(o.fit.picks)+len(o.fit.sights) > 0 {
			alone.sights, o.modes, o.impact = o.fit.sights, f.modes, f.impact
			c := alone.classify(o)
			by[n] = &c
		}
	}
	return by
}
