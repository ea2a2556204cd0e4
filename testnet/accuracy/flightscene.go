package accuracy

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

// Sensors of a watched line, per kilometre.
const radarsPerKm, receiversPerKm, microphonesPerKm = 4, 1, 4

// airScene builds a scenario with flights. It holds the random generator, and the length of the line in km.
type airScene struct {
	*scenario.Scenario
	*rand.Rand
	km float64
}

// newAirScene returns a scene with a nearly straight line, air sensors and almost no microphones. Its accord forbids
// passages.
func newAirScene(seed uint64, km float64, length time.Duration) *airScene {
	s := &airScene{scenario.Default(), rand.New(rand.NewPCG(seed, 58)), km}
	s.Seed, s.Duration, s.Events, s.Faults = seed, length, nil, nil
	s.Terms.LineKm = [][2]float64{{0, 0}, {km / 3, s.between(-1, 1)}, {2 * km / 3, s.between(-1, 1)}, {km, 0}}
	s.Terms.ExerciseZones, s.Terms.NoPassage = nil, true
	s.Sensors = scenario.Sensors{
		Acoustic: 4, DepthKm: s.Sensors.DepthKm, SurveySigmaM: 3, StatusEvery: 10 * time.Minute,
		AirRadars: int(radarsPerKm * km), DroneReceivers: int(receiversPerKm * km), FastRadars: true,
	}
	s.Noise = scenario.Noise{
		Clutter: 2, StrayTracks: 100, Echo: s.Noise.Echo, Late: s.Noise.Late, Undecided: s.Noise.Undecided,
	}
	trial.DrawWeather(s.Scenario, s.Rand)
	return s
}

// listen adds microphones, which are needed to detect strikes.
func (s *airScene) listen() { s.Sensors.Acoustic, s.Noise.FalsePerHour = int(microphonesPerKm*s.km), 1 }

func (s *airScene) between(low, high float64) float64 { return low + (high-low)*s.Float64() }

func (s *airScene) anySide() string { return s.Terms.Parties[s.IntN(2)].Code }

// add adds a flight and returns it.
func (s *airScene) add(
	kind scenario.FlyerKind, side string, at time.Duration, speed float64, path ...scenario.FlightPoint,
) *scenario.FlightSpec {
	s.Flights = append(s.Flights, scenario.FlightSpec{
		ID: fmt.Sprint("w", len(s.Flights)), Kind: kind, Side: side, At: at, SpeedMS: speed, Path: path,
	})
	return &s.Flights[len(s.Flights)-1]
}

// over returns a straight path that crosses the line at km, up to 45 degrees from the perpendicular. The path starts
// `before` metres from the line, and ends `beyond` metres on the other side.
func (s *airScene) over(km, before, beyond, height float64) []scenario.FlightPoint {
	slant := s.between(-1, 1) / 1000
	return []scenario.FlightPoint{
		{AlongKm: km - slant*before, OffM: before, HeightM: height},
		{AlongKm: km + slant*beyond, OffM: -beyond, HeightM: height},
	}
}

// home extends a drone's path with a return flight. The outbound flight crossed the line at kilometre `km`, and the
// return flight crosses within 3 km of that point.
func (s *airScene) home(path []scenario.FlightPoint, km, height float64) []scenario.FlightPoint {
	turn := path[len(path)-1]
	back := km + s.between(-3, 3)
	return append(path,
		scenario.FlightPoint{AlongKm: back, OffM: turn.OffM, HeightM: height, After: time.Duration(s.between(150, 600) * 1e9)},
		scenario.FlightPoint{AlongKm: back + s.between(-1, 1), OffM: 2000, HeightM: height})
}

// dive returns path with a final descent to the ground.
func dive(path []scenario.FlightPoint) []scenario.FlightPoint {
	from, end := path[len(path)-2], path[len(path)-1]
	length := math.Hypot(1000*(end.AlongKm-from.AlongKm), end.OffM-from.OffM)
	part := 1 - min(0.9, 3*end.HeightM/length)
	last := scenario.FlightPoint{AlongKm: end.AlongKm, OffM: end.OffM}
	end.AlongKm, end.OffM = from.AlongKm+part*(end.AlongKm-from.AlongKm), from.OffM+part*(end.OffM-from.OffM)
	return append(path[:len(path)-1:len(path)-1], end, last)
}

// drone adds a drone that crosses the line at km. Of five drones, three strike within 3 km, one returns, and one is
// lost without a blast. A tenth are winged, and a tenth have no radio.
func (s *airScene) drone(side string, at time.Duration, km float64) {
	kind, speed, height := scenario.FlyerSmallDrone, s.between(14, 33), s.between(30, 250)
	if s.IntN(10) == 0 {
		kind, speed, height = scenario.FlyerWingedDrone, s.between(48, 60), s.between(200, 900)
	}
	path, fate := s.over(km, s.between(1000, 3000), s.between(600, 3000), height), s.IntN(5)
	switch {
	case fate == 0:
		path = s.home(path, km, height)
	case fate > 1:
		path = dive(path)
	}
	f := s.add(kind, side, at, speed, path...)
	f.Strikes, f.Silent = fate > 1, s.IntN(10) == 0
}

// munition adds a missile or a glide bomb that crosses the line at km. It lands at most `deepest` metres beyond the
// line.
func (s *airScene) munition(kind scenario.FlyerKind, side string, at time.Duration, km, deepest float64) {
	path, speed := s.over(km, 20_000, s.between(1000, deepest), 0), s.between(200, 280)
	path[0].HeightM = s.between(3000, 5000)
	switch {
	case kind == scenario.FlyerMissile && s.IntN(2) == 0: // ballistic
		path[0].HeightM, speed = s.between(6000, 9000), s.between(900, 2000)
	case kind == scenario.FlyerMissile:
		path[0].HeightM, path[1].HeightM = 80, 80
		path = dive(path)
	}
	s.add(kind, side, at, speed, path...).Strikes = true
}

// A roster is the number of nations in a scene, and of liars among them. The liars come first.
type roster struct{ nations, liars int }

func (r roster) String() string {
	if r.liars == 0 {
		return fmt.Sprintf("%d nations", r.nations)
	}
	return fmt.Sprintf("%d nations of which %d lie", r.nations, r.liars)
}

var rosters = []roster{{4, 0}, {4, 1}, {7, 0}, {7, 2}}

// play simulates the scene with the numbers of nations and liars in r. The liars' sensors report the false scenario
// `lie` instead of the true scene.
func (s *airScene) play(r roster, lie *scenario.Scenario) (*night, error) {
	n, err := nightOf(s.Scenario, r.nations)
	if err != nil || r.liars == 0 {
		return n, err
	}
	return n, n.replace(r.liars, lie)
}

// replace makes the first `liars` nations lie. It replaces their evidence with what their sensors would detect in the
// false scenario `story`.
func (n *night) replace(liars int, story *scenario.Scenario) error {
	told, err := story.PlayThinned(n.net.Nations())
	if err != nil {
		return err
	}
	lies := func(e attribution.Evidence) bool { return n.net.Index(e.Nation) < liars }
	n.ev = slices.DeleteFunc(n.ev, lies)
	for _, e := range trial.Evidence(n.net, told) {
		if lies(e) {
			n.ev = append(n.ev, e)
		}
	}
	return nil
}

// with returns a copy of the scene's scenario that has only the given flights.
func (s *airScene) with(flights ...scenario.FlightSpec) *scenario.Scenario {
	other := *s.Scenario
	other.Flights = flights
	return &other
}
