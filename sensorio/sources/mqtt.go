package sources

import (
	"cmp"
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
	URL string `yaml:"url"`
	// Plaintext allows mqtt://, for a broker on the same machine.
	Plaintext bool `yaml:"plaintext"`
	// CA, Cert and Key are PEM files: the broker's CA, and the node's certificate and key.
	CA   string `yaml:"ca"`
	Cert string `yaml:"cert"`
	Key  string `yaml:"key"`
	// ClientID names the session at the broker.
	ClientID     string `yaml:"client_id"`
	User         string `yaml:"user"`
	PasswordFile string `yaml:"password_file"`
	// Topics maps each subscribed topic to the sensors that may report on it.
	Topics map[string][]treaty.SensorID `yaml:"topics"`
	// Presence lists the topics on which clients are announced as online or offline (MQTT birth and last will).
	Presence []mqttPresence `yaml:"presence"`
	// Share is the group name of an MQTT shared subscription, in which the broker gives each message to only one client
	// of the group.
	Share         string        `yaml:"share"`
	SessionExpiry time.Duration `yaml:"session_expiry"`
	KeepAlive     time.Duration `yaml:"keep_alive"`
}

// mqttPresence configures a topic that says whether a client is online. The client publishes there when it connects,
// and the broker publishes the client's last will there when it is gone.
type mqttPresence struct {
	Topic string `yaml:"topic"`
	// Up and Down are the exact payloads that mean online and offline. The defaults are "online" and "offline".
	Up   string `yaml:"up"`
	Down string `yaml:"down"`
	// Sigma is the uncertainty of the time at which the client went online or offline, which is taken to be the
	// message's arrival time. The default is 90 s, because a broker waits that long for a silent client whose
	// keep-alive is one minute.
	Sigma time.Duration `yaml:"sigma"`
	// Mode says whether the sensors' online and offline reports are REAL or, for example, part of an EXERCISE. The MQTT
	// payload is only one word, and cannot state the mode.
	Mode    treaty.Mode `yaml:"mode"`
	Sensors []site      `yaml:"sensors"`
}

const defaultPresenceSigma = 90 * time.Second

func (p *mqttPresence) presence() mqtt.Presence {
	out := mqtt.Presence{
		Filter: p.Topic, Up: cmp.Or(p.Up, "online"), Down: cmp.Or(p.Down, "offline"), Mode: p.Mode,
		SigmaNs: cmp.Or(p.Sigma, defaultPresenceSigma).Nanoseconds(),
	}
	for _, s := range p.Sensors {
		out.Sensors = append(out.Sensors, mqtt.Station{Sensor: s.Sensor, Modality: s.Modality, Pose: s.pose()})
	}
	return out
}

func (o *mqttOptions) config() mqtt.Config {
	filters := slices.Sorted(maps.Keys(o.Topics))
	for _, p := range o.Presence {
		filters = append(filters, p.Topic)
	}
	return mqtt.Config{
		URL: o.URL, Plaintext: o.Plaintext, ClientID: o.ClientID, User: o.User, Share: o.Share,
		Filters: filters, SessionExpiry: o.SessionExpiry, KeepAlive: o.KeepAlive,
	}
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
	if strings.HasPrefix(o.URL, "mqtts:") {
		if o.CA == "" {
			errs = append(errs, errors.New("ca: name the PEM file of the authority that signed the "+
				"broker's certificate"))
		}
		cfg.TLS = noTLS // the PEM files are loaded when the source is built
	}
	if (o.Cert == "") != (o.Key == "") {
		errs = append(errs, errors.New("cert and key belong together"))
	}
	if o.User != "" && o.PasswordFile == "" {
		errs = append(errs, errors.New("password_file: a user needs one"))
	}
	errs = append(errs, cfg.Validate())
	for _, p := range o.Presence {
		// With a wildcard, any one client that goes offline would mark all of the listed sensors as offline.
		if strings.ContainsAny(p.Topic, "+#") {
			errs = append(errs, fmt.Errorf("presence: topic %q: name the topic of one client, without + and #",
				p.Topic))
		}
		if p.Sigma < 0 {
			errs = append(errs, fmt.Errorf("presence: topic %q: a sigma of %s is negative", p.Topic, p.Sigma))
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
	if strings.HasPrefix(mo.URL, "mqtts:") {
		var err error
		if files, err = loadTLS(env, tlsfiles.SourceClient, mo.CA, mo.Cert, mo.Key); err != nil {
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
	for i := range mo.Presence {
		p := mo.Presence[i].presence()
		for _, x := range p.Sensors {
			in.Stations = append(in.Stations,
				sensorio.Station{Sensor: x.Sensor, Modality: x.Modality, Mode: p.Mode, Pose: x.Pose})
		}
	}
	in.Stations = in.Stations[:min(len(in.Stations), sensorio.MaxStations)]
	return in, err
}
