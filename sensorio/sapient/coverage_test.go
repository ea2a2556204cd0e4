package sapient

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/treaty"
)

// area encodes a LocationList from pairs of longitude and latitude.
func area(at ...[2]float64) []byte {
	var corners [][]byte
	for _, p := range at {
		corners = append(corners, msg(1, dbl(1, p[0]), dbl(2, p[1]), num(7, 1), num(8, 1)))
	}
	return msg(2, corners...)
}

func cone(system uint64, azimuth, far, extent float64) []byte {
	return msg(1, dbl(2, azimuth), dbl(3, far), dbl(4, extent), num(11, system), num(12, 1))
}

// Would catch overstated coverage, under which a shot that the node missed would count as not fired.
func TestCoverage(t *testing.T) {
	const degree = 1852 * 60 // metres per degree of latitude; the node is at 48 N 37.75 E
	square := area([2]float64{37.55, 47.9}, [2]float64{37.95, 47.9}, [2]float64{37.95, 48.1}, [2]float64{37.55, 48.1})
	beside := area([2]float64{37.85, 47.9}, [2]float64{37.95, 47.9}, [2]float64{37.95, 48.1}, [2]float64{37.85, 48.1})
	for name, c := range map[string]struct {
		parts   [][]byte
		low     int64
		high    int64
		system  string
		err     string
		sectors string // the expected sectors, in degrees and metres
	}{
		"nothing said": {},
		"all round":    {parts: [][]byte{msg(12, cone(3, 10, 15, 360))}, low: 15_000, high: 15_000},
		"a sector":     {parts: [][]byte{msg(12, cone(1, 90, 15_000, 120))}, sectors: "30+120 15000"},
		"across north": {
			parts:   [][]byte{msg(12, cone(1, 10, 15_000, 60)), msg(12, cone(1, 180, 900, 2))},
			sectors: "179+2 900, 340+60 15000",
		},
		"three sectors": {parts: [][]byte{
			msg(12, cone(1, 0, 9000, 120)), msg(12, cone(1, 120, 8000, 120)),
			msg(12, cone(1, 240, 9000, 120)),
		}, low: 8000, high: 8000},
		"radians, or not":   {parts: [][]byte{msg(12, cone(2, 0, 15_000, 6.2832))}, sectors: "357+6 15000"},
		"an area":           {parts: [][]byte{msg(12, square)}, low: 0.1*degree - 20, high: 0.1 * degree},
		"an area beside it": {parts: [][]byte{msg(12, beside)}, system: "ERROR"},
		"a hill": {
			parts: [][]byte{msg(12, cone(1, 0, 15_000, 360)), msg(10, beside)}, low: 7400,
			high: 7460,
		},
		"in a hole": {
			parts:  [][]byte{msg(12, cone(1, 0, 15_000, 360)), msg(10, square)},
			system: "ERROR",
		},
		"a wall": {
			parts:   [][]byte{msg(12, cone(1, 0, 15_000, 360)), msg(10, cone(1, 90, 500, 10))},
			sectors: "96+348 15000",
		},
		"not detecting": {parts: [][]byte{msg(11, num(4, 4)), msg(11, num(4, 11))}, system: "ERROR"},
		"weather":       {parts: [][]byte{msg(11, num(4, 4))}},
		"two corners": {
			parts: [][]byte{msg(12, area([2]float64{37, 48}, [2]float64{38, 48}))},
			err:   "2 corners",
		},
		"neither cone nor area": {parts: [][]byte{msg(12)}, err: "exactly one of"},
		"x and y mixed up": {parts: [][]byte{msg(12,
			area([2]float64{48, 37}, [2]float64{48, 38}, [2]float64{47, 38}))}, system: "OK", err: "over 1,000 km"},
		"from an unknown heading": {
			parts: [][]byte{msg(12, msg(1, dbl(2, 0), num(11, 1), num(12, 4)))}, system: "OK",
			err: "datum 4",
		},
		"regions without an end": {parts: [][]byte{[]byte(strings.Repeat(string(msg(12, cone(1, 0, 1, 360))),
			maxRegions+1))}, err: fmt.Sprint("at most ", maxRegions)},
	} {
		status := append([][]byte{str(1, ulid), num(2, 1), num(3, 1), str(5, "Default")}, c.parts...)
		ds, err := decoder(nil).Decode(sensorio.Raw{Bytes: wrap(msg(6, status...))})
		if (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%s: %v, want %q", name, err, c.err)
		}
		if c.err != "" && c.system == "" {
			continue
		}
		if c.system == "" {
			c.system = "OK"
		}
		if len(ds) != 1 || ds[0].Status.System != c.system || ds[0].Status.RangeM < c.low ||
			ds[0].Status.RangeM > c.high {
			t.Errorf("%s: %+v, want %s and %d to %d m", name, ds, c.system, c.low, c.high)
			continue
		}
		var got []string
		for _, s := range ds[0].Status.Sectors {
			const degree = math.Pi / 180 * 1e6
			got = append(got, fmt.Sprintf("%.0f+%.0f %d", float64(s.BeginUrad)/degree, float64(s.WidthUrad)/degree,
				s.RangeM))
		}
		if strings.Join(got, ", ") != c.sectors {
			t.Errorf("%s: sectors %v, want %s", name, got, c.sectors)
		}
	}
}

// Would catch sectors that cover more than the input ranges, or that are too many for a status.
func FuzzSectors(f *testing.F) {
	f.Add([]byte{0, 0, 9, 9, 9, 1, 1, 0, 200}, uint8(1))
	f.Add([]byte{5, 0}, uint8(1))
	f.Add([]byte{5, 5, 0}, uint8(200))
	f.Fuzz(func(t *testing.T, b []byte, unit uint8) {
		var far [fullCircleDeg]float64
		for i := range far {
			if i > 0 && len(b) > 0 { // leave one direction uncovered, as sectors requires
				far[i] = float64(b[i%len(b)]) * float64(unit) * 10
			}
		}
		d := status()
		d.Status.Sectors = sectors(&far)
		if err := d.Check(); err != nil {
			t.Fatal(err)
		}
		for _, s := range d.Status.Sectors {
			for deg := range 2 * fullCircleDeg {
				at := int64(float64(deg) * math.Pi / 180 * 1e6)
				if at > s.BeginUrad && at < s.BeginUrad+s.WidthUrad && far[deg%fullCircleDeg] < float64(s.RangeM) {
					t.Fatalf("%+v: %v m at %d degrees", s, far[deg%fullCircleDeg], deg%fullCircleDeg)
				}
			}
		}
	})
}

// status returns a valid status detection.
func status() treaty.Detection {
	return treaty.Detection{
		Sensor: "s", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeTest, TimeSource: treaty.TimeGNSS,
		Class: treaty.ClassOther,
		Trust: treaty.TrustChannel, Time: treaty.TimeQuantity{Value: 1, SigmaNs: 1}, Pose: treaty.Pose{SigmaMm: 1},
		Status: &treaty.SensorStatus{System: "OK"},
	}
}
