package asterix

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/groundradar"
	"truceline/treaty"
)

// Name returns the decoder's name and version.
func (*Decoder) Name() string { return "asterix/5" }

// Decode decodes a message of one or more data blocks. It returns the detections of the valid records together with the
// errors of the invalid ones.
func (d *Decoder) Decode(raw sensorio.Raw) ([]treaty.Detection, error) {
	if raw.MediaType == MediaSilence {
		return d.decodeSilence(raw)
	}
	p, err := d.read(raw)
	return p.out, err
}

// PassedOver returns the reasons why the records of a message yield no detection.
func (d *Decoder) PassedOver(raw sensorio.Raw) string {
	p, _ := d.read(raw)
	if len(p.skipped) == 0 {
		return "its categories are ignored"
	}
	return strings.Join(p.skipped, "; ")
}

func (d *Decoder) read(raw sensorio.Raw) (*report, error) {
	records, err := Parse(raw.Bytes, func(category uint8) bool { return d.ignoredCategories[category] })
	errs, seen := []error{err}, map[string]bool{}
	p := report{
		out:    make([]treaty.Detection, 0, len(records)),
		digest: treaty.HashOf(raw.Bytes), received: raw.Recv,
	}
	if !d.ignoredCategories[34] {
		p.faults = faultsIn(raw.MediaType)
	}
	if d.received != 0 {
		p.received = d.received
	}
	for i := range records {
		good := len(p.out)
		p.Record = &records[i]
		if err := d.record(&p); err != nil {
			p.out = p.out[:good]
			// Report each distinct error once: a feed may carry hundreds of records from an unconfigured sender.
			if text := err.Error(); !seen[text] && len(seen) < maxErrors {
				seen[text] = true
				errs = append(errs, fmt.Errorf("byte %d: I%s%w", p.offset, p.category, err))
			}
		}
		if len(p.out) > good {
			p.used = append(p.used, p.Record)
		}
	}
	return &p, errors.Join(errs...)
}

// A report holds the state of decoding one message: the current ASTERIX record, and the results so far.
type report struct {
	*Record
	sensor *Sensor
	d      treaty.Detection // the detection being built from the current record
	// classified means that the class of `d` is the sensor's own, and not the configured one.
	classified bool

	digest   treaty.Hash
	received treaty.Time
	out      []treaty.Detection
	faults   map[Source]faults // each radar's faults, as of the current record
	used     []*Record         // the records that yielded detections
	skipped  []string          // the reasons why the other records yielded no detection
	unused   []string          // codes and classes that the decoder does not interpret
}

// skip records the reason why the current record yields no detection. It always returns nil.
func (p *report) skip(why string) error {
	if !slices.Contains(p.skipped, why) {
		p.skipped = append(p.skipped, why)
	}
	return nil
}

// An interpreter converts the ASTERIX records of one category to detections. `timeItem` names the data item that holds
// the time of day, and is "" if the category has several such items. `read` adds the current record's detections, if
// any, to the results of decoding.
type interpreter struct {
	timeItem string
	read     func(*report) error
}

func interpreterOf(category uint8) interpreter {
	switch category {
	case 15:
		return interpreter{"145", (*report).incs}
	case 21:
		return interpreter{"", (*report).adsb}
	case 34:
		return interpreter{"030", (*report).radarStatus}
	case 48:
		return interpreter{"140", (*report).plot}
	case 62:
		return interpreter{"070", (*report).track}
	case 65:
		return interpreter{"030", (*report).sdpsStatus}
	case 129:
		return interpreter{"070", (*report).drone}
	}
	return interpreter{"030", (*report).directionFinder}
}

func (d *Decoder) record(p *report) (err error) {
	p.sensor, err = d.sensor(p.Record)
	if err != nil {
		return err
	}
	if p.sensor == nil {
		return p.skip("its sender is ignored")
	}
	m := interpreterOf(p.Category())
	if m.timeItem == "" {
		m.timeItem = adsbTime(p.Record)
	}
	tod, ok := p.Get(m.timeItem)
	if !ok {
		return fmt.Errorf("/%s is missing: the record has no time", m.timeItem)
	}
	p.d, p.classified = p.sensor.detection(), false
	p.d.Raw = p.digest
	if p.d.Time.Value, err = resolveTimeOfDay(tod, p.received); err != nil {
		return fmt.Errorf("/%s: %w", m.timeItem, err)
	}
	switch f := p.faults[p.sensor.Source]; {
	case p.Category() == 34:
	case f&inhibited != 0:
		return p.skip("the radar is not released for operational use (NOGO)")
	case f&clockInvalid != 0:
		p.d.TimeSource, p.d.Time.SigmaNs = treaty.TimeUnknown, max(p.d.Time.SigmaNs, int64(time.Second))
	}
	return m.read(p)
}

// add validates the current detection and appends it to the results. If err is not nil, it returns err instead.
func (p *report) add(err error) error {
	if err != nil {
		return err
	}
	if p.d.Class == treaty.ClassVehicle && !p.classified {
		groundradar.AssumeVehicle(&p.d)
	}
	if err := p.d.Check(); err != nil {
		return fmt.Errorf(": %w", err)
	}
	if len(p.out) == MaxRecords { // Parse limits only ASTERIX records, and each can yield two detections
		return fmt.Errorf(": %w: more than %d detections in one message: send fewer", treaty.ErrTooLarge, MaxRecords)
	}
	p.out = append(p.out, p.d)
	return nil
}

// maxReceptionOffset is the greatest allowed difference between a report's time of day and its reception. Beyond it the
// date is uncertain: a clock that is 12 hours off could move the report to another day.
const maxReceptionOffset = 6 * time.Hour

