package accuracy

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

// flights measures passages and strikes in four kinds of scenes: those that must accuse no party, staged strikes, true
// attacks, and recorded flight paths.
func flights(ctx context.Context, r *run) (rows []Row, err error) {
	var parts []func(context.Context, *run) ([]Row, error)
	for _, k := range allTricks {
		parts = append(parts, k.measure)
	}
	for _, k := range stagings {
		parts = append(parts, k.measure)
	}
	parts = append(parts, unsensedAttackers, oneLiar, traffic, munitions, realFlights)
	for i, part := range parts {
		r.progress(i, len(parts))
		more, err := part(ctx, r)
		if err != nil {
			return nil, err
		}
		rows = append(rows, more...)
	}
	return rows, nil
}

// eachScene calls `play` for n scenes in parallel. It passes each scene's score to `take`, one call at a time and in
// any order.
func eachScene(ctx context.Context, n int, play func(i int) (*night, error), take func(i int, t *scenario.Table)) error {
	var mu sync.Mutex
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for i := range n {
		workers.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			scene, err := play(i)
			if err != nil {
				return err
			}
			table := scene.score()
			mu.Lock()
			defer mu.Unlock()
			take(i, table)
			return nil
		})
	}
	return workers.Wait()
}

// flightCount counts the true passages and strikes of some scenes.
type flightCount struct {
	passages, strikes trial.Count
	// `origins` counts all true passages. withOrigin counts the passages whose verdict names the right side of origin
	// (came_from), and wrongOrigins those whose verdict names the wrong side.
	origins, wrongOrigins, withOrigin int
	wrong, extra                      int // wrong verdicts; spurious or duplicate verdicts
}

// take adds the rows of a table that compares verdicts with true events. `honest` is true if no nation lied.
func (c *flightCount) take(t *scenario.Table, honest bool) {
	c.wrong += t.Count[scenario.ResultWrong] + t.Count[scenario.ResultTwice]
	for _, row := range t.Rows {
		switch e, v := row.Event, row.Verdict; {
		// A verdict without a true event counts as spurious. Verdicts on blasts are left out if some nations lied,
		// because liars can always cause an INCONCLUSIVE verdict on a blast.
		case e == nil && (v.Passage || honest):
			c.extra++
		case e == nil:
		case e.Kind == scenario.KindPassage:
			c.passages.Take(row)
			c.origins++
			if v != nil && v.CameFrom == e.CameFrom {
				c.withOrigin++
			} else if v != nil {
				c.wrongOrigins++
			}
		case e.LineM <= 3000:
			c.strikes.Take(row)
		}
	}
}

// trafficKm is the length of the line with traffic, and trafficTime how long each scene lasts.
const trafficKm, trafficTime = 40, 90 * time.Minute

// traffic measures drone flights at a wartime rate: seven per hour from each side on every 20 km of line.
func traffic(ctx context.Context, r *run) (rows []Row, err error) {
	const gap = float64(time.Hour) / (7 * 2 * trafficKm / 20)
	all, err := playTraffic(ctx, r, max(len(rosters), r.scaled(16)), func(s *airScene) {
		for at := gap * s.ExpFloat64(); at < float64(trafficTime-20*time.Minute); at += gap * s.ExpFloat64() {
			s.drone(s.anySide(), time.Duration(at), s.between(0, trafficKm))
		}
	})
	return append(rows,
		with(share(all.withOrigin, all.origins), "drone passages with the right origin (came_from)").atLeast(95),
		with(share(all.wrongOrigins, all.origins), "drone passages with the wrong origin").atMost(0),
		with(share(all.extra, all.origins), "with a second incident").atMost(0),
		counted(all.strikes, "their strikes that are presumed rightly").atLeast(85),
		with(share(all.wrong, all.origins), "passages with a wrong verdict").atMost(0),
	), err
}

// munitions measures the share of missiles and glide bombs that are attributed to the right party.
func munitions(ctx context.Context, r *run) (rows []Row, err error) {
	for _, kind := range []scenario.FlyerKind{scenario.FlyerMissile, scenario.FlyerGlideBomb} {
		c, err := playTraffic(ctx, r, max(len(rosters), r.scaled(40)), func(s *airScene) {
			for at := time.Minute; at < trafficTime-10*time.Minute; at += 8 * time.Minute {
				s.munition(kind, s.anySide(), at, s.between(12, trafficKm-12), 6000)
			}
		})
		if err != nil {
			return nil, err
		}
		rows = append(rows, counted(c.passages, fmt.Sprintf("%ss named rightly", kind)).atLeast(95),
			counted(c.strikes, "their strikes within 3 km").reported(),
			with(share(c.extra, c.origins), "with a second incident").atMost(0),
			with(share(c.wrong, c.origins), "passages with a wrong verdict").atMost(0))
	}
	return rows, nil
}

// playTraffic plays n scenes of flights. Each scene takes its numbers of nations and of liars from the next entry of
// `rosters`. The liars report each flight as if it had come from the other side.
func playTraffic(ctx context.Context, r *run, n int, draw func(*airScene)) (c flightCount, err error) {
	err = eachScene(ctx, n, func(i int) (*night, error) {
		s := newAirScene(r.seed(i), trafficKm, trafficTime)
		s.listen()
		draw(s)
		return s.play(rosters[i%len(rosters)], s.OtherSide())
	}, func(i int, t *scenario.Table) { c.take(t, rosters[i%len(rosters)].liars == 0) })
	return c, err
}

// counted returns the share of right verdicts, with the other outcomes as a note.
func counted(c trial.Count, what string) Row {
	row := with(share(c.Right, c.Shots), what)
	row.Note = fmt.Sprintf("%d right, %d undecided, %d missed, %d wrong", c.Right, c.Undecided, c.Missed, c.Wrong)
	return row
}
