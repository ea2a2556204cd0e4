package sound

import (
	"math"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// hunting is a search of a world's arrivals that has not begun.
func hunting(j *Finder, w *worldtest.World) *searcher {
	b := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
	s := b.sceneOf(b.Everybody(), nil)
	g := s.newGrid(&s.clusters()[0], gridCells)
	free := make([]bool, len(s.picks))
	for p := range free {
		free[p] = true
	}
	return &searcher{
		s: s, g: &g, free: free, need: MinArrivals, limit: 100, budget: 10_000, seen: map[uint64]bool{},
	}
}

// mistake makes an event at a place of each sensor's first arrival for which pick is true, whether they fit or not.
func (h *searcher) mistake(t *testing.T, x, y, at float64, pick func(ref treaty.Ref) bool) {
	t.Helper()
	s := h.s
	f := s.start(h.g.c, x, y, at)
	for _, i := range h.g.c.sensors {
		for _, p := range s.sensors[i].picks {
			if pick(s.ev[s.picks[p].ev].Ref) {
				f.picks, f.res, f.sig = append(f.picks, p), append(f.res, 0), append(f.sig, s.sigmaAt(&s.picks[p], 10))
				break
			}
		}
	}
	if !s.finish(&f) {
		t.Fatal("no covariance")
	}
	e := found{fit: f, cluster: h.g.c}
	e.score, e.rank = s.score(h.g.c, &f)
	s.claimArrivals(h.g.c, &f, h.free)
	h.out = append(h.out, e)
}

// shotAt says which of the events found is within 500 m and a second of a shot; -1: none.
func (h *searcher) shotAt(w *worldtest.World, x, y, at float64) int {
	v := h.s.frame.Local(w.Frame.Position(ground.Vec{x, y, 0}))
	for i := range h.out {
		f := &h.out[i].fit
		if math.Hypot(f.v[nX]-v[0], f.v[nY]-v[1]) < 500 && math.Abs(f.v[nT]-h.s.seconds(w.Start)-at) < 1 {
			return i
		}
	}
	return -1
}

// TestMixedShots catches an event of two shots' arrivals that stands as it is: one gun fires a second and a half after
// another, 3 km away, and half of what heard each was taken for one shot between them. Both must come out, and nothing
// else, in nine scenes of ten.
func TestMixedShots(t *testing.T) {
	j := testFinder(6)
	n, wrong := worldtest.Scenes(t, 20), 0
	for seed := range n {
		w := worldtest.New(uint64(seed)+300, 6, 24, 16_000, 5_000)
		w.Weather(15_000)
		w.Shoot(-1500, 2000, 100, worldtest.Howitzer, nil)
		first := map[treaty.Ref]bool{}
		for _, e := range w.Evidence {
			first[e.Ref] = true
		}
		w.Shoot(1500, 1000, 101.5, worldtest.Howitzer, nil)
		shots := len(w.Evidence)
		w.Clutter(20, 200)
		second := map[treaty.Ref]bool{}
		for _, e := range w.Evidence[len(first):shots] {
			second[e.Ref] = true
		}
		h := hunting(j, w)
		v := h.s.frame.Local(w.Frame.Position(ground.Vec{0, 1500, 0}))
		h.mistake(t, v[0], v[1], h.s.seconds(w.Start)+100.7, func(r treaty.Ref) bool {
			return first[r] && r.Index%2 == 0 || second[r] && r.Index%2 == 1
		})
		if h.shotAt(w, -1500, 2000, 100) >= 0 && h.shotAt(w, 1500, 1000, 101.5) >= 0 {
			t.Fatal("the event that was put together wrongly is right")
		}
		h.revise()
		h.out = h.s.dropDuplicates(h.out)
		if len(h.out) != 2 || h.shotAt(w, -1500, 2000, 100) < 0 || h.shotAt(w, 1500, 1000, 101.5) < 0 {
			t.Logf("scene %d: %d events, or not where the two shots were", seed, len(h.out))
			wrong++
		}
	}
	if wrong > n/10 {
		t.Errorf("%d of %d mixed events stand", wrong, n)
	}
}

// TestHalvesAreMerged catches one shot that stays two events because every second sensor was counted for another one.
func TestHalvesAreMerged(t *testing.T) {
	j := testFinder(6)
	for seed := range worldtest.Scenes(t, 20) {
		w := worldtest.New(uint64(seed)+400, 6, 24, 16_000, 5_000)
		w.Weather(15_000)
		heard := w.Shoot(1000, 2000, 100, worldtest.Howitzer, nil)
		h := hunting(j, w)
		v := h.s.frame.Local(w.Frame.Position(ground.Vec{1000, 2000, 0}))
		for half := range uint32(2) {
			h.mistake(t, v[0], v[1], h.s.seconds(w.Start)+100, func(r treaty.Ref) bool { return r.Index/2%2 == half })
		}
		h.revise()
		if len(h.out) != 1 || h.shotAt(w, 1000, 2000, 100) < 0 || len(h.out[0].fit.picks) < heard*3/4 {
			t.Errorf("scene %d: %d events, the first of %d arrivals of %d", seed, len(h.out), len(h.out[0].fit.picks),
				heard)
		}
	}
}

// TestRevisionIsBounded catches a second pass that somebody can make long: a nation repeats an arrival a thousand
// times, a little later each time, amid forty shots that all look doubtful.
func TestRevisionIsBounded(t *testing.T) {
	w := worldtest.New(7, 6, 24, 16_000, 5_000)
	w.Weather(15_000)
	ends := []int{len(w.Evidence)}
	for k := range 40 {
		w.Shoot(2500*(float64(k%8)-3.5), 0, 110+8*float64(k/8), worldtest.Howitzer, nil)
		ends = append(ends, len(w.Evidence))
	}
	for k := range 1000 {
		w.Arrival(0, 150+0.02*float64(k), treaty.ClassUndetermined, 100, 0.05)
	}
	h := hunting(testFinder(6), w)
	h.s.weak = h.s.accept // no shot stands by another
	for k := range 40 {
		of := map[treaty.Ref]bool{}
		for _, e := range w.Evidence[ends[k]:ends[k+1]] {
			of[e.Ref] = true
		}
		at := h.s.frame.Local(w.Frame.Position(ground.Vec{2500 * (float64(k%8) - 3.5), 0, 0}))
		h.mistake(t, at[0], at[1], h.s.seconds(w.Start)+110+8*float64(k/8), func(r treaty.Ref) bool { return of[r] })
		h.out[k].fit.misfit = 3
	}
	if load, most := h.revise(), int(reviseLoad+1)*len(h.s.picks); load > most || load < most/2 {
		t.Errorf("%d events: went through %d arrivals, must be at most %d and not much less", len(h.out), load, most)
	}
}
