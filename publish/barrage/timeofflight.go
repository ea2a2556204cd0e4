package barrage

import (
	"time"

	"truceline/attribution/num"
	"truceline/treaty"
)

// flight is a row of a time-of-flight table. For a range in kilometres, it holds the shortest and the longest time of
// flight in seconds, over all propellant charges and elevations that reach that range.
type flight struct{ km, shortest, longest float64 }

// The tables were computed with package ballistic, in the standard atmosphere with the G7 drag curve. K is a
// projectile's drag constant (see ballistic.DragK). TestFlights recomputes the tables.
var (
	// Guns and howitzers of 100 to 155 mm: 200 to 950 m/s, up to 72 degrees, K from 1.5e-4 to 2.7e-4 m²/kg.
	guns = []flight{
		{2, 3.9, 10.8},
		{2.1, 4, 38.5},
		{3, 4.8, 44},
		{5, 6.3, 57.8},
		{8, 10.4, 75.4},
		{12, 17.5, 97.3},
		{15, 24, 110.1},
		{20, 37.7, 121.8},
		{25, 54.8, 133.5},
		{30, 75.6, 127.7},
		{34, 99.4, 115.4},
	}
	// Mortars of 82 and 120 mm: 70 to 330 m/s, 45 to 85 degrees, K from 3.5e-4 to 8.5e-4.
	mortars = []flight{{1, 14.9, 52.4}, {1.4, 17.6, 59.8}, {2, 21.7, 59.4}, {4, 30.2, 57.9}, {7, 41.4, 51.1}}
	// Rockets of 122 to 300 mm, modelled as launched at their burnout speed: 300 to 1100 m/s, 10 to 60 degrees, K from
	// 0.6e-4 to 0.9e-4.
	rockets = []flight{
		{4, 12.2, 14.1},
		{7, 16.5, 27.5},
		{7.2, 16.7, 52},
		{8, 17.7, 54},
		{10, 19.8, 60.4},
		{20, 28.8, 88.2},
		{30, 36.2, 109.7},
		{40, 52.6, 125.9},
		{60, 87.9, 151.9},
		{78, 122.5, 169.3},
		{84, 145.8, 150.9},
	}
)

const (
	// maxFlight exceeds every time of flight in the tables.
	maxFlight = 3 * time.Minute
	// tableTolerance is the tables' relative error, due to weather, terrain and interpolation.
	tableTolerance = 0.05
)

// flights returns the time-of-flight tables for a class of fire. It returns nil if the class is unknown, or if the
// impacts of such fire are not judged as separate events.
func flights(kind treaty.EventClass) [][]flight {
	switch kind {
	case treaty.ClassArtillery, treaty.ClassTank:
		return [][]flight{guns}
	case treaty.ClassMortar:
		return [][]flight{mortars}
	case treaty.ClassRocketArtillery:
		return [][]flight{rockets}
	case treaty.ClassLaunch:
		return [][]flight{guns, mortars, rockets}
	}
	return nil
}

// timeOfFlight returns the shortest and longest times of flight, in seconds, for a range between near and far metres in
// any of the tables. ok is false if no table covers such a range.
func timeOfFlight(tables [][]flight, near, far float64) (shortest, longest float64, ok bool) {
	for _, t := range tables {
		lo, hi := max(near/1000, t[0].km), min(far/1000, t[len(t)-1].km)
		if lo > hi {
			continue
		}
		for _, km := range []float64{lo, hi} {
			s, l := interpolate(t, km)
			if !ok || s < shortest {
				shortest = s
			}
			longest, ok = max(longest, l), true
		}
	}
	return num.Mul(shortest, 1-tableTolerance), num.Mul(longest, 1+tableTolerance), ok
}

// interpolate returns a table's times of flight at the range km, by linear interpolation.
func interpolate(t []flight, km float64) (shortest, longest float64) {
	i := 1
	for i < len(t)-1 && t[i].km < km {
		i++
	}
	a, b := t[i-1], t[i]
	part := (km - a.km) / (b.km - a.km)
	return a.shortest + num.Mul(part, b.shortest-a.shortest), a.longest + num.Mul(part, b.longest-a.longest)
}
