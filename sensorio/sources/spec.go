package sources

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"truceline/internal/durable"
	"truceline/sensorio"
	"truceline/sensorio/mqtt"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// Spec is the configuration of one source of sensor messages: one entry of the list "sources" in node.yaml.
type Spec struct {
	// The source's name. Never change it, because stored messages refer to it.
	ID string `yaml:"id"`
	// The format of the messages, with its options (docs/reference/sources.md).
	Format TypedOptions `yaml:"format"`
	// How the messages reach the node, likewise. `truceline sensor sources` prints samples.
	Transport TypedOptions `yaml:"transport"`
	// Who may send for which sensor (docs/integrators/README.md#identity).
	Identity Identity `yaml:"identity,omitempty"`
	// Whether the detections are real. Set it only if the format does not state this.
	Mode treaty.Mode `yaml:"mode,omitempty"`
	// Marks the source as a recording, so that none of its detections is REAL.
	Replay bool `yaml:"replay,omitempty"`
	// Accepts observers' positions over 100 km from the contact line, which are otherwise rejected as typing errors.
	Anywhere bool `yaml:"anywhere,omitempty"`
}

// Identity lists the sensors for which a source, and each of its senders, may report.
type Identity struct {
	// The highest level of authentication that this source's detections can get.
	Trust treaty.Trust `yaml:"trust,omitempty"`
	// The sensors for which every sender may report. `"acoustic:7*"` matches a prefix.
	Sensors []treaty.SensorID `yaml:"sensors,omitempty"`
	// A file with more such sensors, one on each line. `#` starts a comment.
	SensorsFile string `yaml:"sensors_file,omitempty"`
	// The sensors for which each sender may report. A sender is identified by its token, certificate, topic or address.
	Peers map[string][]treaty.SensorID `yaml:"peers,omitempty"`
}

// reserves reports whether the sensor is reserved for a sender other than the given peer.
func (i *Identity) reserves(sensor treaty.SensorID, peer string) bool {
	covers := func(listed treaty.SensorID) bool { return sensorio.Covers(listed, sensor) }
	for other, sensors := range i.Peers {
		if other != peer && slices.ContainsFunc(sensors, covers) {
			return true
		}
	}
	return false
}

// byAddress returns an error unless all sensors are listed under the key "peers", and every peer is an IP address.
func (i *Identity) byAddress() error {
	var errs []error
	if len(i.Peers) == 0 || len(i.Sensors) > 0 || i.SensorsFile != "" {
		errs = append(errs, errors.New(`identity: say under peers alone for which sensors each address speaks: peers: {"192.0.2.7": ["acoustic:7"]}`))
	}
	for _, p := range slices.Sorted(maps.Keys(i.Peers)) {
		if a, err := netip.ParseAddr(p); err != nil || a.String() != p {
			errs = append(errs, fmt.Errorf("identity: peers: %q is not an IP address", p))
		}
	}
	return errors.Join(errs...)
}

// bound holds a source's format and transport. `fo` holds the decoded options of the format, and `to` those of the
// transport.
type bound struct {
	format    *Format
	transport *Transport
	fo, to    Options
}

