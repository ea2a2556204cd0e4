package accuracy

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
)

// fourNations is the number of nations that must have heard a rifle shot for it to be counted.
const fourNations = 4

// smallArms measures the verdicts on series of one to five rifle shots that at least four nations heard. It repeats the
// simulation three times with two of seven nations lying. The liars report every shot mirrored across the line, or
// extra rounds, or the position across the line that best fits the honest nations' arrival times.
func smallArms(ctx context.Context, r *run) ([]Row, error) {
	nights := r.scaled(60)
	var rows []Row
	for i, c := range []struct {
		what string
		lie  func(*night, *scenario.Scenario) error
	}{
		{"", func(*night, *scenario.Scenario) error { return nil }},
		{", with two liars who report the other side", func(n *night, s *scenario.Scenario) error {
			return n.mislead(s.OtherSide(), 2)
		}},
		{", with two liars who report extra rounds", func(n *night, s *scenario.Scenario) error {
			return n.mislead(moreRounds(s), 2)
		}},
		{
			", with two liars who report the best-fitting place across the line",
			func(n *night, s *scenario.Scenario) error {
				return n.overLine(s, 2)
			},
		},
	} {
		all, right, wrong := 0, 0, 0
		for k := range nights {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			r.progress(i*nights+k, 4*nights)
			s := skirmish(r.seed(k + 1))
			n, err := nightOf(s, 7)
			if err != nil {
				return nil, err
			}
			if err := c.lie(n, s); err != nil {
				return nil, err
			}
			for _, row := range n.score().Rows {
				if row.Result == scenario.ResultWrong || row.Result == scenario.ResultTwice {
					wrong++
				}
				if e := row.Event; e != nil && e.Expect == scenario.ExpectBreach && e.Nations >= fourNations {
					all++
					if row.Result == scenario.ResultRight {
						right++
					}
				}
			}
		}
		rows = append(rows,
			with(share(right, all), "right verdicts on rifle rounds that four nations heard"+c.what).reported(),
			with(share(wrong, all), "the same: the wrong party, or a round that nobody fired"+c.what).atMost(0))
	}
	return rows, nil
}

// skirmish returns a scenario of rifle fire 250 m to 2 km from the line, with random wind and the default sensors.
func skirmish(seed uint64) *scenario.Scenario {
	s, rng := scenario.Default(), rand.New(rand.NewPCG(seed, 41))
	s.Seed, s.Faults, s.Events = seed, nil, nil
	s.Met = s.Met[:1]
	s.Met[0].WindMS, s.Met[0].WindFromDeg = 5*rng.Float64(), 360*rng.Float64()
	at := time.Minute
	for i := range 12 {
		rounds := 1 + rng.IntN(5)
		every := time.Duration(5 * math.Pow(12, rng.Float64()) * float64(time.Second))
		s.Events = append(s.Events, scenario.EventSpec{
			ID: fmt.Sprintf("s%d", i), Kind: scenario.KindSmallArms, Side: s.Terms.Parties[rng.IntN(2)].Code, At: at,
			AlongKm: 28 * rng.Float64(), OffM: 250 + 1750*rng.Float64(), Rounds: rounds, Every: every,
		})
		at += time.Duration(rounds)*every + 30*time.Second
	}
	s.Duration = at + time.Minute
	return s
}

// moreRounds returns a copy of s with an extra round half-way between each round and the next.
func moreRounds(s *scenario.Scenario) *scenario.Scenario {
	o := *s
	o.Events = slices.Clone(s.Events)
	for _, e := range s.Events {
		e.ID += "+"
		e.At += max(e.Every, 12*time.Second) / 2
		o.Events = append(o.Events, e)
	}
	return &o
}

// mislead makes the first `liars` nations lie. It replaces their evidence with what their sensors would detect in the
// given false scenario.
func (n *night) mislead(as *scenario.Scenario, liars int) error {
	lie, err := nightOf(as, len(n.net.Nations()))
	if err != nil {
		return err
	}
	lies := func(e attribution.Evidence) bool { return n.net.Index(e.Nation) < liars }
	n.ev = slices.DeleteFunc(n.ev, lies)
	for _, e := range lie.ev {
		if lies(e) {
			n.ev = append(n.ev, e)
		}
	}
	return nil
}
