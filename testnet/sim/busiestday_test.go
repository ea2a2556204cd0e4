package sim

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/sensorio/ndjson"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var (
	nodeMinutes = flag.Int("minutes", 10, "minutes of fire in BenchmarkOneNode")
	nodeDrones  = flag.Int("passages", 0, "drones a day that cross the line in BenchmarkOneNode")
	nodeFronts  = flag.Int("fronts", 0, "opening barrages at once in BenchmarkOneNode, each in its own sector")
	nodeRules   = flag.Uint("loadrules", treaty.NewestRules, "the version of the rules in BenchmarkOneNode")
	nodeSeed    = flag.Uint64("loadseed", 0, "added to the seed of BenchmarkOneNode's load")
)

// busiestSectors combines the rifle fire, microphones and noise of the scenario "busiest" with the line of the scenario
// "sectors". It starts ten seconds after the clock of a synctest bubble does.
const busiestSectors = `
name: busiest-sectors
like: sectors
start: 2000-01-01T00:00:10Z
duration: %dm
sensors: {acoustic: 10000, depth_km: [0.6, 8], arrays: 0, observers: 0, holdover: 0, status_every: 30m}
noise: {false_per_hour: 1, gusts: 0, convoys: 0, echo: 0.05, late: 0.04}
fire:
  - {kind: small-arms, per_hour: 2000, off_m: [200, 2000]}
`

// busiestKm is the length of the line of busiestSectors.
const busiestKm = 1200

// drawLoad simulates the load that the flags describe. With the rifle fire, the batteries make 60,000 shots a day.
func drawLoad() *nodeLoad {
	s := must(scenario.Parse(fmt.Appendf(nil, busiestSectors, *nodeMinutes)))
	s.Seed, s.Terms.Rules = s.Seed+*nodeSeed, uint32(*nodeRules)
	addBatteries(s, trial.Weapon{Kind: scenario.KindMortar, FromM: 1000, ToM: 5000}, 350, 4)
	addBatteries(s, trial.Weapon{Kind: scenario.KindArtillery, FromM: 3000, ToM: 7500}, 150, 6)
	for front := range *nodeFronts {
		addBarrage(s, front)
	}
	addDrones(s, *nodeDrones)
	net := treatytest.NewWith(nodeNations, func(a *treaty.Accord) { *a = *must(s.Accord(a.Members, a.Founded)) }).Net
	nations := net.Nations()
	night := must(s.PlayThinned(nations, nations[0])) // a stand-in has no intake to thin its reports
	load := &nodeLoad{
		Name:   fmt.Sprintf("%d minutes, %d drones a day, %d fronts", *nodeMinutes, *nodeDrones, *nodeFronts),
		Accord: treaty.Encode(net.Accord), Reports: make([][]encoded, nodeNations),
		Truth: night.Truth, Fire: s.Duration, Ends: night.Ends,
	}
	for i, nation := range nations {
		for _, item := range night.Feed[nation] {
			var raw []byte
			if i == 0 {
				raw = append(must(ndjson.Encode(&item.Detection)), '\n')
			} else {
				raw = treaty.Encode(&item.Detection)
			}
			load.Reports[i] = append(load.Reports[i], encoded{item.At, slices.Clone(raw)})
		}
	}
	return load
}

