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
	// Offset is the UTC offset, such as Z or "+02:00", for times that are written without one. If neither Offset nor
	// Zone is set, such times are refused.
	Offset string `yaml:"offset"`
	// Zone is an alternative to Offset: the name of a time zone, such as Europe/Kyiv.
	Zone string `yaml:"zone"`
	// `hidden` and `struck` select whether a workbook's hidden and struck-out rows are read or skipped. By default such
	// rows are refused.
	Hidden observer.Rows `yaml:"hidden"`
	Struck observer.Rows `yaml:"struck"`
	// Watch is the standard deviation of the error of observers' watches.
	Watch time.Duration `yaml:"watch"`
	// PositionSigmaM is the standard deviation of an observer's position, for rows that state none.
	PositionSigmaM int64 `yaml:"position_sigma_m"`
	// Places maps each observer's name to a position ("latitude,longitude"), for tables without the columns "lat" and
	// "lon".
	Places map[string]string `yaml:"places"`
	// Encoding is the code page of texts that are not UTF-8, such as windows-1251.
	Encoding string `yaml:"encoding"`
}

// maxWatch is the largest plausible error of an observer's watch.
const maxWatch = time.Hour

// Validate reports all problems.
func (o *observerOptions) Validate() error {
	_, err := o.decoder()
	return err
}

func (o *observerOptions) decoder() (d observer.Decoder, err error) {
	d = observer.Decoder{
		Offset: o.Offset, Zone: o.Zone, Hidden: o.Hidden, Struck: o.Struck, Watch: o.Watch,
		PositionMm: o.PositionSigmaM * 1000,
		CodePage:   o.Encoding, Places: map[string]treaty.Position{},
	}
	_, err = localtime.Read(o.Offset, o.Zone)
	errs := []error{err, textio.CheckCodePage(o.Encoding)}
	for name, r := range map[string]observer.Rows{"hidden": o.Hidden, "struck": o.Struck} {
		if err := r.Check(); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", name, err))
		}
	}
	if o.Watch <= 0 || o.Watch > maxWatch {
		errs = append(errs, fmt.Errorf("watch: %s is not above 0 and at most %s", o.Watch, maxWatch))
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
