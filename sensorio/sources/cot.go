package sources

import (
	"cmp"
	"errors"
	"math"

	"truceline/sensorio"
	"truceline/sensorio/cot"
	"truceline/sensorio/internal/confidence"
	"truceline/sensorio/tlsfiles"
	"truceline/treaty"
)

// cotOptions supply the information that Cursor on Target messages omit about their senders.
type cotOptions struct {
	Stations []cotStation `yaml:"stations"`
}

// cotStation is the YAML form of cot.Station.
type cotStation struct {
	UID       string `yaml:"uid"`
	Peer      string `yaml:"peer"`
	timedSite `yaml:",inline"`
	CE        cot.Statistic `yaml:"ce"`
	// PlaceSigmaM is the standard deviation to assume for a reported position that states no accuracy.
	PlaceSigmaM float64 `yaml:"place_sigma_m"`
	Confidence  float64 `yaml:"confidence"`
	// AngleSigma is the standard deviation, in degrees, of the bearings that a direction finder draws as lines.
	AngleSigma float64 `yaml:"angle_sigma"`
}

func (o *cotOptions) stations(mode treaty.Mode, trust treaty.Trust) (out []cot.Station) {
	for _, s := range o.Stations {
		out = append(out, cot.Station{
			UID: s.UID, Peer: s.Peer, Sensor: s.Sensor, Modality: s.Modality, Pose: s.pose(), CE: s.CE,
			PlaceSigmaMm: scaleToInt(s.PlaceSigmaM, 1000), AngleSigmaDeg: s.AngleSigma,
			SigmaNs: s.TimeSigma.Nanoseconds(), TimeSource: s.TimeSource, Trust: trust, Mode: mode,
			Confidence: cmp.Or(treaty.PPM(scaleToInt(s.Confidence, 1e6)), confidence.UnstatedOf(s.Modality)),
		})
	}
	return out
}

// scaleToInt returns v*unit, rounded. For NaN or a huge value it returns MaxInt64, which fails every range check.
func scaleToInt(v, unit float64) int64 {
	if !(math.Abs(v*unit) < 1e15) {
		return math.MaxInt64
	}
	return int64(math.Round(v * unit))
}

// Validate reports all problems.
func (o *cotOptions) Validate() error {
	_, err := cot.NewDecoder(o.stations(treaty.ModeTest, treaty.TrustManual))
	return err
}

func newCoT(o Options, p Params) (OpenFormat, error) {
	r := OpenFormat{MediaType: cot.MediaType, Cut: cot.Cut}
	stations := o.(*cotOptions).stations(p.Mode, p.Trust)
	for _, s := range stations {
		r.Stations = append(r.Stations,
			sensorio.Station{Sensor: s.Sensor, Modality: s.Modality, Mode: s.Mode, Pose: s.Pose})
	}
	var err error
	r.Decoder, err = cot.NewDecoder(stations)
	return r, err
}

// cotServerOptions configure a listener for TAK clients.
type cotServerOptions struct {
	listener `yaml:",inline"`
	// CA, Cert and Key are PEM files: the clients' CA, and the node's certificate and key.
	CA         string `yaml:"ca"`
	Cert       string `yaml:"cert"`
	Key        string `yaml:"key"`
	MaxClients int    `yaml:"max_clients"`
}

func (o *cotServerOptions) config() cot.ServerConfig {
	return cot.ServerConfig{Addr: o.Listen, MaxClients: o.MaxClients}
}

// Validate reports all problems.
func (o *cotServerOptions) Validate() error {
	return errors.Join(o.config().Validate(), checkPEMFiles(o.CA, o.Cert, o.Key, !o.Plaintext))
}

func newCoTServer(o Options, _ OpenFormat, env Env) (Input, error) {
	so := o.(*cotServerOptions)
	if err := so.checkExposure(so.CA != "", "give ca, cert and key"); err != nil {
		return Input{}, err
	}
	cfg := so.config()
	files, err := loadTLS(env, tlsfiles.SourceServer, so.CA, so.Cert, so.Key)
	if err != nil {
		return Input{}, err
	}
	cfg.TLS = files.Config()
	s, err := cot.NewServer(cfg)
	return Input{Source: s, Live: new(sensorio.Live), TLS: files, Anybody: so.CA == ""}, err
}

// cotClientOptions configure a connection to a TAK server.
type cotClientOptions struct {
	Address   string `yaml:"address"`
	Plaintext bool   `yaml:"plaintext"`
	CA        string `yaml:"ca"`
	Cert      string `yaml:"cert"`
	Key       string `yaml:"key"`
	Name      string `yaml:"name"` // the name that the server shows for this client
}

func (o *cotClientOptions) config() cot.ClientConfig {
	return cot.ClientConfig{Addr: o.Address, Plaintext: o.Plaintext, Name: o.Name}
}

// Validate reports all problems.
func (o *cotClientOptions) Validate() error {
	cfg := o.config()
	if o.CA != "" {
		cfg.TLS = noTLS
	}
	return errors.Join(cfg.Validate(), checkPEMFiles(o.CA, o.Cert, o.Key, !o.Plaintext))
}

func newCoTClient(o Options, _ OpenFormat, env Env) (Input, error) {
	co := o.(*cotClientOptions)
	cfg := co.config()
	files, err := loadTLS(env, tlsfiles.SourceClient, co.CA, co.Cert, co.Key)
	if err != nil {
		return Input{}, err
	}
	if files != nil {
		cfg.TLS = files.Current
	}
	s, err := cot.NewClient(cfg)
	return Input{Source: s, Live: new(sensorio.Live), TLS: files}, err
}

// noDecoder is a placeholder for validating options before the real decoder is built.
type noDecoder struct{}

// Name returns a placeholder name.
func (noDecoder) Name() string { return "nothing/0" }

// Decode always fails.
func (noDecoder) Decode(sensorio.Raw) ([]treaty.Detection, error) { return nil, errors.ErrUnsupported }
