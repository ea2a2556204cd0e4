package sources

import (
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
		Placed: placedTimed, Options: noDefaults[asterixOptions], New: newAsterix,
	}
}

// asterixOptions supply the information that ASTERIX messages omit about their sensors.
type asterixOptions struct {
	// The sensors that may report.
	Sensors []asterixSensor `yaml:"sensors"`
	// The categories, such as `063`, and the senders, such as `25/12`, to skip.
	Ignore []string `yaml:"ignore"`
	// The time without messages after which a sensor counts as down: a few turns of a radar's antenna. Default: never.
	Silence time.Duration `yaml:"silence"`
	// The arrival time of a recording without timestamps, because ASTERIX has no date. Default: now.
	Received string `yaml:"received"`
}

type asterixSensor struct {
	// The sensor's address as SAC/SIC, such as `25/201`.
	Source    string `yaml:"source"`
	ratedSite `yaml:",inline"`
	Config    asterix.Sensor `yaml:",inline"`
}

func (s *asterixSensor) sensor(mode treaty.Mode, trust treaty.Trust) (c asterix.Sensor, err error) {
	c = s.Config
	c.ID, c.Modality, c.Pose, c.Mode, c.Trust = s.Sensor, s.Modality, s.pose(), mode, trust
	c.TimeSource, c.TimeSigmaNs = s.TimeSource, s.TimeSigma.Nanoseconds()
	c.Class, c.Confidence = confidence.Configured(c.Class, s.Modality), s.confidence()
	c.Source, err = asterixSource(s.Source)
	return c, err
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
	for _, s := range ao.Sensors {
		r.Stations = append(r.Stations, s.station(p.Mode))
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
