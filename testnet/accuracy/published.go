package accuracy

import (
	"context"
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"

	"truceline/attribution"
	"truceline/attribution/ballistic"
	"truceline/attribution/ballistic/firing"
	"truceline/internal/wgs84"
	"truceline/treaty"
)

// missing returns a failing row for a measurement whose recordings are not available.
func missing(what string) []Row {
	return []Row{{What: what, Must: beMeasured, Note: "not measured: give the folder of recordings with --data"}}
}

const beMeasured = "be measured"

func (r Row) isMissing() bool { return r.Must == beMeasured }

// columns reads a small, trusted CSV file, and returns its columns by heading and the number of rows. Cells that are
// not numbers become NaN.
func columns(name string) (map[string][]float64, int, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, 0, err
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil || len(rows) < 2 {
		return nil, 0, fmt.Errorf("%s is not a table: %w", name, err)
	}
	out := map[string][]float64{}
	for _, r := range rows[1:] {
		for i, head := range rows[0] {
			v, err := strconv.ParseFloat(r[i], 64)
			if err != nil {
				v = math.NaN()
			}
			out[head] = append(out[head], v)
		}
	}
	return out, len(rows) - 1, nil
}

func maxAbs(xs []float64) float64 {
	m := 0.0
	for _, x := range xs {
		m = math.Max(m, math.Abs(x))
	}
	return m
}

// standardWorld returns the conditions that firing tables assume: the standard atmosphere at 45 degrees north.
func standardWorld(c *ballistic.Curve) *ballistic.World {
	return &ballistic.World{Latitude: math.Pi / 4, Air: &ballistic.Air{}, Curve: c, Step: 0.1}
}

// air1935 returns the atmosphere of American range tables of 1935: 15 °C at all heights, and a density of 1.2034 kg/m³
// at the ground that falls to a tenth at 22.2 km. This is the Ordnance Department's law, not checked against a source.
func air1935() (*ballistic.Air, error) {
	var ls []ballistic.Level
	for h := 0.0; h <= 16_000; h += 500 {
		ls = append(ls, ballistic.Level{
			Height: h, Temperature: 288.15,
			Pressure: 1.2034 * math.Pow(10, -4.5e-5*h) * 287.05287 * 288.15,
		})
	}
	return ballistic.NewAir(ls)
}

// rangeTable compares the ballistic model, with G1 drag, with the 1935 range table of the US 16 inch gun (2,100 lb at
// 2,600 ft/s).
func rangeTable(_ context.Context, r *run) ([]Row, error) {
	if r.Data == "" {
		return missing("the 16 inch range table of 1935"), nil
	}
	t, n, err := columns(filepath.Join(r.Data, "ballistics", "us_16in_1935_range_table.csv"))
	if err != nil {
		return nil, err
	}
	var lines [][4]float64
	for i := range n {
		lines = append(lines, [4]float64{t["range_yd"][i], t["departure_deg"][i], t["fall_deg"][i], t["tof_s"][i]})
	}
	w, table := standardWorld(ballistic.G1()), firing.Naval16(lines)
	w.Flat = true
	if w.Air, err = air1935(); err != nil {
		return nil, err
	}
	form, err := table.BestForm(w)
	if err != nil {
		return nil, err
	}
	off, err := table.Errors(w, form)
	if err != nil {
		return nil, err
	}
	note := fmt.Sprintf("one form factor, %.3f, fitted to these lines", form)
	return []Row{
		Row{
			What: "16 inch gun, 34 to 36 km: largest error of range", Value: 100 * maxAbs(off.Range), N: n, Unit: " %",
			Note: note,
		}.atMost(0.36),
		Row{
			What: "largest error of the time of flight", Value: 100 * maxAbs(off.Time), N: n, Unit: " %",
			Note: fmt.Sprintf("%.2f %% at the table's ends: its times have a bump between 38,000 and 39,400 yards",
				100*max(math.Abs(off.Time[0]), math.Abs(off.Time[n-1]))),
		}.atMost(0.66),
		Row{What: "largest error of the angle of fall", Value: maxAbs(off.Fall), N: n, Unit: " deg"}.atMost(0.2),
	}, nil
}

