package accuracy

import (
	"context"
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"truceline/testnet/scenario"
	"truceline/treaty"
)

// fix is one point of a recorded flight.
type fix struct{ second, lat, lon, height float64 }

// readFlights reads a CSV file of recorded positions. The arguments after `path` are the headings of the file's
// columns. Rows with the same value in the column headed `name` form one flight. If that column is missing, all rows
// form one flight.
func readFlights(path, name, second, lat, lon, height string) (flights [][]fix, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil || len(rows) < 2 {
		return nil, fmt.Errorf("%s is not a table of fixes: %w", path, err)
	}
	index := map[string]int{}
	for line, row := range rows[1:] {
		var v [4]float64
		for i, column := range []string{second, lat, lon, height} {
			at := slices.Index(rows[0], column)
			if at < 0 {
				return nil, fmt.Errorf("%s has no column %q", path, column)
			}
			if v[i], err = strconv.ParseFloat(row[at], 64); err != nil {
				return nil, fmt.Errorf("%s, line %d: %w", path, line+2, err)
			}
		}
		who := ""
		if at := slices.Index(rows[0], name); at >= 0 {
			who = row[at]
		}
		if _, known := index[who]; !known {
			index[who], flights = len(flights), append(flights, nil)
		}
		flights[index[who]] = append(flights[index[who]], fix{v[0], v[1], v[2], v[3]})
	}
	return flights, nil
}

// A survey is a straight contact line laid across recorded flights. It is `km` kilometres long, and is centred on lat
// and lon. It runs northwards if `north` is true, and otherwise eastwards.
type survey struct {
	lat, lon, km float64
	north        bool
}

// fly adds a recorded flight to s. It subtracts `start` from the recorded times, and `ground` from the heights. It
// skips stale points, which repeat the previous position.
func (v survey) fly(s *airScene, kind scenario.FlyerKind, fixes []fix, start, ground float64) {
	const kmPerDegree = 111.25
	var path []scenario.FlightPoint
	last := fix{second: fixes[0].second}
	for _, f := range fixes {
		if f.lat == last.lat && f.lon == last.lon || len(path) > 0 && f.second <= last.second {
			continue
		}
		along, left := (f.lon-v.lon)*kmPerDegree*math.Cos(f.lat*math.Pi/180), (f.lat-v.lat)*kmPerDegree
		if v.north {
			along, left = left, -along
		}
		path = append(path, scenario.FlightPoint{
			AlongKm: along + v.km/2, OffM: 1000 * left, HeightM: max(0, f.height-ground),
			After: time.Duration((f.second - last.second) * 1e9),
		})
		last = f
	}
	if len(path) > 1 {
		s.add(kind, s.Terms.Parties[0].Code, time.Duration((fixes[0].second-start)*1e9), 1, path...)
	}
}

// play simulates the flights that `add` puts into the scene. It returns the number of true crossings of the line that
// were found as passages, the number of all true crossings, and the number of other passages found.
func (v survey) play(seed uint64, radars int, add func(*airScene)) (found, crossings, others int, err error) {
	s := newAirScene(seed, v.km, 22*time.Minute)
	s.Terms.LineKm = [][2]float64{{-v.km / 2, 0}, {v.km / 2, 0}}
	s.Sensors.AirRadars, s.Sensors.DroneReceivers = radars, min(radars, 12)
	s.Sensors.FastRadars = false // a recorded path has no detail that a faster radar would see
	add(s)
	n, err := nightOf(s.Scenario, 7)
	if err != nil {
		return 0, 0, 0, err
	}
	for _, row := range n.score().Rows {
		switch {
		case row.Event == nil:
			others++
		// Skip a crossing in the first 20 s, because the recorded flight then begins too near the line.
		case row.Event.Time < treaty.TimeOf(s.Start.Add(20*time.Second)):
		case row.Verdict != nil && row.Verdict.CameFrom == row.Event.CameFrom:
			found++
			fallthrough
		default:
			crossings++
		}
	}
	return found, crossings, others, nil
}

// realFlights lets simulated radars observe recorded flight paths: airliners over Britain, and a small drone that
// hovers.
func realFlights(_ context.Context, r *run) (rows []Row, err error) {
	if r.Data == "" {
		return missing("real flight paths"), nil
	}
	dir := filepath.Join(r.Data, "flights_real")
	airliners, err := readFlights(filepath.Join(dir, "airliners_adsb.csv"), "icao24", "time", "lat", "lon", "geoaltitude")
	if err != nil {
		return nil, err
	}
	found, crossings, others := 0, 0, 0
	for i, v := range []survey{{52, -1.7, 480, false}, {52.25, -1.3, 520, true}} {
		f, c, o, err := v.play(r.seed(i), int(v.km/3), func(s *airScene) {
			for _, fixes := range airliners {
				v.fly(s, scenario.FlyerAircraft, fixes, airliners[0][0].second, 0)
			}
		})
		if err != nil {
			return nil, err
		}
		found, crossings, others = found+f, crossings+c, others+o
	}
	rows = append(rows, with(share(found, crossings), "real airliners that cross a line and are one passage").atLeast(100),
		Row{What: "other passages among them", Value: float64(others), N: crossings}.atMost(0))

	drone, err := readFlights(filepath.Join(dir, "drone_gps.csv"), "", "timestamp", "latitude", "longitude", "altitude (m)")
	if err != nil {
		return nil, err
	}
	row, err := hovering(r, drone[0])
	return append(rows, row), err
}

// hovering lays contact lines through the track of a drone that hovers and drifts for 16 minutes, and returns the
// largest number of passages found over one line.
func hovering(r *run, fixes []fix) (Row, error) {
	const lines = 12
	most, mostCrossings := 0, 0
	for i := range lines {
		at := fixes[i*len(fixes)/lines]
		v := survey{at.lat, at.lon, 8, i%2 == 0}
		found, crossings, others, err := v.play(r.seed(i), radarsPerKm*8, func(s *airScene) {
			v.fly(s, scenario.FlyerSmallDrone, fixes, fixes[0].second, fixes[0].height)
		})
		if err != nil {
			return Row{}, err
		}
		most, mostCrossings = max(most, found+others), max(mostCrossings, crossings)
	}
	return Row{
		What: "a real drone that hovers: most passages over one line", Value: float64(most), N: lines,
		Note: fmt.Sprintf("its GPS log crosses one of the lines %d times", mostCrossings),
	}.atMost(2), nil
}
