package asterix

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"truceline/sensorio"
	"truceline/treaty"
)

// Source identifies the sender of an ASTERIX record by its system area code (SAC) and system identification code (SIC),
// which item 010 holds. The codes are not always unique in practice: if two senders share them, configure a separate
// input for each sender.
type Source struct{ SAC, SIC uint8 }

// String returns the codes as "SAC/SIC".
func (s Source) String() string { return fmt.Sprintf("%d/%d", s.SAC, s.SIC) }

// A Sensor describes a radar, tracker or direction finder. It holds the facts that ASTERIX does not transmit.
type Sensor struct {
	// The number of a direction finder (I205/170) that shares its `source` with others. An entry without it covers all
	// others.
	Unit *uint8 `yaml:"unit"`
	// The direction that the sensor takes for north, in degrees clockwise from true north.
	NorthDeg float64 `yaml:"north"`
	// Subtracted from each measured range.
	RangeBiasM float64 `yaml:"range_bias_m"`
	// The sigma of angles, in degrees, for reports that state none. Without it they are refused.
	AngleSigmaDeg float64 `yaml:"angle_sigma"`
	// Likewise for ranges.
	RangeSigmaM float64 `yaml:"range_sigma_m"`
	// Likewise for positions.
	PlaceSigmaM float64 `yaml:"place_sigma_m"`
	// The range at which the sensor detects a small drone. Without it the sensor gives no coverage of flights.
	ReachM float64 `yaml:"reach_m"`
	// The class of unclassified targets (docs/integrators/formats.md#configured-classes). Default: `UNDETERMINED`.
	Class treaty.EventClass `yaml:"class"`
	// The class for each of the sensor's codes (I015/300).
	Classes map[int64]treaty.EventClass `yaml:"classes"`
	// Reports targets that identify themselves by radio, which are mostly civil traffic.
	Aircraft bool `yaml:"aircraft"`

	Source   Source          `yaml:"-"`
	ID       treaty.SensorID `yaml:"-"`
	Modality treaty.Modality `yaml:"-"`
	// Mode applies unless a report is marked as simulated or as a test.
	Mode        treaty.Mode       `yaml:"-"`
	Trust       treaty.Trust      `yaml:"-"`
	TimeSource  treaty.TimeSource `yaml:"-"`
	TimeSigmaNs int64             `yaml:"-"`
	// Pose is the point that ranges, azimuths and Cartesian positions are measured from.
	Pose       treaty.Pose `yaml:"-"`
	Confidence treaty.PPM  `yaml:"-"`
}

// Config configures a Decoder.
type Config struct {
	Sensors []Sensor
	// IgnoreCategories and IgnoreSources list the categories and senders to skip, since a feed often carries unrelated
	// data.
	IgnoreCategories []uint8
	IgnoreSources    []Source
	// Received overrides the time of reception, for recordings that lack it. If it is 0, Raw.Recv is used.
	Received treaty.Time
}

// Validate returns all errors in the configuration.
func (c *Config) Validate() error {
	var errs []error
	if len(c.Sensors) == 0 {
		errs = append(errs, errors.New("sensors: list the sensors that may report, with their places"))
	}
	seen := map[sensorKey]bool{}
	for i := range c.Sensors {
		s := &c.Sensors[i]
		if err := s.check(); err != nil {
			errs = append(errs, fmt.Errorf("sensors: %s: %w", s.Source, err))
		}
		if seen[s.key()] {
			errs = append(errs, fmt.Errorf("sensors: %s is listed twice", s.Source))
		}
		seen[s.key()] = true
	}
	return errors.Join(errs...)
}

