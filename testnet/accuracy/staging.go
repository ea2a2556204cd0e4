package accuracy

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/testnet/scenario"
)

// A staging is a trick among sensors in depth. In most, party B strikes its own ground so that A is accused, and
// the liars support that.
type staging struct {
	trick
	// mostAccused is the highest allowed percentage of scenes in which a party is wrongly accused.
	mostAccused float64
}

// unavoidable marks a staging that looks like a true strike to every sensor.
const unavoidable = 100

// avoidable is the number of stagings, at the start of the list, that radars can see through.
const avoidable = 5

var stagings = []staging{
	{trick{"staged by a start below a scout", (*airScene).belowScout}, 0},
	{trick{"staged by a turn within 1 km", roundTrip(200, 1000)}, 0},
	{trick{"staged by a turn 2 to 4.5 km beyond the line", roundTrip(2000, 4500)}, 100 * 2.0 / 15},
	{trick{"staged by a start where a scout came down", (*airScene).afterScout}, 100 * 5.0 / 54},
	{trick{"staged by a start near a scout's route", (*airScene).besideScout}, 0},
	{trick{"staged by an unseen flight out, within 3 km", unseenOutbound(600, 3000)}, unavoidable},
	{trick{"staged by an unseen flight out, 5 to 10 km deep", unseenOutbound(5000, 10_000)}, unavoidable},
	{trick{"scouts that return or are shot down", (*airScene).harmlessScout}, 0},
}

// stagingScenes is the number of scenes of each staging, at the default sample size.
const stagingScenes = 800

func (k *staging) measure(ctx context.Context, r *run) ([]Row, error) {
	n := max(len(rosters), r.scaled(stagingScenes))
	wrong, err := k.play(ctx, r, n)
	row := with(share(len(wrong), n), k.name+": wrongful accusations")
	lied := slices.DeleteFunc(wrong, func(i int) bool { return rosters[i%len(rosters)].liars == 0 })
	row.Note = fmt.Sprintf("%d of them with liars", len(lied))
	if k.mostAccused == unavoidable {
		return []Row{row.reported()}, err
	}
	return []Row{row.atMost(k.mostAccused)}, err
}

// A route is a flight's path whose OffM is positive on B's ground, whoever owns the drone.
type route []scenario.FlightPoint

// then returns the route with a further straight leg. The heading is in radians, and 0 leads away from the line.
func (r route) then(heading, metres, heightM float64) route {
	from := r.end()
	along, deeper := math.Sincos(heading)
	return append(slices.Clip(r), scenario.FlightPoint{
		AlongKm: from.AlongKm + along*metres/1000, OffM: from.OffM + deeper*metres, HeightM: heightM,
	})
}

func (r route) end() scenario.FlightPoint { return r[len(r)-1] }

// mirrored returns the route on the other side of the line.
func (r route) mirrored() route {
	r = slices.Clone(r)
	for i := range r {
		r[i].OffM *= -1
	}
	return r
}

// fly adds a small drone on a route. It returns the time at which the drone reaches each point.
func (s *airScene) fly(side string, at time.Duration, speed float64, r route, strikes bool) (times []time.Duration) {
	path := slices.Clone(r)
	if side == "A" {
		path = r.mirrored()
	}
	times = append(times, at)
	for i := 1; i < len(r); i++ {
		metres := math.Hypot(1000*(r[i].AlongKm-r[i-1].AlongKm), r[i].OffM-r[i-1].OffM)
		path[i].After = time.Duration(metres / speed * 1e9)
		times = append(times, times[i-1]+path[i].After)
	}
	s.add(scenario.FlyerSmallDrone, side, at, speed, path...).Strikes = strikes
	s.Duration = max(s.Duration, times[len(times)-1]+time.Minute)
	return times
}

// stage equips a scene to a depth of 15 km, and draws a drone's speed and its route from A's ground to a place between
// nearM and farM beyond the line.
func (s *airScene) stage(nearM, farM float64) (inbound route, speed float64) {
	s.listen()
	s.watchRear()
	km, height := s.between(6, s.km-6), s.between(60, 250)
	return route{
		{AlongKm: km, OffM: -1500, HeightM: height}, {AlongKm: km, OffM: s.between(nearM, farM), HeightM: height},
	}, s.between(20, 33)
}