// addBatteries adds perHour rounds an hour, from batteries of two to mostWeapons weapons that stand 60 to 900 m apart.
// Each weapon fires two to four rounds, one every 15 to 40 s, at its battery's target beyond the line. The last battery
// stops early, so that the rate is exact.
func addBatteries(s *scenario.Scenario, w trial.Weapon, perHour float64, mostWeapons int) {
	rng := rand.New(rand.NewPCG(s.Seed, uint64(perHour)))
	for left := int(perHour * s.Duration.Hours()); left > 0; {
		weapons, rounds := 2+rng.IntN(mostWeapons-1), 2+rng.IntN(3)
		every := min(durationBetween(rng, 15*time.Second, 40*time.Second), s.Duration/time.Duration(rounds+1))
		opens := durationBetween(rng, 0, s.Duration-time.Duration(rounds)*every)
		km, apartKm := 10+(busiestKm-20)*rng.Float64(), 0.06*math.Pow(15, rng.Float64())
		side, offM := s.Terms.Parties[rng.IntN(2)].Code, w.Distance(rng)
		targetKm, targetOffM := km+rng.NormFloat64(), trial.LandingDepth(rng)
		for i := 0; i < weapons && left > 0; i, left = i+1, left-rounds {
			s.Events = append(s.Events, scenario.EventSpec{
				ID: fmt.Sprint("w", len(s.Events)), Kind: w.Kind, Side: side,
				At: opens + durationBetween(rng, 0, every), Rounds: min(rounds, left), Every: every,
				AlongKm: km + float64(i)*apartKm, OffM: offM + 400*apartKm*rng.Float64(),
				ImpactAlongKm: targetKm + 0.3*rng.Float64(), ImpactOffM: targetOffM + 200*rng.Float64(),
			})
		}
	}
}

// addBarrage adds the opening barrage of an offensive: five batteries of six guns on 22 km fire six rounds a gun, one
// every 20 s. Front 0 begins at km 660, in a sector that the measured node's nation watches. Each further front lies
// three sectors on, and after the line's end they continue from its start.
func addBarrage(s *scenario.Scenario, front int) {
	const firstKm, firstSector, frontKm, batteries, guns, apartKm = 660, 19, 22, 5, 6, 0.25
	middleKm := func(sector int) float64 {
		if sector %= len(s.Sectors); sector > 0 {
			return (s.Sectors[sector-1].ToKm + s.Sectors[sector].ToKm) / 2
		}
		return s.Sectors[0].ToKm / 2
	}
	fromKm := firstKm + middleKm(firstSector+3*front) - middleKm(firstSector)
	rng := rand.New(rand.NewPCG(s.Seed, 180+uint64(front)))
	for b := range batteries {
		km, offM := fromKm+float64(b)*frontKm/batteries, 2500+1700*rng.Float64()
		targetKm, targetOffM := km+2*rng.Float64()-0.5, 1800+1000*rng.Float64()
		opens := durationBetween(rng, 10*time.Second, 30*time.Second)
		for g := range guns {
			s.Events = append(s.Events, scenario.EventSpec{
				ID: fmt.Sprintf("f%db%dg%d", front+1, b+1, g+1), Kind: scenario.KindArtillery, Side: s.Terms.Parties[1].Code,
				At: opens + durationBetween(rng, 0, 16*time.Second), Rounds: 6, Every: 20 * time.Second,
				AlongKm: km + float64(g)*apartKm, OffM: offM + 300*rng.Float64(),
				ImpactAlongKm: targetKm + 0.4*rng.Float64(), ImpactOffM: targetOffM + 400*rng.Float64(),
			})
		}
	}
}

// addDrones adds four air radars and one drone receiver per kilometre, and perDay drones a day. Each flies for two
// minutes.
func addDrones(s *scenario.Scenario, perDay int) {
	const flight = 2 * time.Minute
	if perDay == 0 {
		return
	}
	s.Terms.NoPassage = true
	s.Sensors.AirRadars, s.Sensors.DroneReceivers, s.Noise.Clutter = 4*busiestKm, busiestKm, 2
	s.Sensors.FastRadars, s.Noise.StrayTracks = true, 100
	rng := rand.New(rand.NewPCG(s.Seed, 58))
	for i := range int(float64(perDay) * s.Duration.Hours() / 24) {
		along := busiestKm * rng.Float64()
		s.Flights = append(s.Flights, scenario.FlightSpec{
			ID: fmt.Sprint("d", i), Kind: scenario.FlyerSmallDrone, Side: s.Terms.Parties[rng.IntN(2)].Code, SpeedMS: 25,
			At: durationBetween(rng, 0, max(0, s.Duration-flight)),
			Path: []scenario.FlightPoint{
				{AlongKm: along, OffM: 1500, HeightM: 100}, {AlongKm: along, OffM: -1500, HeightM: 100},
			},
		})
	}
}

func durationBetween(rng *rand.Rand, least, most time.Duration) time.Duration {
	return least + time.Duration(rng.Float64()*float64(most-least))
}
