package sources

import (
	"errors"
	"fmt"

	"truceline/sensorio/metcm"
	"truceline/sensorio/observer"
	"truceline/treaty"
)

// metcmOptions identify the weather station that sends the METCM messages.
type metcmOptions struct {
	// The weather station's name.
	Sensor treaty.SensorID `yaml:"sensor"`
	// Its position as `"LAT,LON"`, for messages that give none.
	Place string `yaml:"place"`
}

func (o *metcmOptions) decoder() (d metcm.Decoder, err error) {
	d.Sensor = o.Sensor
	if o.Sensor == "" || len(o.Sensor) > treaty.MaxName {
		err = fmt.Errorf("sensor: name the met station, in 1 to %d bytes", treaty.MaxName)
	}
	if o.Place == "" {
		return d, err
	}
	p, wrong := observer.ParsePlace(o.Place)
	if wrong != nil {
		err = errors.Join(err, fmt.Errorf("place: %w", wrong))
	}
	d.Place = &p
	return d, err
}

// Validate reports all problems.
func (o *metcmOptions) Validate() error {
	_, err := o.decoder()
	return err
}

func metcmFormat() Format {
	return Format{
		Name: "metcm", About: "the air above a met station, for sound ranging: computer met messages (METCM, STANAG 4082)",
		Sample: `{type: metcm, sensor: "met:east"}`, Extensions: []string{".met", ".metcm"},
		Sniff: func(head []byte) bool { return hasAll(firstLine(head), "metcm") }, Files: true, NeedsMode: true,
		Options: func() Options { return &metcmOptions{Sensor: "met:1"} },
		New: func(o Options, p Params) (OpenFormat, error) {
			d, err := o.(*metcmOptions).decoder()
			d.Mode, d.Trust = p.Mode, p.Trust
			return OpenFormat{Decoder: d, MediaType: metcm.MediaType, Cut: metcm.Cut}, err
		},
	}
}
