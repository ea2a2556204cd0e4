package sources

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/asterix"
	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

func asterixFormat() Format {
	return Format{
		Name: "asterix", About: "ASTERIX of radars, trackers and direction finders: categories 015, 021, 034, 048, 062, 065, 129 and 205",
		Sample: `{type: asterix, silence: 30s, sensors: [{source: 25/201, sensor: "radar:hill-1", modality: radar, lat: 48.01, lon: 37.8, height_m: 210, ` +
			`pose_sigma_m: 2, time_source: GNSS, time_sigma: 5ms, north: 0.12, angle_sigma: 0.08, range_sigma_m: 40, confidence: 0.8}]}`,
		Extensions: []string{".ast", ".asterix", ".ff"}, Sniff: asterix.Sniff, Files: true, NeedsMode: true,
		Placed: placedTimed, Options: func() Options { return new(asterixOptions) }, New: newAsterix,
	}
}

// asterixOptions supply the information that ASTERIX messages omit about their sensors.
type asterixOptions struct {
	Sensors []asterixSensor `yaml:"sensors"`
	// Ignore lists the categories, such as 063, and the senders, such as 25/12, to skip.
	Ignore []string `yaml:"ignore"`
	// Silence is the time without messages after which a sensor counts as down. For a radar, choose a few turns of its
	// antenna. 0 disables the check, which suits sensors that send only when they detect something.
	Silence time.Duration `yaml:"silence"`
	// Received is the arrival time to assume for a recording without timestamps, since ASTERIX times have no date. The
	// default is the current time.
	Received string `yaml:"received"`
}

// asterixSensor is the YAML form of asterix.Sensor.
type asterixSensor struct {
	Source    string `yaml:"source"` // the sensor's ASTERIX address, written SAC/SIC, such as 25/201
	Unit      *uint8 `yaml:"unit"`   // the direction finder's number in data item I205/170
	timedSite `yaml:",inline"`
	// North is the direction that the sensor takes for north, in degrees clockwise from true north.
	North float64 `yaml:"north"`
	// RangeBiasM is the amount by which the sensor overstates ranges, in metres.
	RangeBiasM float64 `yaml:"range_bias_m"`
	// AngleSigma (degrees), RangeSigmaM and PlaceSigmaM are the standard deviations to assume if a report states none.
	AngleSigma  float64 `yaml:"angle_sigma"`
	RangeSigmaM float64 `yaml:"range_sigma_m"`
	PlaceSigmaM float64 `yaml:"place_sigma_m"`
	Confidence  float64 `yaml:"confidence"`
	// ReachM is the range at which the sensor detects a small drone.
	ReachM float64 `yaml:"reach_m"`
	// Class is the event class for targets that the sensor does not classify. The default is UNDETERMINED. A class
	// that could accuse a party, such as MISSILE or TANK, is replaced by a neutral one.
	Class treaty.EventClass `yaml:"class"`
	// Classes maps the sensor's classification codes (ASTERIX data item I015/300) to event classes.
	Classes map[int64]treaty.EventClass `yaml:"classes"`
	// Aircraft, if set, keeps the targets that identify themselves by transponder. By default they are not reported.
	Aircraft bool `yaml:"aircraft"`
}

func (s *asterixSensor) sensor(mode treaty.Mode, trust treaty.Trust) (asterix.Sensor, error) {
	from, err := asterixSource(s.Source)
	class := confidence.Configured(s.Class, s.Modality)
	return asterix.Sensor{
		Source: from, Unit: s.Unit, ID: s.Sensor, Modality: s.Modality, Mode: mode, Trust: trust,
		TimeSource:  s.TimeSource,
		TimeSigmaNs: s.TimeSigma.Nanoseconds(), Pose: s.pose(),
		NorthDeg: s.North, RangeBiasM: s.RangeBiasM, AngleSigmaDeg: s.AngleSigma, RangeSigmaM: s.RangeSigmaM,
		PlaceSigmaM: s.PlaceSigmaM, ReachM: s.ReachM, Class: class, Classes: s.Classes, Aircraft: s.Aircraft,
		Confidence: cmp.Or(treaty.PPM(scaleToInt(s.Confidence, 1e6)), confidence.UnstatedOf(s.Modality)),
	}, err
}