// atmosphere compares the model's atmosphere with the printed ISO 2533 table, from -2 km to the model's limit of 32 km.
func atmosphere(_ context.Context, r *run) ([]Row, error) {
	if r.Data == "" {
		return missing("the standard atmosphere ISO 2533"), nil
	}
	t, n, err := columns(filepath.Join(r.Data, "atmosphere_iso2533", "iso2533_geopotential_500m.csv"))
	if err != nil {
		return nil, err
	}
	off, used := 0.0, 0
	for i := range n {
		h := t["geopotential_m"][i]
		if h > 31_500 {
			break
		}
		s := (&ballistic.Air{}).At(h * 6_356_766 / (6_356_766 - h))
		for _, v := range [][2]float64{
			{s.Temperature, t["T_K"][i]},
			{s.Pressure / 100, t["p_mbar"][i]},
			{s.Density, t["rho_kg_m3"][i]},
			{s.Sound, t["sound_speed_m_s"][i]},
		} {
			off, used = math.Max(off, math.Abs(v[0]/v[1]-1)), used+1
		}
	}
	return []Row{Row{
		What:  "ISO 2533 to 31.5 km: largest error of temperature, pressure, density and speed of sound",
		Value: 100 * off, N: used, Unit: " %",
		Note: "the standard prints six digits",
	}.atMost(0.002)}, nil
}

// ewgeo is a reference Cramer-Rao bound in m², from tdoa.perf.compute_crlb of the Python package ewgeo (O'Donoughue).
// It is for six sensors, a source at (0, 10 km), a timing error of 30 ms and a speed of 340 m/s.
var ewgeo = [3]float64{282.60652206, 301.40531036, 24368.13285969}

func ewgeoBound() (ee, en, nn float64) {
	var at []place
	for i := range 6 {
		n := -3000 + 700.0
		if i%2 == 1 {
			n = -3000 - 700
		}
		at = append(at, place{-5000 + 2000*float64(i), n})
	}
	b := bound{c: 340, sigma: func(float64) float64 { return 0.030 }}
	return b.of(place{0, 10_000}, at, func(int) int { return 0 }, 1)
}

func cramerRao(context.Context, *run) ([]Row, error) {
	ee, en, nn := ewgeoBound()
	off := maxAbs([]float64{ee/ewgeo[0] - 1, en/ewgeo[1] - 1, nn/ewgeo[2] - 1})
	return []Row{Row{
		What: "Cramer-Rao bound against ewgeo's covariance: largest relative error", Value: off,
		N: 3,
	}.atMost(1e-5)}, nil
}

// geodesic is the shortest path between two points. Coordinates and initial azimuth are in degrees, length in metres.
type geodesic struct{ lat1, lon1, lat2, lon2, azimuth, length float64 }

// geodesics holds reference values from GeodSolve 2.1.2 of GeographicLib (Karney 2013).
var geodesics = []geodesic{
	{48, 37.5, 48.35, 38.9, 68.98496661974, 111155.108402},
	{48, 37.5, 48.38892738394, 37.83755022464, 30, 50000},
	{48, 37.5, 48, 37.9, math.NaN(), 29850.107947},
}

// ellipsoid compares distances and azimuths in attribution's local frames with the reference geodesics.
func ellipsoid(context.Context, *run) ([]Row, error) {
	var metres, turn []float64
	for _, g := range geodesics {
		length, azimuth := g.measured()
		metres = append(metres, length-g.length)
		if !math.IsNaN(g.azimuth) {
			turn = append(turn, (azimuth-g.azimuth)*math.Pi/180*1e6)
		}
	}
	return []Row{
		Row{
			What: "distances of 30 to 111 km against GeographicLib's: largest error", Value: maxAbs(metres),
			N: len(metres), Unit: " m", Note: "positions are stored to 1 cm",
		}.atMost(0.03),
		Row{What: "their azimuths: largest error", Value: maxAbs(turn), N: len(turn), Unit: " urad"}.atMost(1),
	}, nil
}

// measured returns g's length and azimuth as computed with attribution.Offset. That function gives a straight chord,
// which is converted to an arc with the ellipsoid's curvature in the chord's direction.
func (g geodesic) measured() (length, azimuth float64) {
	at := func(lat, lon float64) treaty.Position {
		return treaty.Position{LatE7: int64(math.Round(lat * 1e7)), LonE7: int64(math.Round(lon * 1e7))}
	}
	e, n, u := attribution.Offset(at(g.lat1, g.lon1), at(g.lat2, g.lon2))
	lat := (g.lat1 + g.lat2) / 2
	m, p := wgs84.Radii(lat)
	a := math.Atan2(e, n)
	curve := math.Cos(a)*math.Cos(a)/m + math.Sin(a)*math.Sin(a)*math.Cos(lat*math.Pi/180)/p
	chord := math.Sqrt(e*e + n*n + u*u)
	return 2 / curve * math.Asin(chord*curve/2), a * 180 / math.Pi
}
