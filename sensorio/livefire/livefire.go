// Package livefire replays the recordings of a live-fire test: the pulses of real acoustic sensors, the shooter's
// surveyed position, and the weather.
//
// A test's folder holds test_NNN.allpulses.json, .survey.json, .weather.json and .nlos-tuples.json. In the last file,
// the data set's publisher says which pulses belong to which shot. That file serves only to score results. Load reads
// one such folder, or a folder of them.
//
//   - Every pulse has mode REPLAY, class SHOT and an unknown phase. Its confidence rises from 0.05 at a signal-to-noise
//     ratio of 3 dB to 0.9 at 20 dB, because most weak pulses are clutter.
//   - The time's sigma is 1 ms, for rounding and the sensor's clock.
//   - Only the differences between heights are preserved, because the height of the site's origin is arbitrary.
//   - The weather becomes one status report for each sensor. The wind speed has no unit in the files, and is taken as
//     m/s. The wind was measured at a distant airport, so its direction has a sigma of 30 degrees.
//
// When the site is placed on the map, distances are preserved to 11 mm. Every replay assigns the same sensors to the
// same nations.
package livefire

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
)

// A Point is a position in the test site's local frame, in metres: x east, y north, z up.
type Point struct {
	X float64 `json:"x"`
	Y float64 `json:"y"`
	Z float64 `json:"z"`
}

// Pulse is one impulsive sound at one sensor.
type Pulse struct {
	UUID     string    `json:"pulse_uuid"`
	Serial   string    `json:"serial_number"`
	Time     time.Time `json:"arrival_time_utc"`
	Location Point     `json:"location"`
	Error    float64   `json:"location_error"` // metres
	SNR      float64   `json:"signal_to_noise_dB"`
	Level    float64   `json:"power_dB_SPL"`

	raw json.RawMessage // the pulse's original JSON
}

// Weather is a weather station's report.
type Weather struct {
	TempC float64   `json:"temperature"`
	Speed float64   `json:"speed"`
	From  float64   `json:"direction"` // degrees
	Time  time.Time `json:"observation_time"`
	At    string    `json:"source"`

	raw json.RawMessage
}

// Survey is the ground truth of a test.
type Survey struct {
	ID       int    `json:"test_id"`
	Position string `json:"firing_position"`
	Rounds   int    `json:"num_rounds"`
	Firearm  string `json:"firearm"`
	Shooter  Point  `json:"survey_location"`
}

// A Shot lists the pulses that the data set's publisher labelled as belonging to one shot.
type Shot struct {
	Index  int      `json:"shot_index"`
	Pulses []string `json:"pulse_uuids"`
}

// A Test holds the contents of one test's folder.
type Test struct {
	Name    string
	Survey  Survey
	Weather Weather
	Shots   []Shot
	Pulses  []Pulse // by time, then serial number and id
}

// FiredAt estimates when a shot was fired: it is the median of what its labelled pulses imply for the surveyed
// position. It reports false if the test has none of these pulses.
func (t *Test) FiredAt(s Shot) (time.Time, bool) {
	speed, shooter := 331.3*math.Sqrt(1+t.Weather.TempC/273.15), t.Survey.Shooter
	var times []time.Time
	for _, p := range t.Pulses {
		if slices.Contains(s.Pulses, p.UUID) {
			x, y, z := p.Location.X-shooter.X, p.Location.Y-shooter.Y, p.Location.Z-shooter.Z
			times = append(times, p.Time.Add(-time.Duration(math.Sqrt(x*x+y*y+z*z)/speed*1e9)))
		}
	}
	if len(times) == 0 {
		return time.Time{}, false
	}
	slices.SortFunc(times, time.Time.Compare)
	return times[len(times)/2], true
}

// A Recording is one or more tests, sorted by name.
type Recording struct{ Tests []Test }

const (
	maxFile   = 16 << 20
	maxTests  = 1000
	maxPulses = 100_000
)

