package sources

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/internal/durable"
	"truceline/sensorio"
	"truceline/sensorio/mqtt"
	"truceline/treaty"
)

// mqttOptions are one session at a broker.
type mqttOptions struct {
	URL string `yaml:"url"`
	// Plaintext allows mqtt://, for a broker on the same machine.
	Plaintext bool `yaml:"plaintext"`
	// CA, Cert and Key are PEM files: whom we trust to be the broker, and who we are.
	CA   string `yaml:"ca"`
	Cert string `yaml:"cert"`
	Key  string `yaml:"key"`
	// ClientID names the session at the broker.
	ClientID     string `yaml:"client_id"`
	User         string `yaml:"user"`
	PasswordFile string `yaml:"password_file"`
	// Topics are what is listened to, and for which sensors each may speak.
	Topics map[string][]treaty.SensorID `yaml:"topics"`
	// Presence are the topics of births and last wills.
	Presence []mqttPresence `yaml:"presence"`
	// Share is the group of a shared subscription.
	Share         string        `yaml:"share"`
	SessionExpiry time.Duration `yaml:"session_expiry"`
	KeepAlive     time.Duration `yaml:"keep_alive"`
}

// mqttPresence is a topic on which a client says that it is there, and its broker (the last will) that it is gone.
type mqttPresence struct {
	Topic string `yaml:"topic"`
	// Up and Down are the whole payloads; empty: online and offline.
	Up   string `yaml:"up"`
	Down string `yaml:"down"`
	// Sigma is how well the arrival of the word tells the time of the fact; 0: 90 s, one and a half keep-alives of a
	// minute, which is how long a broker waits for a client that has gone silent.
	Sigma time.Duration `yaml:"sigma"`
	// Mode is that of the status records: a payload of one word does not say whether it is of the world.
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

// around puts what the topics say around a decoder of payloads.
func (o *mqttOptions) around(payload sensorio.Decoder) mqtt.DecoderConfig {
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
		cfg.TLS = noTLS // read when the source is built
	}
	if (o.Cert == "") != (o.Key == "") {
		errs = append(errs, errors.New("cert and key belong together"))
	}
	if o.User != "" && o.PasswordFile == "" {
		errs = append(errs, errors.New("password_file: a user needs one"))
	}
	errs = append(errs, cfg.Validate())
	for _, p := range o.Presence {
		if strings.ContainsAny(p.Topic, "+#") { // one client's farewell would be that of all
			errs = append(errs, fmt.Errorf("presence: topic %q: name the topic of one client, without + and #",
				p.Topic))
		}
		if p.Sigma < 0 {
			errs = append(errs, fmt.Errorf("presence: topic %q: a sigma of %s", p.Topic, p.Sigma))
		}
	}
	if len(o.Topics)+len(o.Presence) > 0 {
		errs = append(errs, o.around(noDecoder{}).Validate())
	}
	return errors.Join(errs...)
}

func newMQTT(o Options, r OpenFormat, env Env) (Input, error) {
	mo := o.(*mqttOptions)
	cfg := mo.config()
	cfg.MediaType, cfg.Log = r.MediaType, env.Log
	var err error
	if strings.HasPrefix(mo.URL, "mqtts:") {
		if cfg.TLS, err = mqtt.LoadTLS(beside(env.Dir, mo.CA), beside(env.Dir, mo.Cert), beside(env.Dir, mo.Key)); err != nil {
			return Input{}, err
		}
	}
	if mo.PasswordFile != "" {
		b, err := durable.ReadKey(beside(env.Dir, mo.PasswordFile), maxToken)
		if err != nil {
			return Input{}, fmt.Errorf("password_file: %w", err)
		}
		cfg.Password = strings.TrimRight(string(b), "\r\n")
	}
	d, err := mqtt.NewDecoder(mo.around(r.Decoder))
	if err != nil {
		return Input{}, err
	}
	s, err := mqtt.NewSource(cfg)
	in := Input{Source: s, Decoder: d, Live: &sensorio.Live{Resumed: s.Resumed}}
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
