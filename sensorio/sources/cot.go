package sources

import (
	"cmp"
	"errors"

	"truceline/sensorio"
	"truceline/sensorio/cot"
	"truceline/sensorio/tlsfiles"
	"truceline/treaty"
)

// cotOptions supply the information that Cursor on Target messages omit about their senders.
type cotOptions struct {
	// The sensors that may report.
	Stations []cotStation `yaml:"stations"`
}

type cotStation struct {
	Config    cot.Station `yaml:",inline"`
	ratedSite `yaml:",inline"`
	// The sigma of positions that state no error.
	PlaceSigmaM float64 `yaml:"place_sigma_m"`
}

func (o *cotOptions) stations(mode treaty.Mode, trust treaty.Trust) (out []cot.Station) {
	for _, s := range o.Stations {
		c := s.Config
		c.Sensor, c.Modality, c.Pose, c.Mode, c.Trust = s.Sensor, s.Modality, s.pose(), mode, trust
		c.TimeSource, c.SigmaNs = s.TimeSource, s.TimeSigma.Nanoseconds()
		c.PlaceSigmaMm, c.Confidence = scaleToInt(s.PlaceSigmaM, 1000), s.confidence()
		out = append(out, c)
	}
	return out
}

// Validate reports all problems.
func (o *cotOptions) Validate() error {
	_, err := cot.NewDecoder(o.stations(treaty.ModeTest, treaty.TrustManual))
	return err
}

func newCoT(options Options, p Params) (OpenFormat, error) {
	o := options.(*cotOptions)
	d, err := cot.NewDecoder(o.stations(p.Mode, p.Trust))
	r := OpenFormat{Decoder: d, MediaType: cot.MediaType, Cut: cot.Cut}
	for _, s := range o.Stations {
		r.Stations = append(r.Stations, s.station(p.Mode))
	}
	return r, err
}

// cotServerOptions configure a listener for TAK clients.
type cotServerOptions struct {
	listener `yaml:",inline"`
	pemFiles `yaml:",inline"`
	Config   cot.ServerConfig `yaml:",inline"`
}

// Validate reports all problems.
func (o *cotServerOptions) Validate() error {
	cfg := o.Config
	cfg.Addr = o.Listen
	return errors.Join(cfg.Validate(), o.check(o.Plaintext))
}

func newCoTServer(options Options, _ OpenFormat, env Env) (Input, error) {
	o := options.(*cotServerOptions)
	files, err := o.load(env, tlsfiles.SourceServer)
	if err := cmp.Or(err, o.checkExposure(o.CA != "", "give ca, cert and key")); err != nil {
		return Input{}, err
	}
	cfg := o.Config
	cfg.Addr, cfg.TLS = o.Listen, files.Config()
	s, err := cot.NewServer(cfg)
	return Input{Source: s, Live: new(sensorio.Live), TLS: files, Anybody: o.CA == ""}, err
}

// cotClientOptions configure a connection to a TAK server.
type cotClientOptions struct {
	Config   cot.ClientConfig `yaml:",inline"`
	pemFiles `yaml:",inline"`
}

// Validate reports all problems.
func (o *cotClientOptions) Validate() error {
	cfg := o.Config
	cfg.TLS = o.client(nil)
	return errors.Join(cfg.Validate(), o.check(cfg.Plaintext))
}

func newCoTClient(options Options, _ OpenFormat, env Env) (Input, error) {
	o := options.(*cotClientOptions)
	files, err := o.load(env, tlsfiles.SourceClient)
	if err != nil {
		return Input{}, err
	}
	cfg := o.Config
	cfg.TLS = o.client(files)
	s, err := cot.NewClient(cfg)
	return Input{Source: s, Live: new(sensorio.Live), TLS: files}, err
}
