package sources

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"truceline/internal/durable"
	"truceline/sensorio"
	"truceline/sensorio/mqtt"
	"truceline/sensorio/tlsfiles"
	"truceline/treaty"
)

// mqttOptions configure one session with an MQTT broker.
type mqttOptions struct {
	Config mqtt.Config `yaml:",inline"`
	// The file of the user's password.
	PasswordFile string `yaml:"password_file"`
	pemFiles     `yaml:",inline"`
	// The sensors that may report on each topic. `"acoustic:7*"` matches a prefix.
	Topics map[string][]treaty.SensorID `yaml:"topics"`
	// The topics that announce a client as online or offline (birth and last will).
	Presence []mqttPresence `yaml:"presence"`
}

// mqttPresence configures a topic that says whether a client is online. The client publishes there when it connects,
// and the broker publishes the client's last will there when it is gone.
type mqttPresence struct {
	Config mqtt.Presence `yaml:",inline"`
	// The sigma of a status's time. A broker waits 1.5 keep-alive periods for a silent client. Default: 90s.
	Sigma time.Duration `yaml:"sigma"`
	// The client's sensors.
	Sensors []site `yaml:"sensors"`
}

const defaultPresenceSigma = 90 * time.Second

func (p *mqttPresence) presence() mqtt.Presence {
	out := p.Config
	out.Up, out.Down = cmp.Or(out.Up, "online"), cmp.Or(out.Down, "offline")
	out.SigmaNs = cmp.Or(p.Sigma, defaultPresenceSigma).Nanoseconds()
	for _, s := range p.Sensors {
		out.Sensors = append(out.Sensors, mqtt.Station{Sensor: s.Sensor, Modality: s.Modality, Pose: s.pose()})
	}
	return out
}

func (o *mqttOptions) config() mqtt.Config {
	cfg := o.Config
	cfg.Filters = slices.Sorted(maps.Keys(o.Topics))
	for _, p := range o.Presence {
		cfg.Filters = append(cfg.Filters, p.Config.Filter)
	}
	return cfg
}

// decoderConfig returns the configuration of an MQTT decoder. That decoder passes each message to the given payload
// decoder, and checks that the message's topic may report for the sensors that it names.
func (o *mqttOptions) decoderConfig(payload sensorio.Decoder) mqtt.DecoderConfig {
	cfg := mqtt.DecoderConfig{Payload: payload}
	for _, t := range slices.Sorted(maps.Keys(o.Topics)) {
		cfg.Bindings = append(cfg.Bindings, mqtt.Binding{Filter: t, Sensors: o.Topics[t]})
	}
	for i := range o.Presence {
		cfg.Presence = append(cfg.Presence, o.Presence[i].presence())
	}
	return cfg
}

// Validate reports all problems.
func (o *mqttOptions) Validate() error {
	cfg := o.config()
	var errs []error
	if strings.HasPrefix(cfg.URL, "mqtts:") {
		if o.CA == "" {
			errs = append(errs, errors.New("ca: name the PEM file of the authority that signed the "+
				"broker's certificate"))
		}
		cfg.TLS = func() *tls.Config { return new(tls.Config) } // the files are loaded when the source is built
	}
	if (o.Cert == "") != (o.Key == "") {
		errs = append(errs, errors.New("cert and key belong together"))
	}
	if cfg.User != "" && o.PasswordFile == "" {
		errs = append(errs, errors.New("password_file: a user needs one"))
	}
	errs = append(errs, cfg.Validate())
	for _, p := range o.Presence {
		// With a wildcard, any one client that goes offline would mark all of the listed sensors as offline.
		if strings.ContainsAny(p.Config.Filter, "+#") {
			errs = append(errs, fmt.Errorf("presence: topic %q: name the topic of one client, without + and #",
				p.Config.Filter))
		}
		if p.Sigma < 0 {
			errs = append(errs, fmt.Errorf("presence: topic %q: a sigma of %s is negative", p.Config.Filter, p.Sigma))
		}
	}
	if len(o.Topics)+len(o.Presence) > 0 {
		errs = append(errs, o.decoderConfig(noDecoder{}).Validate())
	}
	return errors.Join(errs...)
}

func newMQTT(o Options, r OpenFormat, env Env) (Input, error) {
	mo := o.(*mqttOptions)
	cfg := mo.config()
	cfg.MediaType, cfg.Log = r.MediaType, env.Log
	if env.State != "" {
		cfg.Memory = filepath.Join(env.State, url.PathEscape(env.ID)+".qos0")
	}
	var files *tlsfiles.Set
	if strings.HasPrefix(cfg.URL, "mqtts:") {
		var err error
		if files, err = mo.load(env, tlsfiles.SourceClient); err != nil {
			return Input{}, err
		}
		cfg.TLS = files.Current
	}
	if mo.PasswordFile != "" {
		b, err := durable.ReadKey(resolvePath(env.Dir, mo.PasswordFile), maxToken)
		if err != nil {
			return Input{}, fmt.Errorf("password_file: %w", err)
		}
		cfg.Password = strings.TrimRight(string(b), "\r\n")
	}
	d, err := mqtt.NewDecoder(mo.decoderConfig(r.Decoder))
	if err != nil {
		return Input{}, err
	}
	s, err := mqtt.NewSource(cfg)
	in := Input{Source: s, Decoder: d, Live: &sensorio.Live{Resumed: s.Resumed}, TLS: files}
	for _, t := range slices.Sorted(maps.Keys(mo.Topics)) {
		in.Sensors = append(in.Sensors, mo.Topics[t]...)
	}
	for _, p := range mo.Presence {
		for _, s := range p.Sensors {
			in.Stations = append(in.Stations, s.station(p.Config.Mode))
		}
	}
	in.Stations = in.Stations[:min(len(in.Stations), sensorio.MaxStations)]
	return in, err
}

// noDecoder is a placeholder for validating options before the real decoder is built.
type noDecoder struct{}

// Name returns a placeholder name.
func (noDecoder) Name() string { return "nothing/0" }

// Decode always fails.
func (noDecoder) Decode(sensorio.Raw) ([]treaty.Detection, error) { return nil, errors.ErrUnsupported }
