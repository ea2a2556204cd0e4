package inventory

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"path/filepath"
	"time"

	"truceline/internal/durable"
	"truceline/internal/yamltext"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/stationxml"
	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// MaxFile bounds the inventory file at 20,000 entries of 200 bytes. maxStationXML bounds the StationXML document, which
// also holds much unused data.
const (
	MaxFile       = 4 << 20
	maxStationXML = 64 << 20
)

// file is the YAML form of the inventory.
type file struct {
	StationXML *document `yaml:"stationxml"`
	Sensors    []entry   `yaml:"sensors"`
}

// document refers to a StationXML file, which supplies the positions of the entries that name a channel.
type document struct {
	File string `yaml:"file"`
	// GeoidM is the local height of sea level above the ellipsoid.
	GeoidM float64 `yaml:"geoid_m"`
	// PoseSigmaM is the uncertainty to assume for a position whose uncertainty the StationXML file does not state.
	PoseSigmaM float64 `yaml:"pose_sigma_m"`
}

type entry struct {
	Sensor      treaty.SensorID `yaml:"sensor"`
	Modality    treaty.Modality `yaml:"modality"`
	Lat         *float64        `yaml:"lat"`
	Lon         *float64        `yaml:"lon"`
	HeightM     float64         `yaml:"height_m"` // above the ellipsoid
	PoseSigmaM  float64         `yaml:"pose_sigma_m"`
	From        time.Time       `yaml:"from"`
	To          time.Time       `yaml:"to"`
	Mobile      bool            `yaml:"mobile"`
	HeadingDeg  *float64        `yaml:"heading_deg"`
	Elements    []Element       `yaml:"elements"`
	Clock       *Clock          `yaml:"clock"`
	Calibration *Calibration    `yaml:"calibration"`
	Hears       string          `yaml:"hears"` // the range at which the sensor detects a howitzer, such as 9km
	// Channel names a channel of the StationXML document, such as "FDSN:UA_AAA__H_H_Z". The sensor's position and
	// period of validity then come from that document, and must be omitted here.
	Channel string `yaml:"channel"`
}

// Load reads the inventory file at path, and the StationXML file that it names, relative to the same folder.
func Load(path string) (*Inventory, error) {
	b, err := durable.ReadFile(path, MaxFile)
	if err != nil {
		return nil, fmt.Errorf("inventory: %w", err)
	}
	inv, err := Parse(b, func(name string) (*stationxml.Inventory, error) {
		if !filepath.IsAbs(name) {
			name = filepath.Join(filepath.Dir(path), name)
		}
		b, err := durable.ReadFile(name, maxStationXML)
		if err != nil {
			return nil, err
		}
		return stationxml.Decode(bytes.NewReader(b))
	})
	if err != nil {
		return nil, fmt.Errorf("inventory %s: %w", path, err)
	}
	return inv, nil
}

// Parse reads an inventory, and rejects unknown fields. If the inventory names a StationXML document, Parse calls
// `open` to read it. The error lists every problem.
func Parse(b []byte, open func(name string) (*stationxml.Inventory, error)) (*Inventory, error) {
	if len(b) > MaxFile {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", treaty.ErrTooLarge, len(b), MaxFile)
	}
	if err := yamltext.Check(b); err != nil {
		return nil, fmt.Errorf("%w: %w", treaty.ErrMalformed, err)
	}
	var f file
	if err := yamltext.Decode(b, &f); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("%w: %s", treaty.ErrMalformed, yamltext.Message(err))
	}
	if len(f.Sensors) == 0 || len(f.Sensors) > maxSensors {
		return nil, fmt.Errorf("%w: %d sensors, want 1 to %d, each with its place", treaty.ErrMalformed, len(f.Sensors),
			maxSensors)
	}
	var xml *stationxml.Inventory
	if s := f.StationXML; s != nil {
		if !(math.Abs(s.GeoidM) <= 120) || !(s.PoseSigmaM > 0 && s.PoseSigmaM <= 100_000) {
			return nil, fmt.Errorf("%w: stationxml: geoid_m is %v and pose_sigma_m is %v: "+
				"geoid_m must be -120 to 120, and pose_sigma_m above 0 (no place is exact) and at most 100000",
				treaty.ErrMalformed, s.GeoidM, s.PoseSigmaM)
		}
		var err error
		if xml, err = open(s.File); err != nil {
			return nil, fmt.Errorf("stationxml: %w", err)
		}
	}
	inv := new(Inventory)
	if xml != nil {
		inv.Problems = xml.Problems
	}
	var errs []error
	for i := range f.Sensors {
		all, err := f.Sensors[i].sensors(f.StationXML, xml)
		for k := range all {
			if err == nil {
				err = all[k].check()
			}
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("item %d: %w", i+1, err))
		}
		if inv.Sensors = append(inv.Sensors, all...); len(inv.Sensors) > maxSensors {
			return nil, fmt.Errorf("%w: over %d entries with those of StationXML", treaty.ErrTooLarge, maxSensors)
		}
	}
	if err := errors.Join(append(errs, inv.order())...); err != nil {
		return nil, fmt.Errorf("%w: %w", treaty.ErrMalformed, err)
	}
	return inv, nil
}

