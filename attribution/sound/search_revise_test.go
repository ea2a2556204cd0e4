package sound

import (
	"math"
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// newTestSearcher returns a searcher for the first cluster of w, with all arrivals free.
func newTestSearcher(j *Finder, w *worldtest.World) *searcher {
	b := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
	s := b.sceneOf(b.Everybody(), nil)
	g := s.newGrid(&s.clusters()[0], gridCells)
	free := make([]bool, len(s.picks))
	for p := range free {
		free[p] = true
	}
	return s.newSearcher(&g, free, MinArrivals, 100, 10_000)
}

// forceEvent adds an event at the given place and time, whether it fits or not. It uses each sensor's first arrival for
// which pick is true.
func (h *searcher) forceEvent(t *testing.T, x, y, at float64, pick func(ref treaty.Ref) bool) {
	t.Helper()
	s := h.s
	f := s.initialFit(h.g.c, x, y, at)
	for _, i := range h.g.c.sensors {
		for _, p := range s.sensors[i].picks {
			if pick(s.ev[s.picks[p].ev].Ref) {
				f.picks, f.residualsS, f.sigmasS =
					append(f.picks, p), append(f.residualsS, 0), append(f.sigmasS, s.sigmaAt(&s.picks[p], 10))
				break
			}
		}
	}
	if !s.estimateCovariance(&f) {
		t.Fatal("no covariance")
	}
	e := found{fit: f, cluster: h.g.c}
	e.score, e.rank = s.score(h.g.c, &f)
	s.claimArrivals(h.g.c, &f, h.free)
	h.events = append(h.events, e)
}

// shotAt returns the index of the first event within 500 m and one second of a shot, or -1 if there is none.
func (h *searcher) shotAt(w *worldtest.World, x, y, at float64) int {
	v := h.s.frame.Local(w.Frame.Position(ground.Vec{x, y, 0}))
	for i := range h.events {
		f := &h.events[i].fit
		if math.Hypot(f.state[iEast]-v[0], f.state[iNorth]-v[1]) < 500 &&
			math.Abs(f.state[iTime]-h.s.seconds(w.Start)-at) < 1 {
			return i
		}
	}
	return -1
}

// Would catch a revision that fails to split an event made of two shots' arrivals. Two guns fire 1.5 s and 3 km apart,
// and half of each one's arrivals are forced into one event between them. In nine of ten scenes, the revision must
// yield exactly the two shots.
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
		h := newTestSearcher(j, w)
		v := h.s.frame.Local(w.Frame.Position(ground.Vec{0, 1500, 0}))
		h.forceEvent(t, v[0], v[1], h.s.seconds(w.Start)+100.7, func(r treaty.Ref) bool {
			return first[r] && r.Index%2 == 0 || second[r] && r.Index%2 == 1
		})
		if h.shotAt(w, -1500, 2000, 100) >= 0 && h.shotAt(w, 1500, 1000, 101.5) >= 0 {
			t.Fatal("the event that was put together wrongly is right")
		}
		h.revise()
		h.events = h.s.dropDuplicates(h.events)
		if len(h.events) != 2 || h.shotAt(w, -1500, 2000, 100) < 0 || h.shotAt(w, 1500, 1000, 101.5) < 0 {
			t.Logf("scene %d: %d events, or not where the two shots were", seed, len(h.events))
			wrong++
		}
	}
	if wrong > n/10 {
		t.Errorf("%d of %d mixed events stand", wrong, n)
	}
}

// Would catch a revision that fails to merge two events that each have half of one shot's arrivals.
func TestHalvesAreMerged(t *testing.T) {
	j := testFinder(6)
	for seed := range worldtest.Scenes(t, 20) {
		w := worldtest.New(uint64(seed)+400, 6, 24, 16_000, 5_000)
		w.Weather(15_000)
		heard := w.Shoot(1000, 2000, 100, worldtest.Howitzer, nil)
		h := newTestSearcher(j, w)
		v := h.s.frame.Local(w.Frame.Position(ground.Vec{1000, 2000, 0}))
		for half := range uint32(2) {
			h.forceEvent(t, v[0], v[1], h.s.seconds(w.Start)+100,
				func(r treaty.Ref) bool { return r.Index/2%2 == half })
		}
		h.revise()
		if len(h.events) != 1 || h.shotAt(w, 1000, 2000, 100) < 0 || len(h.events[0].fit.picks) < heard*3/4 {
			t.Errorf("scene %d: %d events, the first of %d arrivals of %d", seed, len(h.events),
				len(h.events[0].fit.picks), heard)
		}
	}
}

// Would catch a revision whose work a lying nation can inflate. One nation sends a thousand arrivals in quick
// succession, amid forty shots that all look doubtful.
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
	h := newTestSearcher(testFinder(6), w)
	h.s.query.weakNats = h.s.query.acceptNats // disables support from repeated shots
	for k := range 40 {
		of := map[treaty.Ref]bool{}
		for _, e := range w.Evidence[ends[k]:ends[k+1]] {
			of[e.Ref] = true
		}
		at := h.s.frame.Local(w.Frame.Position(ground.Vec{2500 * (float64(k%8) - 3.5), 0, 0}))
		h.forceEvent(t, at[0], at[1], h.s.seconds(w.Start)+110+8*float64(k/8), func(r treaty.Ref) bool { return of[r] })
		h.events[k].fit.misfit = 3
	}
	if load, most := h.revise(), int(reviseLoad+1)*len(h.s.picks); load > most || load < most/2 {
		t.Errorf("%d events: went through %d arrivals, must be at most %d and not much less", len(h.events), load, most)
	}
}
