package sound

import (
	"testing"

	"truceline/attribution/event"
	"truceline/attribution/worldtest"
)

// Would catch a rank that prefers a fit to half of a shot's arrivals over the fit to all of them.
func TestRankLikesMore(t *testing.T) {
	j := testFinder(4)
	for seed := range worldtest.Scenes(t, 30) {
		w := worldtest.New(uint64(seed)+1, 3, 28, 18_000, 4_000)
		w.Sigma = 0.01
		w.Weather(15_000)
		w.Shoot((w.Rand.Float64()-0.5)*8_000, 1800, 100, worldtest.Howitzer, nil)
		b := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
		s := b.sceneOf(b.Everybody(), nil)
		all := s.searchAll(gridCells, 10)
		if len(all) == 0 {
			t.Fatalf("scene %d: nothing found", seed)
		}
		half := all[0].fit
		half.picks = nil
		for i, p := range all[0].fit.picks {
			if i%2 == 0 {
				half.picks = append(half.picks, p)
			}
		}
		set := half.picks
		half.picks = nil
		if !s.anneal(&half, set, 1, 10) || !s.estimateCovariance(&half) {
			continue
		}
		if _, rank := s.score(all[0].cluster, &half); rank >= all[0].rank {
			t.Errorf("scene %d: %d arrivals rank %.1f, %d of them %.1f", seed, len(all[0].fit.picks), all[0].rank,
				len(half.picks), rank)
		}
	}
}

// Would catch a leave-out run in which one nation raises the score alone. The soft cap must add nothing if the second
// nation has only one arrival.
func TestCapGivesWayForTwo(t *testing.T) {
	j := testFinder(4)
	for _, c := range []struct {
		ofSecond int
		gains    bool
	}{{1, false}, {12, true}} {
		w := worldtest.New(1, 2, 24, 8_000, 3_000)
		w.Weather(15_000)
		w.Shoot(0, 1500, 100, worldtest.Howitzer, func(i int) bool { return i%2 == 0 || i/2 < c.ofSecond })
		b := j.Prepare(event.Sort(w.Evidence)).bundle(nil)
		s := b.sceneOf(b.Everybody(), nil)
		s.query.acceptNats = -100
		all := s.searchAll(gridCells, 10)
		if len(all) == 0 || len(all[0].fit.picks) < manyArrivals {
			t.Fatalf("%d arrivals of the second nation: the shot is not found", c.ofSecond)
		}
		capped, _ := s.score(all[0].cluster, &all[0].fit)
		s.query.goal = leaveOutRun
		if score, _ := s.score(all[0].cluster, &all[0].fit); (score > capped) != c.gains {
			t.Errorf("%d arrivals of the second nation: %.1f nats, %.1f where some are left out", c.ofSecond, capped,
				score)
		}
	}
}
