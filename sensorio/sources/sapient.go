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
	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/network"
	"truceline/sensorio/tlsfiles"
	"truceline/treaty"
)

// sapientOptions supply the information that SAPIENT messages omit about their sensors, which SAPIENT calls edge nodes.
type sapientOptions struct {
	// The sensors that may report.
	Nodes []sapientNode `yaml:"nodes"`
}

type sapientNode struct {
	// The sensor's UUID.
	NodeID    string `yaml:"node_id"`
	ratedSite `yaml:",inline"`
	Config    sapient.Node `yaml:",inline"`
}

func (s *sapientNode) node(mode treaty.Mode, trust treaty.Trust) sapient.Node {
	n := s.Config
	n.Sensor, n.Modality, n.Pose, n.Mode, n.Trust = s.Sensor, s.Modality, s.pose(), mode, trust
	n.TimeSource, n.TimeSigmaNs, n.Confidence = s.TimeSource, s.TimeSigma.Nanoseconds(), s.confidence()
	return n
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
	pemFiles `yaml:",inline"`
	// The only sender for each sensor's `node_id`: `tls:` and the SHA-256 of its certificate, or `tcp:` and its
	// address.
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
	listener    `yaml:",inline"`
	Config      network.ServerConfig `yaml:",inline"`
	sapientLink `yaml:",inline"`
}

const defaultSapientInterval = 10 * time.Second

func sapientServerDefaults() Options {
	o := new(sapientServerOptions)
	o.Config.Session.Interval = defaultSapientInterval
	return o
}

func (o *sapientServerOptions) config(files *tlsfiles.Set) network.ServerConfig {
	cfg := o.Config
	cfg.Addr, cfg.TLS, cfg.Session.Self = o.Listen, files.Config(), strings.ToLower(cfg.Session.Self)
	return cfg
}

// Validate reports all problems.
func (o *sapientServerOptions) Validate() error {
	return errors.Join(append(o.validate(), o.config(nil).Validate(), o.check(o.Plaintext))...)
}

func newSapientServer(options Options, r OpenFormat, env Env) (Input, error) {
	o := options.(*sapientServerOptions)
	nodes, errNodes := o.nodes(r, o.CA != "")
	files, err := o.load(env, tlsfiles.SourceServer)
	if err := cmp.Or(o.checkExposure(o.CA != "", "give ca, cert and key"), errNodes, err); err != nil {
		return Input{}, err
	}
	cfg := o.config(files)
	cfg.Session.Nodes, cfg.Log = nodes, env.Log
	s, err := network.NewServer(cfg)
	bound := !slices.Contains(slices.Collect(maps.Values(nodes)), "")
	return Input{Source: s, Live: new(sensorio.Live), TLS: files, Anybody: !bound}, err
}

// sapientClientOptions configure a connection to a SAPIENT middleware.
type sapientClientOptions struct {
	Config      network.ClientConfig `yaml:",inline"`
	sapientLink `yaml:",inline"`
}

func sapientClientDefaults() Options {
	o := new(sapientClientOptions)
	o.Config.Session.Interval = defaultSapientInterval
	return o
}

func (o *sapientClientOptions) config(files *tlsfiles.Set) network.ClientConfig {
	cfg := o.Config
	cfg.TLS, cfg.Session.Self = o.client(files), strings.ToLower(cfg.Session.Self)
	return cfg
}

// Validate reports all problems.
func (o *sapientClientOptions) Validate() error {
	return errors.Join(append(o.validate(), o.config(nil).Validate(), o.check(o.Config.Plaintext))...)
}

func newSapientClient(options Options, r OpenFormat, env Env) (Input, error) {
	o := options.(*sapientClientOptions)
	nodes, errNodes := o.nodes(r, false)
	files, err := o.load(env, tlsfiles.SourceClient)
	if err := cmp.Or(errNodes, err); err != nil {
		return Input{}, err
	}
	cfg := o.config(files)
	cfg.Session.Nodes, cfg.Log = nodes, env.Log
	s, err := network.NewClient(cfg)
	return Input{Source: s, Live: new(sensorio.Live), TLS: files}, err
}
