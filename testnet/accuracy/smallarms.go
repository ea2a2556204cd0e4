package accuracy

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/feed"
)

// fourNations must have heard a rifle for its shot to be asked for.
const fourNations = 4

// smallArms: what becomes of rifles' shots, one to five from a place, that four nations heard or more; and how many
// there are that nobody fired, where two of seven nations tell of the other side, or of more rounds from the same
// places, or of that place over the line which what the others heard fits best.
func smallArms(ctx context.Context, r *run) ([]Row, error) {
	nights := r.scaled(60)
	var rows []Row
	for i, c := range []struct {
		what string
		lie  func(*night, *feed.Scenario) error
	}{
		{"", func(*night, *feed.Scenario) error { return nil }},
		{", with two liars who report the other side", func(n *night, s *feed.Scenario) error {
			return n.mislead(s.OtherSide(), 2)
		}},
		{", with two liars who report extra rounds", func(n *night, s *feed.Scenario) error {
			return n.mislead(moreRounds(s), 2)
		}},
		{
			", with two liars who report the best-fitting place across the line",
			func(n *night, s *feed.Scenario) error {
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
				if row.Result == feed.ResultWrong || row.Result == feed.ResultTwice {
					wrong++
				}
				if e := row.Event; e != nil && e.Expect == feed.ExpectBreach && e.Nations >= fourNations {
					all++
					if row.Result == feed.ResultRight {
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

// skirmish is a night of rifles, 250 m to 2 km off the line, in other winds, with as many sensors as the demo has.
func skirmish(seed uint64) *feed.Scenario {
	s, rng := feed.Default(), rand.New(rand.NewPCG(seed, 41))
	s.Seed, s.Faults, s.Events = seed, nil, nil
	s.Met = s.Met[:1]
	s.Met[0].WindMS, s.Met[0].WindFromDeg = 5*rng.Float64(), 360*rng.Float64()
	at := time.Minute
	for i := range 12 {
		rounds := 1 + rng.IntN(5)
		every := time.Duration(5 * math.Pow(12, rng.Float64()) * float64(time.Second))
		s.Events = append(s.Events, feed.EventSpec{
			ID: fmt.Sprintf("s%d", i), Kind: feed.KindSmallArms, Side: s.Terms.Parties[rng.IntN(2)].Code, At: at,
			AlongKm: 28 * rng.Float64(), OffM: 250 + 1750*rng.Float64(), Rounds: rounds, Every: every,
		})
		at += time.Duration(rounds)*every + 30*time.Second
	}
	s.Duration = at + time.Minute
	return s
}

// moreRounds is the same night with as many rounds again, each half-way to the next.
func moreRounds(s *feed.Scenario) *feed.Scenario {
	o := *s
	o.Events = slices.Clone(s.Events)
	for _, e := range s.Events {
		e.ID += "+"
		e.At += max(e.Every, 12*time.Second) / 2
		o.Events = append(o.Events, e)
	}
	return &o
}

// mislead has the first nations report what they would have of another night.
func (n *night) mislead(as *feed.Scenario, liars int) error {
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
