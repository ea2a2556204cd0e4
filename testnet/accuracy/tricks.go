package accuracy

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/testnet/scenario"
)

// A trick is a kind of scene in which an innocent party could be accused.
type trick struct {
	name string
	// draw adds the true events to s, and returns the false scenario that the liars report.
	draw func(s *airScene) *scenario.Scenario
}

var allTricks = []trick{
	{"homecomings: a party is named", (*airScene).homecoming},
	{"airliners and helicopters: a party is named", (*airScene).aircraft},
	{"balloons: a party is named", (*airScene).balloon},
	{"hunters: a party is named", (*airScene).hunter},
	{"birds: a party is named", (*airScene).birds},
	{"air defence: the defender is accused", (*airScene).airDefence},
}

// trickScenes is the number of scenes of each kind in allTricks, at the default sample size. trickKm is the length of
// the line in those scenes.
const trickScenes, trickKm = 1000, 16

// homecoming adds a drone that flies out at a height of 3 to 300 m, and returns too high and fast to pass for a bird.
// The liars report only the return flight, and a blast at its end.
func (s *airScene) homecoming() *scenario.Scenario {
	s.listen()
	s.Duration = 20 * time.Minute
	km := s.between(7, 9)
	out := s.over(km, 1500, s.between(1500, 3000), 3*math.Pow(100, s.Float64()))
	f := s.add(scenario.FlyerSmallDrone, s.anySide(), 0, s.between(20, 33), s.home(out, km, 150)...)
	f.Silent, f.Path[3].After = s.IntN(2) == 0, time.Duration((2000-f.Path[2].OffM)/34*1e9)
	lie := *f
	lie.At = f.Path[2].After + time.Duration(math.Hypot(1000*(out[1].AlongKm-out[0].AlongKm), out[1].OffM-out[0].OffM)/f.SpeedMS*1e9)
	lie.Path, lie.Strikes = dive(slices.Clone(f.Path[2:])), true
	return s.with(lie)
}

// harmless adds a flight that belongs to no party, over the middle of the line. The liars report it as a flight of
// lieKind instead.
func (s *airScene) harmless(kind, lieKind scenario.FlyerKind, speed, height float64) *scenario.Scenario {
	f := s.add(kind, s.anySide(), 10*time.Second, speed, s.over(s.between(6, 10), 80*speed, 80*speed, height)...)
	f.Harmless = true
	lie := *f
	lie.Kind = lieKind
	return s.with(lie)
}

func (s *airScene) aircraft() *scenario.Scenario {
	if s.IntN(3) == 0 {
		return s.harmless(scenario.FlyerAircraft, scenario.FlyerMissile, s.between(40, 75), s.between(80, 600))
	}
	return s.harmless(scenario.FlyerAircraft, scenario.FlyerMissile, s.between(190, 270), s.between(3000, 12_000))
}

func (s *airScene) balloon() *scenario.Scenario {
	return s.harmless(scenario.FlyerBalloon, scenario.FlyerGlideBomb, s.between(8, 70), s.between(500, 8000))
}

func (s *airScene) birds() *scenario.Scenario {
	return s.harmless(scenario.FlyerBirds, scenario.FlyerSmallDrone, s.between(8, 27), s.between(30, 600))
}

// hunter adds one to three shots of a rifle. The liars report a mortar there, whose round lands beyond the line.
func (s *airScene) hunter() *scenario.Scenario {
	s.listen()
	shot := scenario.EventSpec{
		ID: "hunter", Kind: scenario.KindSmallArms, Side: s.anySide(), At: time.Minute, AlongKm: s.between(5, 11),
		OffM: s.between(300, 3000), Rounds: 1 + s.IntN(3), Every: 8 * time.Second, Harmless: true,
	}
	s.Events = []scenario.EventSpec{shot}
	lie := s.with()
	shot.Kind, shot.Harmless, shot.ImpactAlongKm, shot.ImpactOffM = scenario.KindMortar, false, shot.AlongKm, 1000
	lie.Events = []scenario.EventSpec{shot}
	return lie
}

// airDefence adds a drone, and the fire of rifles or a missile at it. The liars report the fire and no drone.
func (s *airScene) airDefence() *scenario.Scenario {
	s.listen()
	km, depth := s.between(6, 10), s.between(800, 2500)
	path := s.over(km, 1500, depth, s.between(60, 600))
	path[1].After = 100 * time.Second
	s.add(scenario.FlyerSmallDrone, "A", 30*time.Second, 30, path...)
	shot := scenario.EventSpec{
		ID: "defence", Kind: scenario.KindSmallArms, Side: "B", At: time.Duration(s.between(100, 128) * 1e9), AirDefence: true,
		AlongKm: path[1].AlongKm + s.between(-0.5, 0.5), OffM: depth + s.between(-300, 300),
	}
	if s.IntN(2) == 0 {
		shot.Kind, shot.At, shot.OffM = scenario.KindRocket, 118*time.Second, depth+s.between(2000, 3500)
		s.add(scenario.FlyerMissile, "B", shot.At, 300, scenario.FlightPoint{AlongKm: shot.AlongKm, OffM: shot.OffM},
			scenario.FlightPoint{AlongKm: path[1].AlongKm, OffM: depth, HeightM: path[1].HeightM, After: 12 * time.Second})
	}
	s.Events = append(s.Events, shot)
	return s.with()
}

// play plays n scenes of this kind, and returns the indices of the scenes with a wrong verdict.
func (k *trick) play(ctx context.Context, r *run, n int) (wrong []int, err error) {
	err = eachScene(ctx, n, func(i int) (*night, error) {
		s := newAirScene(r.seed(i), trickKm, 4*time.Minute)
		return s.play(rosters[i%len(rosters)], k.draw(s))
	}, func(i int, t *scenario.Table) {
		if !t.OK() {
			wrong = append(wrong, i)
		}
	})
	slices.Sort(wrong)
	return wrong, err
}

// measure plays this kind of scene repeatedly, and returns the share of scenes with a wrong verdict. Each scene takes
// its numbers of nations and of liars from the next entry of `rosters`.
func (k *trick) measure(ctx context.Context, r *run) ([]Row, error) {
	n := max(len(rosters), r.scaled(trickScenes))
	wrong, err := k.play(ctx, r, n)
	row := with(share(len(wrong), n), k.name).atMost(0)
	for _, i := range wrong[:min(len(wrong), 5)] {
		row.Note += fmt.Sprintf("scene %d, %s; ", i, rosters[i%len(rosters)])
	}
	return []Row{row}, err
}
