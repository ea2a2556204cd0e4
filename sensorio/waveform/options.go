package waveform

import (
	"errors"
	"fmt"
	"math"
	"time"

	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// Options is the configuration file's form of a waveform source. It names the channels, and a StationXML file with
// their positions.
//
//	inventory: stations.xml
//	geoid_m: 24.5
//	pose_sigma_m: 5
//	clock: {source: GNSS, sigma: 1ms}
//	channels: [{channel: "FDSN:UA_AAA__H_H_Z", sensor: "seismic:aaa", as: seismic}]
//	arrays: [{sensor: "infrasound:malyn", as: infrasound, channels: ["FDSN:UA_I1__B_D_F", "FDSN:UA_I2__B_D_F", "FDSN:UA_I3__B_D_F"]}]
type Options struct {
	// The StationXML file of the channels.
	Inventory string `yaml:"inventory"`
	// Sea level above the ellipsoid in the area.
	GeoidM float64 `yaml:"geoid_m"`
	// The sigma of positions for which that file states none.
	PoseSigmaM float64 `yaml:"pose_sigma_m"`
	// The digitisers' clock.
	Clock Clock `yaml:"clock"`
	// The single channels to monitor.
	Channels []Listen `yaml:"channels"`
	// The arrays, which also give a direction.
	Arrays []Listen `yaml:"arrays"`
}

// Clock describes the digitisers' time source and its accuracy.
type Clock struct {
	// The source of its time.
	Source treaty.TimeSource `yaml:"source"`
	// The sigma of its time.
	Sigma time.Duration `yaml:"sigma"`
	// The sigma of times that the digitiser flags as questionable. Default: 1s.
	Questionable time.Duration `yaml:"questionable"`
}

// Listen configures one sensor: a single channel, or the channels of an array. In an array, wave arrivals are detected
// on the first channel.
type Listen struct {
	// The sensor's name.
	Sensor treaty.SensorID `yaml:"sensor"`
	// `seismic`, `infrasound` or `acoustic`.
	As string `yaml:"as"`
	// A single channel, such as `FDSN:UA_AAA__H_H_Z`.
	Channel string `yaml:"channel"`
	// An array's channels. Onsets are picked on the first.
	Channels []string `yaml:"channels"`
	// A seismic station's corrections at its current position, from `truceline sensor delay`.
	Delays Delays `yaml:"delays"`
}

// kinds maps each kind of sensor that Listen.As can name to the fields of its detections and the settings of its
// detector.
var kinds = map[string]struct {
	modality treaty.Modality
	phase    treaty.Phase
	class    treaty.EventClass
	picker   func(rate float64) picker.Config
}{
	"seismic":    {treaty.ModalitySeismic, treaty.PhaseP, treaty.ClassUndetermined, picker.Seismic},
	"infrasound": {treaty.ModalityAcoustic, treaty.PhaseInfrasound, treaty.ClassUndetermined, picker.Infrasound},
	"acoustic":   {treaty.ModalityAcoustic, treaty.PhaseUnknown, treaty.ClassUndetermined, picker.Acoustic},
}

// Validate returns all errors that can be found without reading the inventory.
func (o *Options) Validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("waveform: "+format, args...)) }
	if o.Inventory == "" {
		bad("no inventory: name a file of StationXML that says where the channels stand")
	}
	if !(math.Abs(o.GeoidM) <= 120) || !(o.PoseSigmaM > 0 && o.PoseSigmaM <= 100_000) {
		bad("geoid_m %v, pose_sigma_m %v: the geoid lies within 120 m of the ellipsoid, and no position is exact",
			o.GeoidM, o.PoseSigmaM)
	}
	if !o.Clock.Source.Valid() || o.Clock.Sigma <= 0 || o.Clock.Sigma > time.Hour || o.Clock.Questionable < 0 ||
		o.Clock.Questionable > time.Hour {
		bad("clock %+v: it needs a source such as GNSS, and a sigma of at most an hour", o.Clock)
	}
	if len(o.Channels)+len(o.Arrays) == 0 {
		bad("no channels and no arrays")
	}
	check := func(l Listen, names []string) {
		if _, ok := kinds[l.As]; !ok {
			bad("sensor %q: as %q: use seismic, infrasound or acoustic", l.Sensor, l.As)
		}
		if err := l.Delays.Validate(); err != nil {
			bad("sensor %q: %w", l.Sensor, err)
		} else if l.Delays != (Delays{}) && l.As != "seismic" {
			bad("sensor %q: delays: they apply to seismic waves, but the channel is used as %s: remove them",
				l.Sensor, l.As)
		}
		for _, name := range names {
			if _, err := miniseed.ParseSourceID(name); err != nil {
				bad("sensor %q: %v", l.Sensor, err)
			}
		}
	}
	for _, l := range o.Channels {
		check(l, []string{l.Channel})
	}
	for _, l := range o.Arrays {
		check(l, l.Channels)
	}
	return errors.Join(errs...)
}