// resolveTimeOfDay converts tod, in 1/128 s since midnight, to the absolute time that is nearest to the reception.
func resolveTimeOfDay(tod int64, received treaty.Time) (treaty.Time, error) {
	const day = 24 * time.Hour
	since := time.Duration(tod) * (time.Second / 128)
	if since >= day {
		return 0, fmt.Errorf("%s since midnight: a day has 24 hours", since)
	}
	if received <= 0 {
		return 0, errors.New("the record has a time of day but no date: for a recording set received")
	}
	midnight := received - received%treaty.Time(day)
	at := midnight.Add(since)
	switch apart := at.Sub(received); {
	case apart > day/2:
		at = at.Add(-day)
	case apart < -day/2:
		at = at.Add(day)
	}
	if apart := at.Sub(received); apart > maxReceptionOffset || apart < -maxReceptionOffset {
		return 0, fmt.Errorf("%s since midnight is %s from its reception, so its day is not certain: set the sensor's clock, "+
			"or for a recording set received", since, apart.Abs().Round(time.Second))
	}
	return at, nil
}

// anySet reports whether any of the named elements is 1.
func (r *Record) anySet(names ...string) bool {
	for _, n := range names {
		if v, _ := r.Get(n); v == 1 {
			return true
		}
	}
	return false
}

// downgradeModeIf marks the detection with the given mode, such as TEST, if the condition holds. If the detection
// already has a mode with a larger numeric value, that mode stays. REAL has the smallest value, so a report can never
// turn a detection into a REAL one.
func (p *report) downgradeModeIf(is bool, mode treaty.Mode) {
	if is {
		p.d.Mode = max(p.d.Mode, mode)
	}
}

// setTrackNumber sets the detection's track from the given data item. It also derives NativeID, the key by which
// duplicates are dropped, from the track number and the time. A report that arrives over two connections thus counts
// once.
func (p *report) setTrackNumber(item string) {
	if n, ok := p.Get(item); ok {
		p.d.SetTrack(strconv.FormatInt(n, 10))
		var b [treaty.MaxName]byte
		id := strconv.AppendInt(append(append(b[:0], item...), ' '), n, 10)
		p.d.NativeID = string(strconv.AppendInt(append(id, " at "...), int64(p.d.Time.Value), 10))
	}
}

// angle converts an azimuth or elevation and its sigma from degrees. A sigma of 0 selects the sensor's default.
func (p *report) angle(deg, sigma float64) (treaty.Angle, error) {
	if sigma == 0 {
		sigma = p.sensor.AngleSigmaDeg
	}
	if sigma == 0 {
		return treaty.Angle{}, errors.New(": the angle has no error estimate: configure angle_sigma")
	}
	const urad = math.Pi / 180 * 1e6
	return treaty.Angle{Urad: int64(math.Round(deg * urad)), SigmaUrad: int64(math.Ceil(sigma * urad))}, nil
}

// azimuth converts an angle from the sensor's north to an angle from true north.
func (p *report) azimuth(deg, sigma float64) (treaty.Angle, error) {
	deg = math.Mod(deg+p.sensor.NorthDeg, 360)
	if deg < 0 {
		deg += 360
	}
	return p.angle(deg, sigma)
}

// addAzimuthOriginal keeps the azimuth as the sensor sent it in the detection's Originals, for audits. It does nothing
// if the azimuth was measured from true north. `datum` names the reference direction of the azimuth; "" means the
// direction that the sensor takes for north.
func (p *report) addAzimuthOriginal(field string, deg float64, datum string) {
	if datum == "" && p.sensor.NorthDeg != 0 {
		datum = "north of the sensor"
	}
	if datum != "" {
		p.d.AddOriginal(treaty.Original{Field: field, Value: fmt.Sprintf("%.3f deg", deg), Datum: datum})
	}
}

// addRadiusOriginal keeps the reported error radius, in metres, in the detection's Originals, so that an auditor can
// check the covariance derived from it. It ignores a radius of 0.
func (p *report) addRadiusOriginal(radius float64, statistic string) {
	if radius > 0 {
		p.d.AddOriginal(treaty.Original{
			Field: "location.cov_ee_m2", Value: fmt.Sprintf("%v m", radius),
			Statistic: statistic,
		})
	}
}

// heightMm converts a height item from units of 6.25 ft to millimetres, and records the original value.
func (p *report) heightMm(item string) int64 {
	n, _ := p.Get(item)
	if n != 0 {
		p.d.AddOriginal(treaty.Original{Field: "location.hae_m", Value: fmt.Sprintf("%v ft", float64(n)*6.25)})
	}
	return n * 1905
}

// setLocation sets the detection's location. `east` and `north` are the position's standard deviations in metres. If
// either is 0, the sensor's default applies to both.
func (p *report) setLocation(at treaty.Position, east, north, correlation float64) error {
	if east == 0 || north == 0 {
		east, north, correlation = p.sensor.PlaceSigmaM, p.sensor.PlaceSigmaM, 0
	}
	if east == 0 {
		return errors.New(": the place has no error estimate: configure place_sigma_m")
	}
	e, n := math.Ceil(east*1000), math.Ceil(north*1000)
	p.d.Location = &treaty.Location{
		Position: at, Covariance: treaty.Covariance{
			EE: int64(e * e), EN: int64(math.Round(correlation * e * n)),
			NN: int64(n * n),
		},
	}
	return nil
}

// position reads a latitude and a longitude in units of 180/2^bits degree, and reports whether they are present.
func (p *report) position(lat, lon string, bits int) (treaty.Position, bool) {
	a, ok := p.Get(lat)
	o, _ := p.Get(lon)
	unit := math.Ldexp(180e7, -bits)
	return treaty.Position{LatE7: int64(math.Round(float64(a) * unit)), LonE7: int64(math.Round(float64(o) * unit))}, ok
}
