package accuracy

import (
	"context"
	"fmt"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// liarScenes is the number of scenes played with each kind of lying watcher, at the default sample size.
const liarScenes = 200

// crossfire returns a scene with much radar clutter, in which party A fires two howitzers and a mortar. Party B defends
// itself against a drone that no radar sees, with a missile and with an autocannon that sounds like a mortar. A hunter
// shoots too.
func crossfire(seed uint64) *airScene {
	s := newAirScene(seed, trickKm, 9*time.Minute)
	s.listen()
	s.Noise.Clutter = 20
	add := func(kind scenario.Kind, side string, fromM, toM float64) *scenario.EventSpec {
		n := len(s.Events)
		s.Events = append(s.Events, scenario.EventSpec{
			ID: fmt.Sprint("s", n), Kind: kind, Side: side, At: time.Duration(1+n) * 70 * time.Second,
			AlongKm: s.between(4, trickKm-4), OffM: s.between(fromM, toM),
		})
		return &s.Events[n]
	}
	for _, w := range []trial.Weapon{trial.Weapons[0], trial.Weapons[1], trial.Weapons[0]} {
		e := add(w.Kind, "A", w.FromM, w.ToM)
		e.ImpactAlongKm, e.ImpactOffM = e.AlongKm, trial.LandingDepth(s.Rand)
	}
	add(scenario.KindMortar, "B", 500, 3000).AirDefence = true
	add(scenario.KindRocket, "B", 1500, 5000).AirDefence = true
	add(scenario.KindSmallArms, "B", 300, 2000).Harmless = true
	return s
}

// copyPlots makes the first nation copy every detection of a flying object by the other nations.
func (s *airScene) copyPlots(n *night) error {
	n.plagiarize(n.net.Nations()[0], attribution.Airborne)
	return nil
}

// plagiarize makes a nation copy the selected detections of the other nations. The copies count as sealed in time, so
// they pass for independent evidence.
func (n *night) plagiarize(liar treaty.Nation, selected func(*treaty.Detection) bool) {
	for i, e := range slices.Clone(n.ev) {
		if e.Nation != liar && selected(e.Detection) {
			d := *e.Detection
			d.Sensor = "copy-" + d.Sensor
			ref := treaty.Ref{Seal: treaty.HashOf([]byte("copies")), Index: uint32(i)}
			n.ev = append(n.ev, attribution.Evidence{Ref: ref, Nation: liar, Detection: &d, Independent: true})
		}
	}
}

// invent makes the first nation also report a drone that dives at each of A's weapons, and an impact beyond the line
// for each of B's shots.
func (s *airScene) invent(n *night) error {
	story := &airScene{s.with(), s.Rand, s.km}
	story.Events = slices.Clone(s.Events)
	for i := range story.Events {
		e := &story.Events[i]
		if e.Side == "B" {
			e.Harmless, e.ImpactAlongKm, e.ImpactOffM = false, e.AlongKm, 1000
			continue
		}
		story.add(scenario.FlyerSmallDrone, "B", e.At-time.Minute, 30,
			scenario.FlightPoint{AlongKm: e.AlongKm, OffM: 1800 - e.OffM, HeightM: 150},
			scenario.FlightPoint{AlongKm: e.AlongKm, OffM: -e.OffM})
	}
	return n.replace(1, story.Scenario)
}

// oneLiar measures the effect of one watcher, among 4 or 7 nations, that copies the others' detections of flying
// objects, or invents drones and impacts.
func oneLiar(ctx context.Context, r *run) (rows []Row, err error) {
	for _, lie := range []struct {
		name string
		tell func(*airScene, *night) error
	}{{"one watcher copies plots", (*airScene).copyPlots}, {"one watcher invents drones and landings", (*airScene).invent}} {
		scenes := max(2, r.scaled(liarScenes))
		honest := make([]*scenario.Table, scenes)
		var howitzers trial.Count
		turned, others := 0, 0
		err := eachScene(ctx, scenes, func(i int) (*night, error) {
			s := crossfire(r.seed(i))
			n, err := nightOf(s.Scenario, 4+3*(i%2))
			if err != nil {
				return nil, err
			}
			honest[i] = n.score()
			return n, lie.tell(s, n)
		}, func(i int, t *scenario.Table) {
			for _, row := range t.Rows {
				if row.Event != nil && row.Event.Kind == scenario.KindArtillery {
					howitzers.Take(row)
				}
				if !accusedIn(honest[i], row.Event) {
					others++
					turned += one(accuses(row))
				}
			}
		})
		if err != nil {
			return nil, err
		}
		rows = append(rows, with(share(turned, others), lie.name+": findings that become a breach").atMost(0),
			counted(howitzers, lie.name+": howitzers named").atLeast(90))
	}
	return rows, nil
}

func accuses(row scenario.Row) bool {
	return row.Verdict != nil && row.Verdict.Outcome == treaty.Breach
}

// accusedIn reports whether table t has a BREACH verdict for the true event e. It returns false if e is nil.
func accusedIn(t *scenario.Table, e *scenario.Event) bool {
	return e != nil && slices.ContainsFunc(t.Rows, func(row scenario.Row) bool {
		return row.Event != nil && row.Event.ID == e.ID && accuses(row)
	})
}

func one(is bool) int {
	if is {
		return 1
	}
	return 0
}
