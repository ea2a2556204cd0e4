package accuracy

import (
	"context"
	"fmt"
	"time"

	"truceline/testnet/scenario"
)

const coincidencesGroup = "coincidences"

// coincidences lists kinds of harmless activity on both sides of the line, in one place and in the same minutes. The
// scenes force the coincidence, so they give no monthly rate.
var coincidences = []struct {
	name string
	draw func(s *airScene, side string, km float64)
}{
	{"repeated fire on a range, and a mine across the line", func(s *airScene, side string, km float64) {
		s.rangeMission(side, km)
		s.clearMines(s.otherSide(side), km, 1)
	}},
	{"repeated fire on a range of each party", func(s *airScene, side string, km float64) {
		s.rangeMission(side, km)
		s.rangeMission(s.otherSide(side), km)
	}},
	{"mine clearing on both sides", func(s *airScene, side string, km float64) {
		s.clearMines(side, km, 2+s.IntN(4))
		s.clearMines(s.otherSide(side), km, 2+s.IntN(4))
	}},
	{"decoys, and a range or mines across the line", func(s *airScene, side string, km float64) {
		s.addDecoy(side, km, 2+s.IntN(5))
		if s.IntN(2) == 0 {
			s.rangeMission(s.otherSide(side), km)
		} else {
			s.clearMines(s.otherSide(side), km, 1+s.IntN(3))
		}
	}},
}

// coincidenceScenes is the number of scenes of each coincidence, at the default sample size.
const coincidenceScenes = 20

// coincidenceRows counts the scenes of each coincidence in which a party is accused.
func coincidenceRows(ctx context.Context, r *run) (rows []Row, err error) {
	accusing := func(c *nightCount) part { return part{k: one(len(c.wrong) > 0), n: 1} }
	var all nightCounts
	for i, c := range coincidences {
		r.progress(i, len(coincidences))
		n := r.scaled(coincidenceScenes)
		scenes, err := playNights(ctx, r.silent(), n, func(seed uint64) (*scenario.Scenario, error) {
			return peaceScene(seed+uint64(100+i)<<20, func(s *airScene) {
				s.onlyMicrophones()
				c.draw(s, s.anySide(), s.between(10, s.km-10))
				s.endAfterEvents()
			})
		})
		if err != nil {
			return nil, err
		}
		rows, all = append(rows, scenes.share(c.name+": scenes that accuse a party", accusing).reported()), append(all, scenes...)
	}
	return append(rows, all.share("all these scenes that accuse a party", accusing).reported()), nil
}

// rangeMission adds three to eight rounds of one weapon on a training range, within 4 km of `km`.
func (s *airScene) rangeMission(side string, km float64) {
	first, rounds, every := len(s.Events), 3+s.IntN(6), s.between(12e9, 30e9)
	s.rangeRound(side, time.Duration(s.between(10e9, 60e9)), km+s.between(-8, 0))
	e := s.Events[first]
	e.OffM, e.ImpactOffM = s.between(2000, 4000), -s.between(2000, 4000) // within earshot
	s.Events = s.Events[:first]
	for range rounds {
		e.ID = fmt.Sprint("b", len(s.Events))
		s.Events = append(s.Events, e)
		e.At += time.Duration(every * s.between(0.8, 1.2))
	}
	s.varyFlights(s.Events[first:], rounds)
}

// clearMines adds n charges in a field of 600 m, within two and a half minutes.
func (s *airScene) clearMines(side string, km float64, n int) {
	km, offM := km+s.between(-5, 5), s.between(700, 3500)
	for range n {
		s.detonate(s.anyCharge(0), side, time.Duration(s.between(20e9, 170e9)), km+s.between(-0.3, 0.3), offM+s.between(-300, 300))
	}
}

// addDecoy adds n blank shots from one place, which sound like a gun's.
func (s *airScene) addDecoy(side string, km float64, n int) {
	km, offM, at := km+s.between(-4, 4), s.between(1500, 4000), s.between(10e9, 60e9)
	for range n {
		s.blast(scenario.KindArtillery, side, time.Duration(at), km, offM)
		at += s.between(10e9, 35e9)
	}
}