// Load reads a test folder, or a folder of test folders.
func Load(dir string) (*Recording, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("recording: %w", err)
	}
	rec := &Recording{}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".allpulses.json") {
			t, err := loadTest(dir, strings.TrimSuffix(e.Name(), ".allpulses.json"))
			if err != nil {
				return nil, err
			}
			rec.Tests = append(rec.Tests, *t)
		}
	}
	if len(rec.Tests) > 0 {
		return rec, nil
	}
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		sub := filepath.Join(dir, e.Name())
		if _, err := os.Stat(filepath.Join(sub, e.Name()+".allpulses.json")); err != nil {
			continue
		}
		if len(rec.Tests) == maxTests {
			return nil, fmt.Errorf("recording: %s holds more than %d tests", dir, maxTests)
		}
		t, err := loadTest(sub, e.Name())
		if err != nil {
			return nil, err
		}
		rec.Tests = append(rec.Tests, *t)
	}
	if len(rec.Tests) == 0 {
		return nil, fmt.Errorf("recording: no NAME.allpulses.json in %s or in a folder NAME below it", dir)
	}
	return rec, nil
}

func loadTest(dir, name string) (*Test, error) {
	t := &Test{Name: name}
	var raws []json.RawMessage
	if _, err := load(dir, name+".allpulses.json", &raws); err != nil {
		return nil, err
	}
	if len(raws) > maxPulses {
		return nil, fmt.Errorf("recording: %s has %d pulses, at most %d", name, len(raws), maxPulses)
	}
	for i, raw := range raws {
		p := Pulse{raw: compact(raw)}
		if err := json.Unmarshal(raw, &p); err != nil {
			return nil, fmt.Errorf("recording: %s, pulse %d: %w", name, i, err)
		}
		t.Pulses = append(t.Pulses, p)
	}
	slices.SortStableFunc(t.Pulses, func(a, b Pulse) int {
		if c := a.Time.Compare(b.Time); c != 0 {
			return c
		}
		return strings.Compare(a.Serial+a.UUID, b.Serial+b.UUID)
	})
	if _, err := load(dir, name+".survey.json", &t.Survey); err != nil {
		return nil, err
	}
	raw, err := load(dir, name+".weather.json", &t.Weather)
	if err != nil {
		return nil, err
	}
	t.Weather.raw = compact(raw)
	// This file says which pulses belong to which shot. It serves only to score results, so a recording without it can
	// still be replayed.
	if _, err := load(dir, name+".nlos-tuples.json", &t.Shots); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return t, nil
}

func load(dir, name string, v any) ([]byte, error) {
	path := filepath.Join(dir, name)
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("recording: %w", err)
	}
	if info.Size() > maxFile {
		return nil, fmt.Errorf("recording: %s has %d bytes, at most %d", path, info.Size(), maxFile)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("recording: %w", err)
	}
	if err := json.Unmarshal(b, v); err != nil {
		return nil, fmt.Errorf("recording: %s: %w", path, err)
	}
	return b, nil
}

func compact(raw []byte) json.RawMessage {
	var b bytes.Buffer
	if json.Compact(&b, raw) != nil {
		return raw
	}
	return b.Bytes()
}

// Serials returns the serial numbers of all sensors in the recording, in ascending order.
func (r *Recording) Serials() []string {
	var out []string
	for _, t := range r.Tests {
		for _, p := range t.Pulses {
			out = append(out, p.Serial)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Deal assigns the sensors to the nations 0 to n-1 round-robin, in the order of their serial numbers.
func (r *Recording) Deal(n int) map[string]int {
	to := map[string]int{}
	for i, s := range r.Serials() {
		to[s] = i % n
	}
	return to
}

// SensorID returns the id of the sensor with the given serial number.
func SensorID(serial string) treaty.SensorID { return treaty.SensorID("acoustic:" + serial) }
