package sources

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"truceline/internal/durable"
	"truceline/internal/localtime"
	"truceline/sensorio"
	"truceline/sensorio/picker"
	"truceline/sensorio/wav"
	"truceline/treaty"
)

// soundOptions supply the time, clock and microphones of a sound recording or stream.
type soundOptions struct {
	// The time of the first sample, or `arrival` for live sound. Default: from the file's name or metadata, or
	// `timestamp` in a `.json` file of the same name.
	Start string `yaml:"start"`
	// The UTC offset of times that state none, such as `Z` or `"+02:00"`.
	Offset string `yaml:"offset"`
	// Or their time zone, such as `Europe/Kyiv`.
	Zone string `yaml:"zone"`
	// The recorder's clock.
	Clock soundClock `yaml:"clock"`
	// The sound that is kept before a pulse. Default: 100ms.
	Before time.Duration `yaml:"before"`
	// The sound that is kept after it, which delays a live detection and is then at most 1s. Default: 400ms.
	After time.Duration `yaml:"after"`
	// The microphones, in the order of the audio channels. Their modality is `acoustic` by default.
	Channels []microphone `yaml:"channels"`
}

type soundClock struct {
	// The source of its time.
	Source treaty.TimeSource `yaml:"source"`
	// The sigma of its time.
	Sigma time.Duration `yaml:"sigma"`
}

// microphone configures one audio channel. Its modality defaults to acoustic.
type microphone struct {
	site `yaml:",inline"`
	// The sound pressure at full scale, if the microphone is calibrated.
	Pascals float64 `yaml:"pascals"`
}

// pcmOptions extend soundOptions with the rate and encoding of raw samples.
type pcmOptions struct {
	soundOptions `yaml:",inline"`
	// The samples in a second.
	Rate int `yaml:"rate"`
	// `u8`, or `s16`, `s24`, `s32`, `f32` or `f64` followed by `le` or `be`.
	Encoding string `yaml:"encoding"`
}

const arrival = "arrival"

// config converts the options to a wav.Config, except for the start time, which depends on the file.
func (o *soundOptions) config(mode treaty.Mode, trust treaty.Trust) (cfg wav.Config, err error) {
	clock := o.Clock
	if clock == (soundClock{}) && len(o.Channels) == 0 { // the file is only being inspected
		clock = soundClock{treaty.TimeUnknown, time.Second}
	}
	base := picker.Sensor{
		Modality: treaty.ModalityAcoustic, Mode: mode, Trust: trust, TimeSource: clock.Source, ClockSigma: clock.Sigma,
		Phase: treaty.PhaseUnknown, Class: treaty.ClassUndetermined,
	}
	var errs []error
	for i := range o.Channels {
		m, s := &o.Channels[i], base
		if m.Modality != 0 {
			s.Modality = m.Modality
		}
		s.ID, s.Pose, s.Pascals = m.Sensor, m.pose(), m.Pascals
		if err := s.Validate(); err != nil {
			errs = append(errs, fmt.Errorf("channels: %d: %w", i+1, err))
		}
		cfg.Sensors = append(cfg.Sensors, s)
	}
	if len(o.Channels) == 0 {
		base.ID, base.Pose = "channel:", nowhere
		cfg.Guest = &base
	}
	cfg.Before, cfg.After = o.Before, o.After
	return cfg, errors.Join(append(errs, cfg.CheckAround(o.Start == arrival))...)
}

// nowhere is the pose of an unconfigured microphone. It has the largest allowed uncertainty.
var nowhere = treaty.Pose{SigmaMm: 1_000_000_000}

// Validate reports all problems that can be found without a sound file.
func (o *soundOptions) Validate() error {
	_, err1 := o.config(treaty.ModeTest, treaty.TrustManual)
	_, err2 := localtime.Read(o.Offset, o.Zone)
	var err3 error
	if o.Start != "" && o.Start != arrival {
		if _, err := parseStart(o.Start); err != nil {
			err3 = fmt.Errorf("start: %q: write a time such as 2026-05-12T08:15:00.000Z, or arrival for live sound; leave it out where names say it", o.Start)
		}
	}
	return errors.Join(err1, err2, err3)
}

func (o *pcmOptions) format() (*wav.Format, error) {
	e, big, err := wav.ParseEncoding(o.Encoding)
	if err != nil {
		return nil, err
	}
	f := wav.Format{Rate: o.Rate, Channels: max(1, len(o.Channels)), Encoding: e, BigEndian: big}
	return &f, f.Validate()
}