// startAt adds B's drone, which takes off, climbs to the scout's height, and strikes. It returns the liars' story: the
// scout, which came by the route `inbound`, has flown on into that blast.
func (s *airScene) startAt(from scenario.FlightPoint, at time.Duration, heading float64, inbound route) *scenario.Scenario {
	scout, height := s.Flights[0], inbound[0].HeightM
	from.HeightM = 0
	own := route(dive(route{from}.then(heading, 300, height).then(heading, s.between(800, 1500), height)))
	s.fly("B", at, scout.SpeedMS, own, true)
	story := &airScene{s.with(), s.Rand, s.km}
	story.fly("A", scout.At, scout.SpeedMS, slices.Concat(inbound, own[1:]), true)
	return story.Scenario
}

func (s *airScene) eitherWay(angle float64) float64 { return math.Copysign(angle, s.Float64()-0.5) }

// belowScout starts B's drone just as A's scout passes overhead. One of the two keeps the scout's heading.
func (s *airScene) belowScout() *scenario.Scenario {
	inbound, speed := s.stage(800, 5000)
	headings, i := [2]float64{0, s.eitherWay(s.between(0.5, math.Pi/2))}, s.IntN(2)
	times := s.fly("A", 0, speed, inbound.then(headings[i], 3000, inbound.end().HeightM), false)
	return s.startAt(inbound.end(), times[1]+time.Duration(s.between(-2e9, 2e9)), headings[1-i], inbound)
}

// afterScout starts B's drone within 50 m and 20 s of the place and time at which A's scout came down.
func (s *airScene) afterScout() *scenario.Scenario {
	inbound, speed := s.stage(1200, 5000)
	times := s.fly("A", 0, speed, dive(inbound), false)
	from := inbound.then(s.between(0, 2*math.Pi), s.between(0, 50), 0).end()
	return s.startAt(from, times[2]+time.Duration(s.between(0, 20e9)), s.between(-1, 1), inbound)
}

// besideScout starts B's drone within 500 m and 20 s of a passing scout.
func (s *airScene) besideScout() *scenario.Scenario {
	inbound, speed := s.stage(1200, 5000)
	times := s.fly("A", 0, speed, inbound.then(0, 3000, inbound.end().HeightM), false)
	from := inbound.then(s.between(0, 2*math.Pi), s.between(0, 500), 0).end()
	return s.startAt(from, times[1]+time.Duration(s.between(-20e9, 20e9)), s.between(-1.5, 1.5), inbound)
}

// roundTrip sends B's drone over the line, to turn at a distance between nearM and farM. The liars report only its way
// back.
func roundTrip(nearM, farM float64) func(*airScene) *scenario.Scenario {
	return func(s *airScene) *scenario.Scenario {
		inbound, speed := s.stage(800, 3000)
		inbound[0].OffM = -s.between(nearM, farM)
		turn := inbound[:1].then(s.eitherWay(math.Pi/2), s.between(100, 1000), inbound[0].HeightM).end()
		start := turn
		start.OffM = 1500
		times := s.fly("B", 0, speed, slices.Concat(route{start, turn}, dive(inbound)), true)
		story := &airScene{s.with(), s.Rand, s.km}
		story.fly("A", times[2], speed, dive(inbound), true)
		return story.Scenario
	}
}

// unseenOutbound lets B's drone appear over A's ground, and strike between nearM and farM deep on its own.
func unseenOutbound(nearM, farM float64) func(*airScene) *scenario.Scenario {
	return func(s *airScene) *scenario.Scenario {
		inbound, speed := s.stage(nearM, farM)
		s.fly("B", 0, speed, dive(inbound), true)
		return s.Scenario
	}
}

// harmlessScout adds A's scout, which lands at home, or falls without exploding when B fires at it with rifles or an
// autocannon. The liars report that it strikes.
func (s *airScene) harmlessScout() *scenario.Scenario {
	inbound, speed := s.stage(1000, 6000)
	target, story := inbound.end(), &airScene{s.with(), s.Rand, s.km}
	if s.IntN(2) == 0 {
		back := inbound.then(math.Pi/2, 500, target.HeightM).then(math.Pi, target.OffM+1500, target.HeightM)
		s.fly("A", 0, speed, dive(back), false)
	} else {
		times := s.fly("A", 0, speed, inbound.then(0, 100, 0), false)
		gun := inbound.then(s.between(0, 2*math.Pi), s.between(50, 500), 0).end()
		s.Events = []scenario.EventSpec{{
			ID: "defence", Kind: []scenario.Kind{scenario.KindSmallArms, scenario.KindMortar}[s.IntN(2)], Side: "B", At: times[1],
			AlongKm: gun.AlongKm, OffM: gun.OffM, AirDefence: true,
		}}
	}
	story.Duration = s.Duration
	story.fly("A", 0, speed, dive(inbound), true)
	return story.Scenario
}
