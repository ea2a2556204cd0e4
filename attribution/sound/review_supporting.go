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

// MostSupporting are, for each ground that a finding rests on, the e nations that carry it most. Where most of those
// who heard an event are honest whoever lies, which takes more than 2e of them, that is what need be left out: no e
// nations together do more for a ground than those that do the most for it, one by one. The panels of a crowd
// (judge/panels.go) hold against any mixture of grounds as well, but leave each panel with a quarter of the evidence;
// for them too few must have heard it. nil: so it is here.
//
// The grounds: where it was, by what each nation's arrivals pull the place in eight directions, by how much they pin it
// down, and by how far they stand off the others' axis, for without those its mirror image fits as well; whether it was
// fire, and with a heavy weapon; and which end of the shot it was.
func (o *Shot) MostSupporting(e int) (sets [][]treaty.Nation) {
	s, f := o.s, o.found
	heard := make([][]int, len(s.nations)) // of each nation, into f.fit.picks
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
	// most adds the e nations with the highest score, and with both the e with the lowest.
	most := func(both bool, of func(n int) float64) {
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

	// What an arrival moves the place by, to first order, and how much it weighs there.
	moves, weighs := make([][2]float64, len(f.fit.picks)), make([]float64, len(f.fit.picks))
	for i, p := range f.fit.picks {
		sn := &s.sensors[s.picks[p].sensor]
		var d [nBase]float64
		s.predict(&f.fit.v, sn, &d)
		q := 1 / num.Sq(f.fit.sig[i])
		for x := range moves[i] {
			g := num.Mul(f.fit.cov[x][0], d[nX]) + num.Mul(f.fit.cov[x][1], d[nY]) + num.Mul(f.fit.cov[x][2], d[nT])
			moves[i][x] = float64(g * f.fit.res[i] * q)
			weighs[i] += float64(num.Sq(g) * q)
		}
	}
	sum := func(n int, of func(i int) float64) (t float64) {
		for _, i := range heard[n] {
			t += of(i)
		}
		return t
	}
	for _, way := range [...][2]float64{{1, 0}, {1, 1}, {0, 1}, {-1, 1}} {
		most(true, func(n int) float64 {
			return sum(n, func(i int) float64 { return num.Mul(way[0], moves[i][0]) + num.Mul(way[1], moves[i][1]) })
		})
	}
	most(false, func(n int) float64 { return sum(n, func(i int) float64 { return weighs[i] }) })

	off := s.offRow(f, heard, ns, e)
	most(false, func(n int) float64 { return off[n] })

	by, says := s.words(f), s.outgoing(f).ByNation
	ns = ns[:0]
	for n := range by {
		if by[n] != nil {
			ns = append(ns, n)
		}
	}
	most(true, func(n int) float64 { return by[n].Fire() })
	most(true, func(n int) float64 { return by[n].Heavy() })
	most(true, func(n int) float64 { return says[n] })
	return sets
}

// offRow is how far each nation's sensors that heard an event stand off the row that most of them stand in, as a sum of
// squares. The row is the line through two of them that has all but e nations nearest to it: an axis of them all would
// be moved by liars who say that they stand beside it.
func (s *scene) offRow(f *found, heard [][]int, ns []int, e int) (off []float64) {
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
	if off == nil { // all stand in one spot
		off = make([]float64, len(heard))
	}
	return off
}

// words returns each nation's own classification of an event; nil for a nation that neither heard nor saw it.
func (s *scene) words(f *found) []*weapon.Classes {
	by, own := make([]*weapon.Classes, len(s.nations)), make([]found, len(s.nations))
	for _, p := range f.fit.picks {
		n := s.sensors[s.picks[p].sensor].nation
		own[n].fit.picks = append(own[n].fit.picks, p)
	}
	for _, w := range s.agreeing(&f.modes[0], f.impact) {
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