// check returns the errors in the sensor's configuration. To check the fields that are copied into every detection, it
// builds a dummy status detection and validates that.
func (s *Sensor) check() error {
	d := s.detection()
	d.Time.Value, d.Status = 1, &treaty.SensorStatus{System: "OK"}
	errs := []error{d.Check()}
	for _, v := range []struct {
		name      string
		v, lo, hi float64
	}{
		{"north", s.NorthDeg, -360, 360},
		{"range_bias_m", s.RangeBiasM, -10_000, 10_000},
		{"angle_sigma", s.AngleSigmaDeg, 0, 180},
		{"range_sigma_m", s.RangeSigmaM, 0, 100_000},
		{"place_sigma_m", s.PlaceSigmaM, 0, 100_000},
		{"reach_m", s.ReachM, 0, 100_000},
	} {
		if !(v.v >= v.lo && v.v <= v.hi) {
			errs = append(errs, fmt.Errorf("%s is %v, must be %v to %v", v.name, v.v, v.lo, v.hi))
		}
	}
	for n, c := range s.Classes {
		if n < 0 || n > 511 || !c.Valid() {
			errs = append(errs, fmt.Errorf("classes: %d: I015/300 has 0 to 511, each with one of our classes", n))
		}
	}
	return errors.Join(errs...)
}

// detection returns a detection with the fields that all detections of the sensor share. Its time sigma includes the
// quantization of ASTERIX times to 1/128 s.
func (s *Sensor) detection() treaty.Detection {
	const step = 1e9 / 128 / 3.4641016 // the sigma of a uniform distribution is its width / sqrt(12)
	return treaty.Detection{
		Sensor: s.ID, Modality: s.Modality, Mode: s.Mode, TimeSource: s.TimeSource, Pose: s.Pose, Class: s.Class,
		Confidence: s.Confidence, Trust: s.Trust,
		Time: treaty.TimeQuantity{SigmaNs: int64(math.Hypot(float64(s.TimeSigmaNs), step))},
	}
}

// A sensorKey identifies a configured sensor.
type sensorKey struct {
	Source
	unit int64 // the direction finder's number, or -1 for any
}

func (s *Sensor) key() sensorKey {
	if s.Unit == nil {
		return sensorKey{s.Source, -1}
	}
	return sensorKey{s.Source, int64(*s.Unit)}
}

// A Decoder converts records to detections. Its result depends only on the message, the time of reception and the
// configuration.
type Decoder struct {
	all               []Sensor
	sensors           map[sensorKey]*Sensor
	ignoredCategories [256]bool
	ignoredSources    map[Source]bool
	received          treaty.Time
}

// NewDecoder returns a Decoder for c, or all errors in c.
func NewDecoder(c Config) (*Decoder, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	d := &Decoder{
		all: slices.Clone(c.Sensors), sensors: map[sensorKey]*Sensor{}, ignoredSources: map[Source]bool{},
		received: c.Received,
	}
	for i := range d.all {
		d.sensors[d.all[i].key()] = &d.all[i]
	}
	for _, n := range c.IgnoreCategories {
		d.ignoredCategories[n] = true
	}
	for _, s := range c.IgnoreSources {
		d.ignoredSources[s] = true
	}
	return d, nil
}

// source returns the record's sender from item 010, which every category defines, and reports whether the item is
// present.
func (r *Record) source() (Source, bool) {
	sac, _ := r.Get("010/SAC")
	sic, ok := r.Get("010/SIC")
	return Source{uint8(sac), uint8(sic)}, ok
}

// sensor returns the configured sensor that sent r, or nil if the sender is to be ignored.
func (d *Decoder) sensor(r *Record) (*Sensor, error) {
	from, ok := r.source()
	if !ok {
		return nil, errors.New("/010 is missing: the record has no source")
	}
	if d.ignoredSources[from] {
		return nil, nil
	}
	if r.Category() == 205 {
		if unit, ok := r.Get("170"); ok {
			if s := d.sensors[sensorKey{from, unit}]; s != nil {
				return s, nil
			}
		}
	}
	if s := d.sensors[sensorKey{from, -1}]; s != nil {
		return s, nil
	}
	return nil, fmt.Errorf("/010: %w: SAC/SIC %s is not configured: add it with its place, or list it under ignore",
		sensorio.ErrIdentity, from)
}