// Validate reports all problems that can be found without a sound file.
func (o *pcmOptions) Validate() error {
	_, err := o.format()
	return errors.Join(err, o.soundOptions.Validate())
}

func newWAV(o Options, p Params) (OpenFormat, error) { return o.(*soundOptions).reading(nil, p) }

func newPCM(o Options, p Params) (OpenFormat, error) {
	po := o.(*pcmOptions)
	f, err := po.format()
	if err != nil {
		return OpenFormat{}, err
	}
	return po.reading(f, p)
}

func (o *soundOptions) reading(raw *wav.Format, p Params) (OpenFormat, error) {
	if len(o.Channels) == 0 && !p.Look {
		return OpenFormat{}, errors.New("channels: name the sensors and their positions: [{sensor: \"acoustic:17\", " +
			"lat: 48.01, lon: 37.8, pose_sigma_m: 2}]")
	}
	cfg, err := o.config(p.Mode, p.Trust)
	if err != nil {
		return OpenFormat{}, err
	}
	cfg.Raw = raw
	var stations []sensorio.Station
	for i, s := range cfg.Sensors {
		cfg.Sensors[i].HearsM = p.reach(s.ID)
		stations = append(stations, sensorio.Station{Sensor: s.ID, Modality: s.Modality, Mode: s.Mode, Pose: s.Pose})
	}
	return OpenFormat{
		Stations: stations,
		Decoder:  wav.Decoder{}, MediaType: wav.MediaType,
		Cut: func(r io.Reader) sensorio.Splitter {
			cfg := cfg
			if o.Start == arrival {
				cfg.Now = func() treaty.Time { return treaty.TimeOf(time.Now()) }
				return wav.Cut(r, cfg)
			}
			start, err := o.start(r)
			if err != nil && cfg.Guest != nil && p.Undated != nil {
				start, err = wav.Start{At: p.Undated(err)}, nil
			}
			if err != nil {
				return unreadable{err}
			}
			cfg.Start, cfg.StartSigma = start.At, start.Sigma
			return wav.Cut(r, cfg)
		},
	}, nil
}

// unreadable is a Splitter that always fails with err.
type unreadable struct{ err error }

func (u unreadable) Next() (sensorio.Piece, error) { return sensorio.Piece{}, u.err }

// maxSidecar bounds the .json file of metadata beside a recording.
const maxSidecar = 64 << 10

// start returns the time of the first sample in r. It uses o.Start, or else the file's name or comments, or else a
// .json file of the same name.
func (o *soundOptions) start(r io.Reader) (at wav.Start, err error) {
	if o.Start != "" {
		return parseStart(o.Start)
	}
	file, ok := r.(interface{ Name() string })
	if !ok {
		return at, errors.New("this sound has no file name that could say when it was recorded: set start")
	}
	name := file.Name()
	zone, err := localtime.Read(o.Offset, o.Zone)
	if err != nil {
		return at, err
	}
	var again io.ReadSeeker
	if f := openRegular(name); f != nil {
		defer f.Close()
		again = f
	}
	if at, ok, err = wav.StartOf(filepath.Base(name), again, zone); ok {
		return at, err
	}
	beside := strings.TrimSuffix(name, filepath.Ext(name)) + ".json"
	var about struct {
		Timestamp string `json:"timestamp"`
	}
	b, err := durable.ReadFile(beside, maxSidecar)
	if err == nil {
		err = json.Unmarshal(b, &about)
	}
	if err == nil {
		at, err = parseStart(about.Timestamp)
	}
	if err != nil {
		return at, fmt.Errorf("the recording time of %s is neither in its name (20260512_081500Z) nor in %s "+
			"(timestamp): set start", name, filepath.Base(beside))
	}
	return at, nil
}

// parseStart parses the time of the first sample. A time without fractional seconds gets a sigma of half a second.
func parseStart(text string) (at wav.Start, err error) {
	t, err := time.Parse(time.RFC3339Nano, text)
	if !strings.Contains(text, ".") {
		at.Sigma = time.Second / 2
	}
	at.At = treaty.TimeOf(t)
	return at, err
}

// openRegular opens the named file if it is a regular file, which unlike a pipe can be read twice. Otherwise it returns
// nil. It reports no error, because the code that reads the sound reports any problem with the file.
func openRegular(name string) *os.File {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	f, err := os.Open(name)
	if err != nil {
		return nil
	}
	return f
}
