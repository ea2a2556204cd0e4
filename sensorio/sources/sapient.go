package sources

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/internal/confidence"
	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/network"
	"truceline/sensorio/sapient/session"
	"truceline/sensorio/tlsfiles"
	"truceline/treaty"
)

// sapientOptions supply the information that SAPIENT messages omit about their sensors, which SAPIENT calls edge nodes.
type sapientOptions struct {
	Nodes []sapientNode `yaml:"nodes"`
}

// sapientNode is the YAML form of sapient.Node.
type sapientNode struct {
	NodeID    string `yaml:"node_id"`
	timedSite `yaml:",inline"`
	// Declination is the direction of magnetic north, in degrees clockwise from true north. It is nil if unknown.
	Declination *float64 `yaml:"declination"`
	// Heading is the direction in which the sensor faces, in degrees clockwise from true north. It is nil if unknown.
	Heading *float64 `yaml:"heading"`
	// GeoidM is the geoid's height above the ellipsoid. It is nil if unknown.
	GeoidM *float64 `yaml:"geoid_m"`
	// SigmaPerError is the factor that converts the errors in this sensor's reports to standard deviations.
	SigmaPerError float64 `yaml:"sigma_per_error"`
	// AngleSigma, RangeSigmaM and PlaceSigmaM are the standard deviations to assume if a report states none.
	AngleSigma  float64 `yaml:"angle_sigma"` // degrees
	RangeSigmaM float64 `yaml:"range_sigma_m"`
	PlaceSigmaM float64 `yaml:"place_sigma_m"`
	// Confidence is the default for a report that states none.
	Confidence float64                      `yaml:"confidence"`
	Classes    map[string]treaty.EventClass `yaml:"classes"`
}

func (s *sapientNode) node(mode treaty.Mode, trust treaty.Trust) sapient.Node {
	return sapient.Node{
		Sensor: s.Sensor, Modality: s.Modality, Mode: mode, Trust: trust, TimeSource: s.TimeSource,
		TimeSigmaNs: s.TimeSigma.Nanoseconds(), Pose: s.pose(),
		DeclinationDeg: s.Declination, HeadingDeg: s.Heading, GeoidM: s.GeoidM, SigmaPerError: s.SigmaPerError,
		AngleSigmaDeg: s.AngleSigma, RangeSigmaM: s.RangeSigmaM, PlaceSigmaM: s.PlaceSigmaM,
		Confidence: cmp.Or(treaty.PPM(scaleToInt(s.Confidence, 1e6)), confidence.UnstatedOf(s.Modality)),
		Classes:    s.Classes,
	}
}

func (o *sapientOptions) decoder(mode treaty.Mode, trust treaty.Trust) (sapient.Decoder, error) {
	d := sapient.Decoder{Nodes: map[string]sapient.Node{}}
	var errs []error
	if len(o.Nodes) == 0 {
		errs = append(errs, errors.New("nodes: list the nodes that may report, with their places"))
	}
	for i := range o.Nodes {
		s := &o.Nodes[i]
		id := strings.ToLower(s.NodeID)
		n := s.node(mode, trust)
		_, twice := d.Nodes[id]
		switch err := n.Check(); {
		case !sapient.IsNodeID(id):
			errs = append(errs, fmt.Errorf("nodes: %q: node_id must be a UUID of version 4", s.NodeID))
		case twice:
			errs = append(errs, fmt.Errorf("nodes: %s is listed twice", id))
		case err != nil:
			errs = append(errs, fmt.Errorf("nodes: %s: %w", id, err))
		}
		d.Nodes[id] = n
	}
	return d, errors.Join(errs...)
}

// Validate reports all problems.
func (o *sapientOptions) Validate() error {
	_, err := o.decoder(treaty.ModeTest, treaty.TrustManual)
	return err
}

func newSapient(o Options, p Params) (OpenFormat, error) {
	d, err := o.(*sapientOptions).decoder(p.Mode, p.Trust)
	r := OpenFormat{Decoder: d, MediaType: sapient.MediaType, Cut: sapient.Cut}
	r.surveyed = map[treaty.SensorID]treaty.Pose{}
	for _, id := range slices.Sorted(maps.Keys(d.Nodes)) {
		n := d.Nodes[id]
		r.surveyed[n.Sensor] = n.Pose
		r.Stations = append(r.Stations,
			sensorio.Station{Sensor: n.Sensor, Modality: n.Modality, Mode: n.Mode, Pose: n.Pose})
	}
	return r, err
}

// sapientLink holds the options that the SAPIENT server and client share.
type sapientLink struct {
	// NodeID is the SAPIENT id under which this Truceline node appears.
	NodeID string `yaml:"node_id"`
	// Interval is the expected interval between a SAPIENT sensor's status reports, until the sensor announces its own
	// interval. As a SAPIENT client, the Truceline node also sends its own status at this interval.
	Interval time.Duration `yaml:"interval"`
	// CA, Cert and Key are PEM files: the trusted CA, and this node's certificate and key.
	CA   string `yaml:"ca"`
	Cert string `yaml:"cert"`
	Key  string `yaml:"key"`
	// Peers maps the SAPIENT node id of a sensor to the only sender that may report for it. A sender is written as
	// "tls:" and the SHA-256 of its certificate, or as "tcp:" and its IP address.
	Peers map[string]string `yaml:"peers"`
}

