package sources

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/picker"
	"truceline/sensorio/seedlink"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// newWaveform sets up the waveform format. The format finds the onsets of waves in the miniSEED data as it arrives, so
// the raw log stores messages about onsets rather than the whole stream.
func newWaveform(o Options, p Params) (OpenFormat, error) {
	cfg, err := o.(*waveform.Options).Config(p.Dir, p.Mode, p.Trust, treaty.TimeOf(time.Now()))
	if err != nil {
		return OpenFormat{}, err
	}
	if p.Log != nil {
		LogProblems(p.Log, cfg.Problems)
	}
	cfg.Hears(p.reach)
	if p.File {
		return OpenFormat{
			Decoder: waveform.Decoder{}, MediaType: waveform.MediaType,
			Cut: func(r io.Reader) sensorio.Splitter {
				c, err := waveform.Cut(r, cfg)
				if err != nil {
					return unreadable{err}
				}
				return c
			},
		}, nil
	}
	return OpenFormat{
		Decoder: waveform.Decoder{}, Stations: stationsOf(cfg),
		Wrap: func(s sensorio.Source) (sensorio.Source, error) {
			cfg.Records = s
			return waveform.New(cfg)
		},
	}, nil
}

// Waveforms returns the options of a source of format waveform, or nil for any other format.
func (r *Registry) Waveforms(s *Spec) (*waveform.Options, error) {
	b, err := r.bind(s)
	o, _ := b.fo.(*waveform.Options)
	return o, err
}

// maxLoggedProblems bounds the StationXML problems that are logged individually.
const maxLoggedProblems = 10

// LogProblems logs the parts of a StationXML document that cannot be used.
func LogProblems(log *slog.Logger, problems []error) {
	for i, err := range problems {
		if i == maxLoggedProblems {
			log.Warn("StationXML: further entries cannot be used", slog.Int("number", len(problems)-i))
			return
		}
		log.Warn("StationXML: a part cannot be used, and is skipped", slog.Any("error", err))
	}
}

// stationsOf returns the sensors of cfg at their present positions, sorted by id.
func stationsOf(cfg waveform.Config) (out []sensorio.Station) {
	add := func(s picker.Sensor) {
		out = append(out, sensorio.Station{Sensor: s.ID, Modality: s.Modality, Mode: s.Mode, Pose: s.Pose})
	}
	for _, ch := range cfg.Channels {
		add(ch.Sensor)
	}
	for _, a := range cfg.Arrays {
		add(a.Sensor)
	}
	slices.SortStableFunc(out, func(a, b sensorio.Station) int { return cmp.Compare(a.Sensor, b.Sensor) })
	// The three components of a seismometer are one sensor.
	return slices.CompactFunc(out, func(a, b sensorio.Station) bool { return a.Sensor == b.Sensor })
}

type mseedOptions struct {
	// The file.
	Path string `yaml:"path"`
}

// Validate reports all problems.
func (o *mseedOptions) Validate() error {
	if o.Path == "" {
		return errors.New("path: name a file of miniSEED records")
	}
	return nil
}

func newMSEED(o Options, _ OpenFormat, env Env) (Input, error) {
	return Input{Source: &waveform.File{Path: resolvePath(env.Dir, o.(*mseedOptions).Path)}}, nil
}

// seedlinkOptions configure one connection to a SeedLink server.
type seedlinkOptions struct {
	Config seedlink.Config `yaml:",inline"`
	// Connects with TLS, and trusts the system's authorities.
	TLS bool `yaml:"tls"`
	// The stations to request, as `NETWORK_CODE`, or with some channels as `"UA_AAA:00_HHZ,_BD?"`.
	Stations []string `yaml:"stations"`
}

func (o *seedlinkOptions) config() (cfg seedlink.Config, err error) {
	cfg = o.Config
	var errs []error
	for _, text := range o.Stations {
		id, channels, narrowed := strings.Cut(text, ":")
		network, code, ok := strings.Cut(id, "_")
		if !ok {
			errs = append(errs, fmt.Errorf("stations: %q: write NETWORK_CODE, such as UA_AAA", text))
			continue
		}
		s := seedlink.Station{Network: network, Code: code}
		for _, c := range strings.Split(channels, ",") {
			location, channel, ok := strings.Cut(c, "_")
			if narrowed && !ok {
				errs = append(errs, fmt.Errorf("stations: %q: write channels as LOCATION_CHANNEL, such as 00_HHZ, *_BD? or _HHZ", text))
			} else if narrowed {
				s.Select = append(s.Select, seedlink.Selector{Location: location, Channel: channel})
			}
		}
		cfg.Stations = append(cfg.Stations, s)
	}
	return cfg, errors.Join(errs...)
}

// Validate reports all problems.
func (o *seedlinkOptions) Validate() error {
	cfg, err := o.config()
	cfg.Book = new(seedlink.Book) // a placeholder; newSeedLink opens the real one
	return errors.Join(err, cfg.Validate())
}

func newSeedLink(o Options, _ OpenFormat, env Env) (Input, error) {
	so := o.(*seedlinkOptions)
	cfg, err := so.config()
	if err != nil {
		return Input{}, err
	}
	cfg.Log = env.Log
	if cfg.Book, err = seedlink.OpenBook(filepath.Join(env.State, url.PathEscape(env.ID)+".seedlink")); err != nil {
		return Input{}, err
	}
	if so.TLS {
		d := &tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS12}}
		cfg.Dial = func(ctx context.Context) (net.Conn, error) { return d.DialContext(ctx, "tcp", so.Config.Address) }
	}
	s, err := seedlink.New(cfg)
	// Reconnecting loses nothing, because a SeedLink server buffers its data during an outage. If the server did drop
	// data, the missing samples are noticed in the waveforms.
	return Input{Source: s, Live: &sensorio.Live{Resumed: func() bool { return true }}}, err
}
