package sources

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"truceline/internal/localtime"
	"truceline/sensorio/observer"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// observerOptions supply the settings that an observer's report does not state.
type observerOptions struct {
	Config observer.Decoder `yaml:",inline"`
	// The sigma of an observer's position, for rows that state none.
	PositionSigmaM int64 `yaml:"position_sigma_m"`
	// Each observer's position as `"LAT,LON"`, for tables without `lat` and `lon`.
	Places map[string]string `yaml:"places"`
}

func observerDefaults() Options {
	return &observerOptions{Config: observer.Decoder{Watch: 30 * time.Second}, PositionSigmaM: 100}
}

// maxWatch is the largest plausible error of an observer's watch.
const maxWatch = time.Hour

// Validate reports all problems.
func (o *observerOptions) Validate() error {
	_, err := o.decoder()
	return err
}

func (o *observerOptions) decoder() (d observer.Decoder, err error) {
	d = o.Config
	d.PositionMm, d.Places = o.PositionSigmaM*1000, map[string]treaty.Position{}
	_, err = localtime.Read(d.Offset, d.Zone)
	errs := []error{err, textio.CheckCodePage(d.CodePage)}
	for name, r := range map[string]observer.Rows{"hidden": d.Hidden, "struck": d.Struck} {
		if err := r.Check(); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", name, err))
		}
	}
	if d.Watch <= 0 || d.Watch > maxWatch {
		errs = append(errs, fmt.Errorf("watch: %s is not above 0 and at most %s", d.Watch, maxWatch))
	}
	if o.PositionSigmaM < 1 || o.PositionSigmaM > 100_000 {
		errs = append(errs, fmt.Errorf("position_sigma_m: %d is not 1 to 100000", o.PositionSigmaM))
	}
	for _, name := range slices.Sorted(maps.Keys(o.Places)) {
		p, err := observer.ParsePlace(o.Places[name])
		if err != nil {
			errs = append(errs, fmt.Errorf("places: %q: %w", name, err))
		}
		d.Places[name] = p
	}
	return d, errors.Join(errs...)
}

func newObserver(o Options, p Params) (OpenFormat, error) {
	d, err := o.(*observerOptions).decoder()
	d.Mode, d.Trust = p.Mode, p.Trust
	return OpenFormat{Decoder: d, MediaType: observer.MediaType, Cut: observer.Cut}, err
}