func (o *sapientLink) validate() (errs []error) {
	for _, id := range slices.Sorted(maps.Keys(o.Peers)) {
		hash, secure := strings.CutPrefix(o.Peers[id], "tls:")
		switch {
		case !sapient.IsNodeID(strings.ToLower(id)):
			errs = append(errs, fmt.Errorf("peers: %q is not a node_id: a UUID of version 4", id))
		case secure != (o.CA != ""):
			errs = append(errs, fmt.Errorf("peers: node %s: name a certificate (tls:...) with TLS, an address (tcp:...) without", id))
		case secure && (len(hash) != 64 || strings.Trim(hash, "0123456789abcdef") != ""):
			errs = append(errs, fmt.Errorf(
				"peers: node %s: want tls: and 64 hexadecimal digits: openssl x509 -in cert.pem -outform der | sha256sum", id,
			))
		}
	}
	return errs
}

// nodes maps the id of each configured SAPIENT sensor to the only sender that may report for it, or to "" if any sender
// may. If `all` is true, every sensor must be bound to a sender, as a TLS server requires.
func (o *sapientLink) nodes(r OpenFormat, all bool) (map[string]string, error) {
	d, ok := formatOf(r.Decoder).(sapient.Decoder)
	if !ok {
		return nil, errors.New("it carries only format sapient")
	}
	out := map[string]string{}
	var errs []error
	for id := range d.Nodes {
		out[id] = ""
	}
	for id, peer := range o.Peers {
		id = strings.ToLower(id)
		if _, ok := out[id]; !ok {
			errs = append(errs, fmt.Errorf("peers: node %s is not one of the format's nodes", id))
		}
		out[id] = peer
	}
	for _, id := range slices.Sorted(maps.Keys(out)) {
		if all && out[id] == "" {
			errs = append(errs, fmt.Errorf("peers: node %s is bound to no certificate: any client of the CA could speak for it", id))
		}
	}
	return out, errors.Join(errs...)
}

// sapientServerOptions configure a listener for SAPIENT edge nodes.
type sapientServerOptions struct {
	sapientLink `yaml:",inline"`
	listener    `yaml:",inline"`
	MaxClients  int `yaml:"max_clients"`
}

func (o *sapientServerOptions) config() network.ServerConfig {
	return network.ServerConfig{
		Addr: o.Listen, MaxClients: o.MaxClients,
		Session: session.FusionConfig{Self: strings.ToLower(o.NodeID), Interval: o.Interval},
	}
}

// Validate reports all problems.
func (o *sapientServerOptions) Validate() error {
	return errors.Join(append(o.validate(), o.config().Validate(),
		checkPEMFiles(o.CA, o.Cert, o.Key, !o.Plaintext))...)
}

func newSapientServer(o Options, r OpenFormat, env Env) (Input, error) {
	so := o.(*sapientServerOptions)
	if err := so.checkExposure(so.CA != "", "give ca, cert and key"); err != nil {
		return Input{}, err
	}
	cfg := so.config()
	cfg.Log = env.Log
	var err error
	if cfg.Session.Nodes, err = so.nodes(r, so.CA != ""); err != nil {
		return Input{}, err
	}
	files, err := loadTLS(env, tlsfiles.SourceServer, so.CA, so.Cert, so.Key)
	if err != nil {
		return Input{}, err
	}
	cfg.TLS = files.Config()
	s, err := network.NewServer(cfg)
	bound := !slices.Contains(slices.Collect(maps.Values(cfg.Session.Nodes)), "")
	return Input{Source: s, Live: new(sensorio.Live), TLS: files, Anybody: !bound}, err
}

// sapientClientOptions configure a connection to a SAPIENT middleware.
type sapientClientOptions struct {
	sapientLink `yaml:",inline"`
	Address     string `yaml:"address"`
	Plaintext   bool   `yaml:"plaintext"`
	Name        string `yaml:"name"` // the name that the middleware shows for this client
}

func (o *sapientClientOptions) config() network.ClientConfig {
	return network.ClientConfig{
		Addr: o.Address, Plaintext: o.Plaintext,
		Session: session.ChildConfig{Self: strings.ToLower(o.NodeID), Name: o.Name, Interval: o.Interval},
	}
}

// Validate reports all problems.
func (o *sapientClientOptions) Validate() error {
	cfg := o.config()
	if o.CA != "" {
		cfg.TLS = noTLS
	}
	return errors.Join(append(o.validate(), cfg.Validate(), checkPEMFiles(o.CA, o.Cert, o.Key, !o.Plaintext))...)
}

func newSapientClient(o Options, r OpenFormat, env Env) (Input, error) {
	co := o.(*sapientClientOptions)
	cfg := co.config()
	cfg.Log = env.Log
	var err error
	if cfg.Session.Nodes, err = co.nodes(r, false); err != nil {
		return Input{}, err
	}
	files, err := loadTLS(env, tlsfiles.SourceClient, co.CA, co.Cert, co.Key)
	if err != nil {
		return Input{}, err
	}
	if files != nil {
		cfg.TLS = files.Current
	}
	s, err := network.NewClient(cfg)
	return Input{Source: s, Live: new(sensorio.Live), TLS: files}, err
}
