package sources

import (
	"errors"
	"fmt"

	"truceline/sensorio/remoteid"
	"truceline/treaty"
)

// remoteIDOptions supply the information that the messages of drone Remote ID receivers omit about those receivers.
type remoteIDOptions struct {
	// The receivers that may report.
	Receivers []remoteIDReceiver `yaml:"receivers"`
	// The sigma of positions that state no accuracy, such as that of a drone's operator.
	PlaceSigmaM float64 `yaml:"place_sigma_m"`
}

type remoteIDReceiver struct {
	// The name in the receiver's own messages.
	Receiver string `yaml:"receiver"`
	// The sensor's name.
	Sensor   treaty.SensorID `yaml:"sensor"`
	location `yaml:",inline"`
}

func (o *remoteIDOptions) decoder(mode treaty.Mode, trust treaty.Trust) (remoteid.Decoder, error) {
	d := remoteid.Decoder{
		Receivers: map[string]remoteid.Receiver{}, PlaceSigmaMm: scaleToInt(o.PlaceSigmaM, 1000),
		Mode: mode, Trust: trust,
	}
	var errs []error
	for _, r := range o.Receivers {
		if _, twice := d.Receivers[r.Receiver]; twice || r.Receiver == "" {
			errs = append(errs, fmt.Errorf("receivers: %q: each receiver needs the unique name that it reports",
				r.Receiver))
		}
		d.Receivers[r.Receiver] = remoteid.Receiver{Sensor: r.Sensor, Pose: r.pose()}
	}
	return d, errors.Join(append(errs, d.Check())...)
}

// Validate reports all problems.
func (o *remoteIDOptions) Validate() error {
	_, err := o.decoder(treaty.ModeTest, treaty.TrustManual)
	return err
}

func remoteIDFormat() Format {
	return Format{
		Name: "remoteid", About: "drones that say where they and their operators are (Remote ID, ASTM F3411): lines of receivers, or DroneScout's",
		Sample: `{type: remoteid, receivers: [{receiver: rid-3, sensor: "rid:3", lat: 48.01, lon: 37.8, height_m: 210, pose_sigma_m: 5}]}`,
		Sniff: func(head []byte) bool {
			return hasAll(firstLine(head), `"receiver"`, `"messages"`) || hasAll(firstLine(head), `"uasdata"`)
		},
		Files:     true,
		NeedsMode: true, Placed: placedAt, Options: func() Options { return &remoteIDOptions{PlaceSigmaM: 100} },
		New: func(o Options, p Params) (OpenFormat, error) {
			d, err := o.(*remoteIDOptions).decoder(p.Mode, p.Trust)
			return OpenFormat{Decoder: d, MediaType: remoteid.MediaType, Cut: remoteid.Cut}, err
		},
	}
}
