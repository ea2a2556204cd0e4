package sound

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/worldtest"
)

// slowSpacing is spacing as it reads in words: the largest distance to the third neighbour without any e nations.
func slowSpacing(s *scene, i, e int) (most float64) {
	for without := range nationSet(1) << len(s.nations) {
		var ds []float64
		for k := range s.sensors {
			if k != i && !without.has(s.sensors[k].nation) {
				ds = append(ds, max(50, distance(s.sensors[i].ecef, s.sensors[k].ecef)))
			}
		}
		slices.Sort(ds)
		switch {
		case without.len() != e:
		case len(ds) < 3:
			return math.Inf(1)
		default:
			most = max(most, ds[2])
		}
	}
	return most
}

// slowClusters is clusters as it reads in words, without a thought for what it costs.
func slowClusters(s *scene, near []float64) (out [][]int) {
	n := len(s.sensors)
	group := make([]int, n)
	for i := range n {
		if group[i] > 0 {
			continue
		}
		c := []int{i}
		group[i] = i + 1
		for q := 0; q < len(c); q++ {
			for b := range n {
				if group[b] == 0 && distance(s.sensors[c[q]].at, s.sensors[b].at) <= 5*min(near[c[q]], near[b]) {
					group[b] = i + 1
					c = append(c, b)
				}
			}
		}
		slices.Sort(c)
		out = append(out, c)
	}
	return out
}

// TestClusters catches a neighbour passed over: sensors in towns, in rows, and two at one place, of all nations and
// with one left out.
func TestClusters(t *testing.T) {
	several, compared := 0, 0
	for seed := range uint64(600) {
		nations := 4 + int(seed%4)
		w := worldtest.New(seed, nations, 0, 0, 0)
		r := w.Rand
		for range 2 + r.IntN(6) {
			x, y, wide := r.Float64()*9000, r.Float64()*3000, math.Pow(10, 1+2.5*r.Float64())
			for range 1 + r.IntN(12) {
				w.At = append(w.At, ground.Vec{x + wide*r.Float64(), y + wide*r.Float64(), 50 * r.Float64()})
			}
			if r.IntN(4) == 0 {
				w.At = append(w.At, w.At[r.IntN(len(w.At))])
			}
		}
		w.Weather(0)
		b := testFinder(nations).Prepare(event.Sort(w.Evidence)).bundle(nil)
		for _, all := range []bool{true, false} {
			keep := b.Everybody()
			keep[0] = all
			s := b.sceneOf(keep, nil)
			e := min(event.Resilience(b.accord, len(s.nations)), (len(s.nations)-1)/2)
			near := make([]float64, len(s.sensors))
			for i := range near {
				near[i] = s.spacing(&s.sensors[i], 3)
				want := slowSpacing(s, i, e)
				if math.IsInf(want, 1) {
					continue
				}
				compared++
				if math.Abs(near[i]-want) > 1e-6 {
					t.Fatalf("seed %d: sensor %d has a spacing of %g m, want %g", seed, i, near[i], want)
				}
			}
			got, want := s.clusters(), slowClusters(s, near)
			if !slices.EqualFunc(got, want, func(c cluster, w []int) bool { return slices.Equal(c.sensors, w) }) {
				t.Fatalf("seed %d: %+v, want %v", seed, got, want)
			}
			if len(want) > 1 {
				several++
			}
		}
	}
	if several < 100 || compared < 10_000 {
		t.Errorf("%d spacings, %d scenes of more than one cluster: this compares nothing", compared, several)
	}
}

// TestGallery catches a cell that a sweep passes over though enough may hear it.
func TestGallery(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 12))
	passed, cells := 0, 0
	for range 300 {
		g := &grid{
			x0: -1e4 * r.Float64(), y0: -1e4 * r.Float64(), size: 50 + 900*r.Float64(), cols: 1 + r.IntN(60),
			rows: 1 + r.IntN(20),
		}
		a := rowListeners{more: make([]int, g.cols+1)}
		for range 1 + r.IntN(15) {
			reach := 500 + 15_000*r.Float64()
			if r.IntN(3) == 0 {
				reach = g.size * float64(r.IntN(9)) // right on the middle of a cell
			}
			x, y := g.centre(r.IntN(g.cols * g.rows))
			a.vs = append(a.vs, voter{x: x, y: y, reach2: num.Sq(reach)})
		}
		for cell := range g.cols * g.rows {
			x, y := g.centre(cell)
			if cell%g.cols == 0 {
				a.enter(g, y)
			}
			a.heads += a.more[cell%g.cols]
			n := 0
			for _, v := range a.vs {
				if num.Sq(v.x-x)+num.Sq(v.y-y) <= v.reach2 {
					n++
				}
			}
			if a.heads < n {
				t.Fatalf("cell %d of %+v: %d hear it, at most %d expected", cell, g, n, a.heads)
			}
			if cells++; a.heads < MinArrivals {
				passed++
			}
		}
	}
	if passed < cells/10 {
		t.Errorf("%d of %d cells passed over: this saves nothing", passed, cells)
	}
}

// TestReachable catches an arrival that a fit could use and is not shown.
func TestReachable(t *testing.T) {
	j := testFinder(6)
	w := worldtest.New(13, 6, 18, 16_000, 5_000)
	w.Weather(15_000)
	w.Clutter(4000, 300)
	for i, e := range w.Evidence {
		if d := e.Detection; d.Arrival != nil && i%7 == 0 {
			d.Time.SigmaNs = int64(w.Rand.IntN(1e9))
		}
	}
	b := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
	s := b.sceneOf(b.Everybody(), nil)
	c := &s.clusters()[0]
	free := make([]bool, len(s.picks))
	for i := range free {
		free[i] = i%5 > 0
	}
	seen := 0
	for range 300 {
		f := s.start(c, (w.Rand.Float64()-0.5)*16_000, w.Rand.Float64()*8000, 300*w.Rand.Float64())
		var want []int
		for _, i := range c.sensors {
			sn := &s.sensors[i]
			at := s.predict(&f.v, sn, nil)
			for _, p := range sn.picks {
				k := &s.picks[p]
				if s.distanceTo(sn, &f) <= 1.2*sn.reach && free[p] && math.Abs(k.t-at) < 10*s.sigmaAt(k, at-f.v[nT]) {
					want = append(want, p)
				}
			}
		}
		seen += len(want)
		if got := s.reachable(c, &f, free); !slices.Equal(got, want) {
			t.Fatalf("%v, want %v", got, want)
		}
	}
	if seen < 1000 {
		t.Errorf("%d arrivals: this compares nothing", seen)
	}
}

// TestHopeless catches an arrival that a square passes over though it would count there.
func TestHopeless(t *testing.T) {
	r := rand.New(rand.NewPCG(13, 13))
	passed, below := 0, 0
	for range 100_000 {
		others, v, off := math.Pow(10, 4*r.Float64()-3), math.Pow(10, 6*r.Float64()-6), math.Pow(10, 5*r.Float64()-3)
		odds := 1 / (others * math.Sqrt(2*math.Pi*v) * math.Pow(1+off*off/(tail*v), 3))
		if odds < 1 {
			below++
		}
		if hopeless(others, v, off) {
			if passed++; odds >= 1 {
				t.Fatalf("%g others a second, variance %g, %g s off: the odds are %g", others, v, off, odds)
			}
		}
	}
	if passed < below-below/100 {
		t.Errorf("%d of %d passed over", passed, below)
	}
}