// bind looks up a source's format and transport, decodes their options, and reports all problems.
func (r *Registry) bind(s *Spec) (b bound, err error) {
	var errs []error
	bad := func(is bool, format string, args ...any) {
		if is {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	check := func(err error) bool { bad(err != nil, "%w", err); return err == nil }
	if b.format, err = r.Format(s.Format.Type); check(err) {
		b.fo, err = s.Format.read("format", b.format.Options)
		check(err)
		bad(b.format.NeedsMode && s.Mode == 0 && !s.Replay,
			"mode: %s does not say whether its data is real: write mode: REAL, EXERCISE, SIMULATED or TEST",
			b.format.Name)
		bad(!b.format.NeedsMode && s.Mode != 0, "mode: %s says it with each detection: remove it here", b.format.Name)
	}
	bad(b.format != nil && !b.format.Signs && s.Identity.Trust == treaty.TrustSensorSigned,
		"identity: trust: only format signed verifies what sensors sign: write channel, network or manual")
	bad(s.Replay && s.Mode == treaty.ModeReal, "mode: a replay is never REAL")
	if b.transport, err = r.Transport(s.Transport.Type); check(err) {
		b.to, err = s.Transport.read("transport", b.transport.Options)
		check(err)
		bad(s.Identity.Trust != 0 && s.Identity.Trust < b.transport.Trust,
			"identity: trust: transport %s gives no more than %s",
			b.transport.Name, b.transport.Trust)
	}
	if b.format != nil && b.transport != nil {
		bad(!carries(b.transport, b.format), "transport %s does not carry format %s", b.transport.Name, b.format.Name)
	}
	for _, p := range slices.Sorted(maps.Keys(s.Identity.Peers)) {
		bad(p == "", "identity: a peer without a name: put its sensors under sensors")
	}
	if b.transport != nil && b.transport.ID != "" {
		bad(s.ID != b.transport.ID, "transport %s: its id is %s", b.transport.Name, b.transport.ID)
		check(s.Identity.byAddress())
	}
	return b, errors.Join(errs...)
}

// config returns the intake's configuration for s, still without a transport and a decoder.
func (s *Spec) config() sensorio.SourceConfig {
	c := sensorio.SourceConfig{
		ID: s.ID, Replay: s.Replay, Anywhere: s.Anywhere, Sensors: s.Identity.Sensors,
		Trust: s.Identity.Trust,
	}
	for _, p := range slices.Sorted(maps.Keys(s.Identity.Peers)) {
		c.Bindings = append(c.Bindings, sensorio.Binding{Peer: p, Sensors: s.Identity.Peers[p]})
	}
	return c
}

// Check reports all problems in a list of sources, without accessing files or the network. `taken` lists the ids that
// the node reserves for itself.
func (r *Registry) Check(specs []Spec, taken ...string) error {
	var errs []error
	seen, once := map[string]bool{}, map[string]bool{}
	var configs []sensorio.SourceConfig
	for i := range specs {
		s := &specs[i]
		bad := func(err error) { errs = append(errs, fmt.Errorf("sources: item %d (%q): %w", i+1, s.ID, err)) }
		b, err := r.bind(s)
		if err != nil {
			bad(err)
		}
		if own := b.transport != nil && b.transport.ID == s.ID; seen[s.ID] || slices.Contains(taken, s.ID) && !own {
			bad(errors.New("the id is taken"))
		}
		seen[s.ID] = true
		if b.transport != nil && b.transport.Once {
			if once[b.transport.Name] {
				bad(fmt.Errorf("transport %s: only one source can have it", b.transport.Name))
			}
			once[b.transport.Name] = true
		}
		c := s.config()
		configs = append(configs, c)
		c.Decoder = sensorio.NDJSON{} // a placeholder; bind has already checked the format
		if err := c.Validate(); err != nil {
			bad(err)
		}
	}
	if err := sensorio.CheckClaims(configs); err != nil {
		errs = append(errs, fmt.Errorf("sources: %w", err))
	}
	return errors.Join(errs...)
}

// Build checks a list of sources, and builds the intake's configuration for each. It starts nothing.
func (r *Registry) Build(specs []Spec, env Env) (out []sensorio.SourceConfig, err error) {
	given := specs
	if env.Inventory != nil {
		if specs, err = r.Placed(specs, env.Inventory, env.At); err != nil {
			return nil, err
		}
	}
	if err := r.Check(specs); err != nil {
		return nil, err
	}
	var errs []error
	for i := range specs {
		s := &specs[i]
		c, err := r.build(s, &given[i], env)
		if err != nil {
			errs = append(errs, fmt.Errorf("sources: item %d (%q): %w", i+1, s.ID, err))
			continue
		}
		out = append(out, c)
	}
	// Check again that no two sources list the same sensor, now that each source's sensors_file has been read.
	if err := sensorio.CheckClaims(out); err != nil {
		errs = append(errs, fmt.Errorf("sources: %w", err))
	}
	return out, errors.Join(errs...)
}

// maxSensorsFile bounds a list of sensors: 60,000 names of 64 bytes.
const maxSensorsFile = 4 << 20

// sensorsIn reads a file with one sensor name on each line.
func sensorsIn(path string) (out []treaty.SensorID, err error) {
	b, err := durable.ReadFile(path, maxSensorsFile)
	if err != nil {
		return nil, err
	}
	if b, err = textio.Decode(b, ""); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	n := 0
	for line := range strings.Lines(string(b)) {
		n++
		name, _, _ := strings.Cut(line, "#")
		if name = strings.TrimSpace(name); name == "" {
			continue
		}
		if strings.ContainsAny(name, "\";,\t") || strings.HasPrefix(name, "'") || strings.HasPrefix(name, "- ") {
			return nil, fmt.Errorf("%s: line %d: %q: write one sensor's name on each line and nothing else: no quotation marks, lists or columns", path, n, name)
		}
		out = append(out, treaty.SensorID(name))
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("%s lists no sensors", path) // an empty list would admit every sensor
	}
	return out, nil
}

// build builds the intake's configuration for s. `given` is the same source as s, but before its sensors' positions
// were filled in from the inventory.
func (r *Registry) build(s, given *Spec, env Env) (c sensorio.SourceConfig, err error) {
	b, err := r.bind(s)
	if err != nil {
		return c, err
	}
	p := Params{
		Dir: env.Dir, Mode: s.Mode, Trust: s.Identity.Trust, Log: env.Log,
		Reach: func(id treaty.SensorID) int64 { return env.Inventory.Reach(id, env.At) },
	}
	if p.Trust == 0 {
		p.Trust = treaty.TrustManual
	}
	if p.Mode == 0 && s.Replay {
		p.Mode = treaty.ModeReplay
	}
	var in Input
	p.speaksFor = func(peer string, sensor treaty.SensorID) bool {
		topics, bindsTopics := in.Decoder.(*mqtt.Decoder)
		return !s.Identity.reserves(sensor, peer) && (!bindsTopics || topics.SpeaksFor(peer, sensor))
	}
	reading, err := b.format.New(b.fo, p)
	if err != nil {
		return c, fmt.Errorf("format %s: %w", b.format.Name, err)
	}
	reading.Decoder = r.asOf(given, b.format, reading.Decoder, p, env)
	env.ID, env.Mode = s.ID, p.Mode
	in, err = b.transport.New(b.to, reading, env)
	if err != nil {
		return c, fmt.Errorf("transport %s: %w", b.transport.Name, err)
	}
	if reading.Wrap != nil {
		if in.Source, err = reading.Wrap(in.Source); err != nil {
			return c, fmt.Errorf("format %s: %w", b.format.Name, err)
		}
	}
	c = s.config()
	c.Decoder, c.Source, c.Authenticate, c.Stations = reading.Decoder, in.Source, in.Authenticate, in.Stations
	c.Anybody, c.FreeNames = in.Anybody, b.format.Placed == nil && !b.format.Signs
	c.TLS = in.TLS
	if f := s.Identity.SensorsFile; f != "" {
		list, err := sensorsIn(resolvePath(env.Dir, f))
		if err != nil {
			return c, fmt.Errorf("identity: sensors_file: %w", err)
		}
		c.Sensors = slices.Concat(c.Sensors, list)
	}
	if c.Live = in.Live; c.Live != nil {
		if len(c.Stations) == 0 {
			c.Stations = reading.Stations[:min(len(reading.Stations), sensorio.MaxStations)]
		}
		if len(c.Stations) == 0 || len(in.Sensors) > 0 { // MQTT's `presence` need not name all sensors of its topics
			names := slices.Concat(c.Sensors, in.Sensors)
			for _, b := range c.Bindings {
				names = append(names, b.Sensors...)
			}
			c.Stations = addListed(c.Stations, names, env.Inventory, env.At, cmp.Or(p.Mode, treaty.ModeReal))
			c.LearnsStations = true
		}
		if len(c.Stations) == 0 && in.Lossy {
			return c, fmt.Errorf("transport %s: stations: datagrams can be lost: name the sensors that report here, "+
				"or one name for all, so that losses are sealed as their gaps", b.transport.Name)
		}
		if env.State != "" {
			c.Live.Memory = filepath.Join(env.State, url.PathEscape(s.ID)+".heard")
		}
	}
	c.Trust = max(cmp.Or(c.Trust, treaty.TrustChannel), b.transport.Trust) // a higher value means lower trust
	c.Surveyed = reading.surveyed
	if b.format.Placed == nil || c.Surveyed != nil {
		c.Inventory = env.Inventory
	}
	c.Unanchored = reading.airborne || b.format.Placed != nil && c.Surveyed == nil
	if b.format.Signs {
		c.Trust = 0 // do not cap the trust: a sensor's signature is valid over any transport
	}
	if in.Decoder != nil {
		c.Decoder = in.Decoder
	}
	return c, c.Validate()
}
