package mqtt

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// ErrRetained rejects a retained message, which the broker may have stored for any length of time.
var ErrRetained = errors.New("retained: the broker stored this message, and its age is unknown: " +
	"publish detections without retain")

// A Binding lists the sensors that may report on the topics that match Filter. If the broker's access list gives each
// user separate topics, only one user can then report for these sensors. A name that ends in "*" matches by prefix.
type Binding struct {
	Filter  string
	Sensors []treaty.SensorID
}

// Presence describes a topic on which a client is announced as online (MQTT birth message) or offline (last will). A
// payload equal to `Up` (online) or `Down` (offline) becomes a status report for each sensor in `Sensors`.
//
// MQTT has no timestamp, so the report gets the arrival time, with the uncertainty SigmaNs. SigmaNs must cover 1.5
// keep-alive periods, because a broker waits that long before it declares a silent client offline.
type Presence struct {
	// The topic of one client.
	Filter string `yaml:"topic"`
	// The payload that means online. Default: `online`.
	Up string `yaml:"up"`
	// The payload that means offline. Default: `offline`.
	Down string `yaml:"down"`
	// The mode of the resulting statuses.
	Mode treaty.Mode `yaml:"mode"`

	Sensors []Station `yaml:"-"`
	SigmaNs int64     `yaml:"-"`
}

// A Station is a configured sensor that is reported as online or offline according to the messages on a Presence topic.
type Station struct {
	Sensor   treaty.SensorID
	Modality treaty.Modality
	Pose     treaty.Pose
}

// DecoderConfig configures a Decoder.
type DecoderConfig struct {
	// Payload decodes the messages on the topics of Bindings.
	Payload  sensorio.Decoder
	Bindings []Binding
	Presence []Presence
}

// Validate reports all problems.
func (c DecoderConfig) Validate() error {
	var errs []error
	if c.Payload == nil && len(c.Bindings) > 0 {
		errs = append(errs, errors.New("mqtt: topics are bound and there is no decoder for them"))
	}
	if len(c.Bindings)+len(c.Presence) == 0 {
		errs = append(errs, errors.New("mqtt: no topic is bound to a sensor"))
	}
	for _, b := range c.Bindings {
		if err := checkFilter(b.Filter); err != nil {
			errs = append(errs, fmt.Errorf("mqtt: binding: %w", err))
		}
		if len(b.Sensors) == 0 {
			errs = append(errs, fmt.Errorf("mqtt: binding %q has no sensors", b.Filter))
		}
	}
	for _, p := range c.Presence {
		if err := checkFilter(p.Filter); err != nil {
			errs = append(errs, fmt.Errorf("mqtt: presence: %w", err))
		}
		if p.Up == "" || p.Down == "" || p.Up == p.Down || len(p.Sensors) == 0 {
			errs = append(errs, fmt.Errorf("mqtt: presence %q: up and down must differ, "+
				"and at least one sensor must be listed", p.Filter))
		}
		for _, s := range p.Sensors {
			d := p.status(s, treaty.TimeOf(time.Unix(1, 0)), "OK", nil)
			if err := d.Check(); err != nil {
				errs = append(errs, fmt.Errorf("mqtt: presence %q, sensor %q: %w", p.Filter, s.Sensor, err))
			}
		}
	}
	return errors.Join(errs...)
}

// A Decoder wraps a payload decoder, and enforces the bindings of topics to sensors. It is a pure function of the
// message and its configuration.
type Decoder struct{ cfg DecoderConfig }

// NewDecoder validates cfg, and returns a Decoder for it.
func NewDecoder(cfg DecoderConfig) (*Decoder, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Decoder{cfg}, nil
}

// Name returns the decoder's name and version.
func (d *Decoder) Name() string {
	if d.cfg.Payload == nil {
		return "mqtt/1"
	}
	return "mqtt/1+" + d.cfg.Payload.Name()
}