// sensors converts an entry of the file into one Sensor, or into one for each epoch of its StationXML channel.
func (e *entry) sensors(from *document, xml *stationxml.Inventory) ([]Sensor, error) {
	s := Sensor{
		ID: e.Sensor, Modality: e.Modality, Mobile: e.Mobile, HeadingDeg: e.HeadingDeg, Elements: e.Elements,
		Clock: e.Clock, Calibration: e.Calibration,
		Channel: e.Channel,
	}
	if e.Hears != "" {
		mm, err := accordfile.ParseLength(e.Hears)
		if err != nil {
			return nil, fmt.Errorf("sensor %q: hears: %w", e.Sensor, err)
		}
		s.HearsM = max(mm/1000, 1) // 0 would mean unknown
	}
	if e.Channel == "" {
		if e.Lat == nil || e.Lon == nil {
			return nil, fmt.Errorf("sensor %q: give lat, lon and pose_sigma_m, or a channel of the StationXML document",
				e.Sensor)
		}
		s.Pose = treaty.Pose{
			Position: treaty.Position{
				LatE7: scaleToInt(*e.Lat, 1e7), LonE7: scaleToInt(*e.Lon, 1e7),
				HAEmm: scaleToInt(e.HeightM, 1000),
			}, SigmaMm: scaleToInt(e.PoseSigmaM, 1000),
		}
		s.From, s.Until = timeOf(e.From), timeOf(e.To)
		return []Sensor{s}, nil
	}
	if xml == nil || e.Lat != nil || e.Lon != nil || !e.From.IsZero() || !e.To.IsZero() {
		return nil, fmt.Errorf("sensor %q: a channel's place and times are the StationXML document's: name one under stationxml, and leave them out here", e.Sensor)
	}
	id, err := miniseed.ParseSourceID(e.Channel)
	if err != nil {
		return nil, fmt.Errorf("sensor %q: %w", e.Sensor, err)
	}
	if s.Modality == 0 {
		s.Modality = treaty.ModalitySeismic
	}
	var out []Sensor
	for _, c := range xml.Epochs(id) {
		s := s
		s.Pose = c.Pose(scaleToInt(from.GeoidM, 1000), scaleToInt(from.PoseSigmaM, 1000))
		s.From, s.Until = c.Begin, c.End
		if c.Azimuth != nil && s.HeadingDeg == nil {
			deg := math.Round(float64(*c.Azimuth)*180/math.Pi/1e3) / 1e3
			s.HeadingDeg = &deg
		}
		out = append(out, s)
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("sensor %q: the StationXML document has no channel %s", e.Sensor, id)
	}
	return out, nil
}

// timeOf converts t to a treaty.Time. It returns 0 for the zero time, and the invalid value -1 for a year out of range.
func timeOf(t time.Time) treaty.Time {
	switch {
	case t.IsZero():
		return 0
	case t.Year() < 1970 || t.Year() > 2200:
		return -1
	}
	return treaty.TimeOf(t)
}

// scaleToInt returns v*unit, rounded. For NaN or a huge value it returns MaxInt64, which fails every range check.
func scaleToInt(v, unit float64) int64 {
	if !(math.Abs(v*unit) < 1e15) {
		return math.MaxInt64
	}
	return int64(math.Round(v * unit))
}
