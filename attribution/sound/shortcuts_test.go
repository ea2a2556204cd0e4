package sound

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
)

// slowSpacing is the reference implementation of spacing: the largest distance to the third neighbour, over all ways to
// leave out e nations.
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

// slowClusters is the reference implementation of clusters, which compares all pairs of sensors.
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

// Would catch a neighbour that the spatial index misses. The sensors form groups of varied density, some share a
// position, and each scene is tested with all nations and without one.
func TestClusters(t *testing.T) {
	fullset.InCI(t)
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

// Would catch a candidate that a sweep loses or changes, because it drops an arrival or a square too early. The slow twin
// lets every arrival vote in every cell.
func TestSweep(t *testing.T) {
	compared := 0
	for seed := range uint64(12) {
		w := worldtest.New(seed, 4, 8+int(seed), 14_000, 3_000)
		w.Weather(4_000 + 1000*int64(seed))
		w.Shoot(2000, 1500, 30, worldtest.Howitzer, nil)
		w.Clutter(20*int(seed), 60)
		b := testFinder(4).Prepare(event.Sort(w.Evidence)).bundle(nil)
		s := b.sceneOf(b.Everybody(), nil)
		if seed%3 == 0 {
			s.query.originTimes = &interval{-10, 25}
		}
		g, free := s.newGrid(s.largestCluster(), 3000), slices.Repeat([]bool{true}, len(s.picks))
		got, slow := g.sweep(MinArrivals+1, free), new(sweeper)
		slow.begin(&g, MinArrivals+1, free)
		for row := 0; row < g.rows; row += blockCells {
			for col := 0; col < g.cols; col += blockCells {
				slow.sweepBlock(slow.voters, col, row)
			}
		}
		if sortCandidates(slow.found); !slices.Equal(got, slow.found) {
			t.Errorf("seed %d: %d candidates, and %d others in the slow twin", seed, len(got), len(slow.found))
		}
		compared += len(got)
	}
	if compared < 1000 {
		t.Errorf("%d candidates: this compares nothing", compared)
	}
}

// Would catch a matching arrival that the binary search in nearbyArrivals misses.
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
		f := s.initialFit(c, (w.Rand.Float64()-0.5)*16_000, w.Rand.Float64()*8000, 300*w.Rand.Float64())
		var want []int
		for _, i := range c.sensors {
			sn := &s.sensors[i]
			at := s.predict(&f.state, sn, nil)
			for _, p := range sn.picks {
				k := &s.picks[p]
				if s.distanceTo(sn, &f) <= 1.2*sn.reachM && free[p] &&
					math.Abs(k.timeS-at) < 10*s.sigmaAt(k, at-f.state[iTime]) {
					want = append(want, p)
				}
			}
		}
		seen += len(want)
		if got := s.nearbyArrivals(c, &f, free); !slices.Equal(got, want) {
			t.Fatalf("%v, want %v", got, want)
		}
	}
	if seen < 1000 {
		t.Errorf("%d arrivals: this compares nothing", seen)
	}
}

// Would catch an arrival that belowEvenOdds rejects although its odds are 1 or more.
func TestHopeless(t *testing.T) {
	r := rand.New(rand.NewPCG(13, 13))
	passed, below := 0, 0
	for range 100_000 {
		others, v, off := math.Pow(10, 4*r.Float64()-3), math.Pow(10, 6*r.Float64()-6), math.Pow(10, 5*r.Float64()-3)
		odds := 1 / (others * math.Sqrt(2*math.Pi*v) * math.Pow(1+off*off/(tailDof*v), 3))
		if odds < 1 {
			below++
		}
		if belowEvenOdds(others, v, off) {
			if passed++; odds >= 1 {
				t.Fatalf("%g others a second, variance %g, %g s off: the odds are %g", others, v, off, odds)
			}
		}
	}
	if passed < below-below/100 {
		t.Errorf("%d of %d passed over", passed, below)
	}
}