// Decode decodes a message. If its topic is configured both for online and offline announcements ([Presence]) and for
// detections ([Binding]), the message is decoded as an announcement.
func (d *Decoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	o, err := ParseOrigin(r.Peer)
	if err != nil {
		return nil, err
	}
	if o.TopicCut {
		return nil, fmt.Errorf("%w: its topic has more than %d bytes", sensorio.ErrIdentity, maxTopic)
	}
	for _, p := range d.cfg.Presence {
		if matches(p.Filter, o.Topic) {
			return p.decode(o, r)
		}
	}
	var may []treaty.SensorID
	for _, b := range d.cfg.Bindings {
		if matches(b.Filter, o.Topic) {
			may = append(may, b.Sensors...)
		}
	}
	if len(may) == 0 {
		return nil, fmt.Errorf("%w: topic %q is bound to no sensor", sensorio.ErrIdentity, o.Topic)
	}
	if o.Retained {
		return nil, ErrRetained
	}
	ds, err := d.cfg.Payload.Decode(r)
	errs := []error{err}
	ok := ds[:0]
	for _, x := range ds {
		if !covers(may, x.Sensor) {
			errs = append(errs, fmt.Errorf("%w: topic %q does not speak for sensor %q", sensorio.ErrIdentity, o.Topic,
				x.Sensor))
			continue
		}
		ok = append(ok, x)
	}
	return ok, errors.Join(errs...)
}

// SpeaksFor reports whether Decode would accept the sensor's detections in a message whose Raw.Peer equals `peer`. For
// MQTT, Raw.Peer encodes the message's topic (see [Origin]).
func (d *Decoder) SpeaksFor(peer string, sensor treaty.SensorID) bool {
	o, err := ParseOrigin(peer)
	return err == nil && !o.TopicCut && !o.Retained && slices.ContainsFunc(d.cfg.Bindings, func(b Binding) bool {
		return matches(b.Filter, o.Topic) && covers(b.Sensors, sensor)
	})
}

func covers(listed []treaty.SensorID, sensor treaty.SensorID) bool {
	return slices.ContainsFunc(listed, func(name treaty.SensorID) bool { return sensorio.Covers(name, sensor) })
}

// PassedOver returns the payload decoder's reason for skipping a message.
func (d *Decoder) PassedOver(r sensorio.Raw) string { return sensorio.PassedOver(d.cfg.Payload, r) }

// Unused returns the parts of a message that the payload decoder does not use.
func (d *Decoder) Unused(r sensorio.Raw) []string { return sensorio.Unused(d.cfg.Payload, r) }

func (p Presence) decode(o Origin, r sensorio.Raw) (out []treaty.Detection, err error) {
	system := map[string]string{p.Up: "OK", p.Down: "GOODBYE"}[string(r.Bytes)]
	if system == "" {
		return nil, fmt.Errorf("%w: topic %q says %.40q, must say %q or %q", treaty.ErrMalformed, o.Topic, r.Bytes,
			p.Up, p.Down)
	}
	if o.Retained && system == "OK" {
		// The broker may have retained an "online" message long ago, so reject it. A retained "offline" message is
		// accepted, because it stays true until the next "online" message replaces it.
		return nil, ErrRetained
	}
	for _, s := range p.Sensors {
		out = append(out, p.status(s, r.Recv, system, r.Bytes))
	}
	return out, nil
}

func (p Presence) status(s Station, at treaty.Time, system string, raw []byte) treaty.Detection {
	d := treaty.Detection{
		Sensor: s.Sensor, Modality: s.Modality, Mode: p.Mode, Time: treaty.TimeQuantity{Value: at, SigmaNs: p.SigmaNs},
		TimeSource: treaty.TimeUnknown, Pose: s.Pose, Class: treaty.ClassUndetermined, Confidence: treaty.Certain,
		Trust: treaty.TrustChannel, Raw: treaty.HashOf(raw), Status: &treaty.SensorStatus{System: system},
	}
	d.AddOriginal(treaty.Original{Field: "status.system", Value: string(raw)})
	return d
}