// asterixSource parses a sensor's ASTERIX address, written as area code and identification code (SAC/SIC), such as
// 25/201.
func asterixSource(text string) (asterix.Source, error) {
	sac, sic, _ := strings.Cut(text, "/")
	a, err1 := strconv.ParseUint(sac, 10, 8)
	i, err2 := strconv.ParseUint(sic, 10, 8)
	if err1 != nil || err2 != nil {
		return asterix.Source{}, fmt.Errorf("%q: want SAC/SIC in decimal, such as 25/201", text)
	}
	return asterix.Source{SAC: uint8(a), SIC: uint8(i)}, nil
}

func (o *asterixOptions) config(mode treaty.Mode, trust treaty.Trust) (cfg asterix.Config, err error) {
	var errs []error
	for i := range o.Sensors {
		s, err := o.Sensors[i].sensor(mode, trust)
		if err != nil {
			errs = append(errs, fmt.Errorf("sensors: source %w", err))
		}
		cfg.Sensors = append(cfg.Sensors, s)
	}
	for _, text := range o.Ignore {
		if n, err := strconv.ParseUint(text, 10, 8); err == nil {
			cfg.IgnoreCategories = append(cfg.IgnoreCategories, uint8(n))
			continue
		}
		from, err := asterixSource(text)
		if err != nil {
			errs = append(errs, fmt.Errorf("ignore: neither a category nor %w", err))
		}
		cfg.IgnoreSources = append(cfg.IgnoreSources, from)
	}
	if o.Received != "" {
		at, err := time.Parse(time.RFC3339, o.Received)
		if err != nil {
			errs = append(errs, fmt.Errorf("received: %w: write it as 2026-11-22T07:35:00Z", err))
		}
		cfg.Received = treaty.TimeOf(at)
	}
	if o.Silence != 0 && (o.Silence < time.Second || o.Silence > time.Hour) {
		errs = append(errs, fmt.Errorf("silence: %s, must be 1s to 1h, or 0", o.Silence))
	}
	return cfg, errors.Join(append(errs, cfg.Validate())...)
}

// Validate reports all problems.
func (o *asterixOptions) Validate() error {
	_, err := o.config(treaty.ModeTest, treaty.TrustManual)
	return err
}

func newAsterix(o Options, p Params) (OpenFormat, error) {
	ao := o.(*asterixOptions)
	cfg, err := ao.config(p.Mode, p.Trust)
	if err != nil {
		return OpenFormat{}, err
	}
	d, err := asterix.NewDecoder(cfg)
	r := OpenFormat{Decoder: d, MediaType: asterix.MediaType, Cut: asterix.Cut}
	for _, s := range cfg.Sensors {
		r.Stations = append(r.Stations,
			sensorio.Station{Sensor: s.ID, Modality: s.Modality, Mode: s.Mode, Pose: s.Pose})
	}
	r.Wrap = func(s sensorio.Source) (sensorio.Source, error) {
		speakers := asterixSpeakers(cfg.Sensors, p.speaksFor)
		s = asterix.JoinFrom(s, speakers)
		if ao.Silence == 0 || p.File {
			return s, nil
		}
		watch := asterix.NewWatch(s, cfg.Sensors, ao.Silence)
		watch.Speakers = speakers
		return watch, nil
	}
	return r, err
}

// asterixSpeakers returns a function that reports whether a sender may report for the radar with a given ASTERIX
// address (SAC/SIC). The returned function looks up the configured sensors with that address, and checks each with
// speaksFor.
func asterixSpeakers(sensors []asterix.Sensor, speaksFor func(string, treaty.SensorID) bool) asterix.Speakers {
	if speaksFor == nil {
		return nil
	}
	ids := map[asterix.Source][]treaty.SensorID{}
	for i := range sensors {
		ids[sensors[i].Source] = append(ids[sensors[i].Source], sensors[i].ID)
	}
	return func(peer string, radar asterix.Source) bool {
		return slices.ContainsFunc(ids[radar], func(id treaty.SensorID) bool { return speaksFor(peer, id) })
	}
}
