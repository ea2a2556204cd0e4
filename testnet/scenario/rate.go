package scenario

import (
	"fmt"
	"time"
)

// Rate returns a scenario for tests and benchmarks of association, the grouping of detections into events. Both sides
// fire all kinds of weapons, perHour times an hour in total, along a line of km kilometres with the given number of
// microphones. The scenario has ordinary sensor noise, but no faults.
func Rate(seed uint64, perHour float64, length time.Duration, stations int, km float64) (*Scenario, error) {
	s := Default()
	s.Name, s.Seed, s.Duration = fmt.Sprintf("rate-%g", perHour), seed, length
	s.Sensors.Acoustic, s.Sensors.LeastPerNation, s.Sensors.Arrays, s.Sensors.Observers, s.Sensors.Holdover = stations,
		0, 0, 0, 0
	s.Faults, s.Events, s.Terms.ExerciseZones = nil, nil, nil
	s.Noise = Noise{FalsePerHour: 6, Echo: 0.03, Late: 0.05}
	s.Met = s.Met[:1]
	s.Terms.LineKm = nil
	for x := -km / 2; x < km/2; x += 5 {
		s.Terms.LineKm = append(s.Terms.LineKm, [2]float64{x, float64(len(s.Terms.LineKm)%3) * 0.6})
	}
	s.Terms.LineKm = append(s.Terms.LineKm, [2]float64{km / 2, 0})
	rng := s.stream("rate")
	weapons := []Kind{KindArtillery, KindArtillery, KindMortar, KindMortar, KindRocket, KindSmallArms}
	along := lineLength(s.Terms.LineKm)
	if perHour > 0 {
		gap := float64(time.Hour) / perHour
		for at := rng.ExpFloat64() * gap; at < float64(length-time.Minute); at += rng.ExpFloat64() * gap {
			s.Events = append(s.Events, EventSpec{
				ID: fmt.Sprintf("r%d", len(s.Events)+1), Kind: weapons[rng.IntN(len(weapons))],
				Side: s.Terms.Parties[rng.IntN(2)].Code, At: time.Duration(at),
				AlongKm: along * rng.Float64(), OffM: 400 + 5000*rng.Float64(),
			})
		}
	}
	return s, s.Check()
}
