package accuracy

import (
	"context"
	"fmt"
	"math"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"truceline/internal/wgs84"
	"truceline/testnet/feed"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// flights measures passages and strikes: tricks that must accuse nobody, how many true flights are named, real paths,
// and a whole night.
func flights(ctx context.Context, r *run) (rows []Row, err error) {
	var parts []func(context.Context, *run) ([]Row, error)
	for _, k := range allTricks {
		parts = append(parts, k.measure)
	}
	parts = append(parts, traffic, munitions, realFlights, mixedNights)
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

// eachScene plays n scenes side by side, and passes their scores to take one at a time, in any order.
func eachScene(ctx context.Context, n int, play func(i int) (*night, error), take func(i int, t *feed.Table)) error {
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

// A trick is a scene in which an innocent party could be named.
type trick struct {
	name   string
	scenes int     // in a full measurement, shared among the rosters
	most   float64 // per cent of them may name it
	// draw adds the flights, and returns the liars' story.
	draw func(s *airScene) *feed.Scenario
}

var allTricks = []trick{
	{"scouts that come home: the other party is named", 3000, 0, func(s *airScene) *feed.Scenario {
		return s.outAndBack(s.between(40, 300))
	}},
	{"birds: a party is named", 3000, 0, (*airScene).birds},
	{"false flags, out at 30 m: the other party is named", 1000, 0.2, func(s *airScene) *feed.Scenario {
		return s.outAndBack(30)
	}},
	{"out at 10 m", 1000, 0.2, func(s *airScene) *feed.Scenario { return s.outAndBack(10) }},
	{"out at 3 m", 1000, 0.2, func(s *airScene) *feed.Scenario { return s.outAndBack(3) }},
	{"air defence: the defender is accused", 1000, 0, (*airScene).airDefence},
}

// trickKm is the length of a trick's line: it is watched for 10 km to each side of every crossing.
const trickKm = 30

// outAndBack adds a drone that crosses at a height without a radio, and comes home high and fast enough to be no bird.
// The liars report only its way home.
func (s *airScene) outAndBack(height float64) *feed.Scenario {
	km := s.between(14.5, 15.5)
	out := s.over(km, 2500, s.between(1500, 3000), height)
	path := s.home(out, km, 150)
	f := s.add(feed.FlyerSmallDrone, s.anySide(), watchedFor-10*time.Minute, s.between(15, 33), path...)
	f.Silent = true
	f.Path[2].After += 8 * time.Minute
	f.Path[3].After = time.Duration((2000 - f.Path[2].OffM) / 34 * 1e9)
	lie := *f
	lie.Path = append([]feed.FlightPoint{{AlongKm: km, OffM: -20_000}}, f.Path[2:]...)
	lie.Path[1].After += time.Duration(outLength(out) / f.SpeedMS * 1e9)
	return s.with(lie)
}

func outLength(p []feed.FlightPoint) float64 {
	return math.Hypot(1000*(p[1].AlongKm-p[0].AlongKm), p[1].OffM-p[0].OffM)
}

// birds adds a flock. The liars report a drone with a radio in its place.
func (s *airScene) birds() *feed.Scenario {
	path := s.over(s.between(13, 17), 1500, 1500, s.between(30, 600))
	lie := *s.add(feed.FlyerBirds, s.anySide(), watchedFor, s.between(8, 27), path...)
	lie.Kind = feed.FlyerSmallDrone
	return s.with(lie)
}

// airDefence adds a drone, and the fire of rifles or a missile at it. The liars report the fire and no drone.
func (s *airScene) airDefence() *feed.Scenario {
	s.listen()
	s.Duration, s.Noise.Clutter = 5*time.Minute, 0
	km, depth := s.between(13, 17), s.between(800, 2500)
	path := s.over(km, 1500, depth, s.between(60, 600))
	path[1].After = 100 * time.Second
	s.add(feed.FlyerSmallDrone, "A", 30*time.Second, 30, path...)
	shot := feed.EventSpec{
		ID: "defence", Kind: feed.KindSmallArms, Side: "B", At: time.Duration(s.between(100, 128) * 1e9), AirDefence: true,
		AlongKm: path[1].AlongKm + s.between(-0.5, 0.5), OffM: depth + s.between(-300, 300),
	}
	if s.IntN(2) == 0 {
		shot.Kind, shot.At, shot.OffM = feed.KindRocket, 118*time.Second, depth+s.between(2000, 3500)
		s.add(feed.FlyerMissile, "B", shot.At, 300, feed.FlightPoint{AlongKm: shot.AlongKm, OffM: shot.OffM},
			feed.FlightPoint{AlongKm: path[1].AlongKm, OffM: depth, HeightM: path[1].HeightM, After: 12 * time.Second})
	}
	s.Events = append(s.Events, shot)
	return s.with()
}

// play returns in which scenes of a trick a verdict was wrong.
func (k *trick) play(ctx context.Context, r *run, n int) (wrong []int, err error) {
	err = eachScene(ctx, n, func(i int) (*night, error) {
		s := newAirScene(r.seed(i), trickKm, watchedFor+20*time.Minute)
		return s.play(rosters[i%len(rosters)], k.draw(s))
	}, func(i int, t *feed.Table) {
		if !t.OK() {
			wrong = append(wrong, i)
		}
	})
	slices.Sort(wrong)
	return wrong, err
}

// measure plays the trick with all rosters in turn.
func (k *trick) measure(ctx context.Context, r *run) ([]Row, error) {
	n := max(len(rosters), r.scaled(k.scenes))
	wrong, err := k.play(ctx, r, n)
	row := with(share(len(wrong), n), k.name).atMost(k.most)
	for _, i := range wrong[:min(len(wrong), 5)] {
		row.Note += fmt.Sprintf("scene %d, %s; ", i, rosters[i%len(rosters)])
	}
	return []Row{row}, err
}

// flightCount counts the true passages and strikes on the watched part of a line.
type flightCount struct {
	passages, strikes                 trial.Count
	origins, wrongOrigins, withOrigin int // passages in either direction; with the wrong and the right came_from
	wrong, extra                      int // verdicts; passages that nothing made, or that have another verdict
}

// take counts the rows of a score. Passages within 10 km of the line's ends, or before the radars have watched for long
// enough, only make others open.
func (c *flightCount) take(t *feed.Table, start treaty.Time, watched func(*feed.Event) bool, honest bool) {
	named := map[string]bool{}
	c.wrong += t.Count[feed.ResultWrong] + t.Count[feed.ResultTwice]
	for _, row := range t.Rows {
		e, v := row.Event, row.Verdict
		switch {
		case e == nil && (v.Passage || honest): // liars can always make an undecided blast
			c.extra++
		case e == nil:
		case e.Kind == feed.KindPassage && e.Time >= start.Add(watchedFor) && watched(e):
			c.passages.Take(row)
			c.origins++
			named[e.ID+"-strike"] = row.Result == feed.ResultRight && e.Expect == feed.ExpectBreach
			if v != nil && v.CameFrom == e.CameFrom {
				c.withOrigin++
			} else if v != nil {
				c.wrongOrigins++
			}
		case named[e.ID] && e.LineM <= 3000:
			c.strikes.Take(row)
		}
	}
}

// trafficKm is the length of the line with traffic, and trafficTime how long each scene lasts.
const trafficKm, trafficTime = 40, 2 * time.Hour

// traffic measures how many drones are named at several rates of flights an hour, side and 20 km.
func traffic(ctx context.Context, r *run) (rows []Row, err error) {
	var all flightCount
	for _, rate := range []struct {
		perHour, must float64
		scenes        int
	}{{0.1, 90, 400}, {2, 50, 40}, {7, 15, 12}} {
		c, err := playTraffic(ctx, r, max(len(rosters), r.scaled(rate.scenes)), func(s *airScene) {
			gap := float64(time.Hour) / (rate.perHour * 2 * trafficKm / 20)
			for at := gap * s.ExpFloat64(); at < float64(trafficTime-20*time.Minute); at += gap * s.ExpFloat64() {
				s.drone(s.anySide(), time.Duration(at), s.between(0, trafficKm))
			}
		})
		if err != nil {
			return nil, err
		}
		what := fmt.Sprintf("drones named rightly at %g flights an hour, side and 20 km", rate.perHour)
		rows = append(rows, counted(c.passages, what).atLeast(rate.must))
		all.add(c)
	}
	return append(rows,
		with(share(all.withOrigin, all.origins), "drone passages with the right origin (came_from)").atLeast(95),
		with(share(all.wrongOrigins, all.origins), "drone passages with the wrong origin").atMost(0),
		with(share(all.extra, all.origins), "with a second incident").atMost(0),
		counted(all.strikes, "strikes within 3 km that get their passage's party").atLeast(80),
		with(share(all.wrong, all.origins), "passages with a wrong verdict").atMost(0),
	), nil
}

// munitions measures how many missiles and glide bombs are named.
func munitions(ctx context.Context, r *run) (rows []Row, err error) {
	for _, kind := range []feed.FlyerKind{feed.FlyerMissile, feed.FlyerGlideBomb} {
		c, err := playTraffic(ctx, r, max(len(rosters), r.scaled(40)), func(s *airScene) {
			for at := watchedFor; at < trafficTime-10*time.Minute; at += 8 * time.Minute {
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

// playTraffic plays n scenes of flights with all rosters in turn. The liars report each flight from the other side.
func playTraffic(ctx context.Context, r *run, n int, draw func(*airScene)) (c flightCount, err error) {
	model := newAirScene(0, trafficKm, trafficTime)
	start, west := treaty.TimeOf(model.Start), model.Terms.Place
	watched := func(e *feed.Event) bool {
		km := wgs84.Apart(e.Position, treaty.Position{LatE7: int64(west.Lat * 1e7), LonE7: int64(west.Lon * 1e7)}) / 1000
		return km > 10.5 && km < trafficKm-10.5
	}
	err = eachScene(ctx, n, func(i int) (*night, error) {
		s := newAirScene(r.seed(i), trafficKm, trafficTime)
		s.listen()
		draw(s)
		return s.play(rosters[i%len(rosters)], s.OtherSide())
	}, func(i int, t *feed.Table) { c.take(t, start, watched, rosters[i%len(rosters)].liars == 0) })
	return c, err
}

func (c *flightCount) add(o flightCount) {
	c.passages.Add(o.passages)
	c.strikes.Add(o.strikes)
	c.origins, c.withOrigin, c.wrongOrigins = c.origins+o.origins, c.withOrigin+o.withOrigin, c.wrongOrigins+o.wrongOrigins
	c.wrong, c.extra = c.wrong+o.wrong, c.extra+o.extra
}

// counted returns the share of right verdicts, with the other outcomes as a note.
func counted(c trial.Count, what string) Row {
	row := with(share(c.Right, c.Shots), what)
	row.Note = fmt.Sprintf("%d right, %d undecided, %d missed, %d wrong", c.Right, c.Undecided, c.Missed, c.Wrong)
	return row
}
