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
	"truceline/treaty"
)

// Name is the decoder's name and version.
func (*Decoder) Name() string { return "asterix/3" }

// Decode reads one message, of any number of data blocks. The detections of good records go on beside bad ones.
func (d *Decoder) Decode(raw sensorio.Raw) ([]treaty.Detection, error) {
	if raw.MediaType == MediaSilence {
		return d.silence(raw)
	}
	p, err := d.read(raw)
	return p.out, err
}

// PassedOver returns why the records of a message give no detection.
func (d *Decoder) PassedOver(raw sensorio.Raw) string {
	p, _ := d.read(raw)
	if len(p.skipped) == 0 {
		return "its categories are ignored"
	}
	return strings.Join(p.skipped, "; ")
}

func (d *Decoder) read(raw sensorio.Raw) (*report, error) {
	records, err := Parse(raw.Bytes, func(category uint8) bool { return d.skip[category] })
	errs, told := []error{err}, map[string]bool{}
	p := report{
		out:    make([]treaty.Detection, 0, len(records)),
		digest: treaty.HashOf(raw.Bytes), received: raw.Recv,
	}
	if !d.skip[34] {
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
			// The same of many records is told once: a feed may bring hundreds of a sender that nobody has configured.
			if text := err.Error(); !told[text] && len(told) < maxErrors {
				told[text] = true
				errs = append(errs, fmt.Errorf("byte %d: I%s%w", p.offset, p.category, err))
			}
		}
		if len(p.out) > good {
			p.used = append(p.used, p.Record)
		}
	}
	return &p, errors.Join(errs...)
}

// report is one record on its way to detections.
type report struct {
	*Record
	s *Sensor
	d treaty.Detection // filled in but for the measurement

	digest   treaty.Hash
	received treaty.Time
	out      []treaty.Detection
	faults   map[Source]faults // of each radar, up to this record
	used     []*Record         // the records that gave detections
	skipped  []string          // why others gave none
	unused   []string          // codes and classes without a meaning here
}

// pass notes why a record brings nothing.
func (p *report) pass(why string) error {
	if !slices.Contains(p.skipped, why) {
		p.skipped = append(p.skipped, why)
	}
	return nil
}

// meaning is where a category's time of day is, "" for a choice of several, and who reads its reports. What reports
// nothing that happened adds nothing.
type meaning struct {
	time string
	read func(*report) error
}

func meaningOf(category uint8) meaning {
	switch category {
	case 15:
		return meaning{"145", (*report).incs}
	case 21:
		return meaning{"", (*report).adsb}
	case 34:
		return meaning{"030", (*report).radarStatus}
	case 48:
		return meaning{"140", (*report).plot}
	case 62:
		return meaning{"070", (*report).track}
	case 65:
		return meaning{"030", (*report).centreStatus}
	case 129:
		return meaning{"070", (*report).drone}
	}
	return meaning{"030", (*report).finder}
}

func (d *Decoder) record(p *report) (err error) {
	p.s, err = d.sensor(p.Record)
	if err != nil {
		return err
	}
	if p.s == nil {
		return p.pass("its sender is ignored")
	}
	m := meaningOf(p.Category())
	if m.time == "" {
		m.time = adsbTime(p.Record)
	}
	tod, ok := p.Get(m.time)
	if !ok {
		return fmt.Errorf("/%s is missing: the record has no time", m.time)
	}
	p.d = p.s.detection()
	p.d.Raw = p.digest
	if p.d.Time.Value, err = resolve(tod, p.received); err != nil {
		return fmt.Errorf("/%s: %w", m.time, err)
	}
	switch f := p.faults[p.s.Source]; {
	case p.Category() == 34:
	case f&inhibited != 0:
		return p.pass("the radar is not released for operational use (NOGO)")
	case f&clockInvalid != 0:
		p.d.TimeSource, p.d.Time.SigmaNs = treaty.TimeUnknown, max(p.d.Time.SigmaNs, int64(time.Second))
	}
	return m.read(p)
}

// add adds the detection as it is filled in, if nothing was wrong with it.
func (p *report) add(err error) error {
	if err != nil {
		return err
	}
	if err := p.d.Check(); err != nil {
		return fmt.Errorf(": %w", err)
	}
	if len(p.out) == MaxRecords { // a record may have two
		return fmt.Errorf(": %w: more than %d detections in one message: send fewer", treaty.ErrTooLarge, MaxRecords)
	}
	p.out = append(p.out, p.d)
	return nil
}

// maxApart is how far a report's time may lie from its reception. Further away the day is a guess, and noon and
// midnight are taken for one another.
const maxApart = 6 * time.Hour

// resolve puts a time of day, s/128, on the day that brings it next to the moment of reception.
func resolve(tod int64, received treaty.Time) (treaty.Time, error) {
	const day = 24 * time.Hour
	since := time.Duration(tod) * (time.Second / 128)
	if since >= day {
		return 0, fmt.Errorf("%s since midnight: a day has 24 hours", since)
	}
	if received <= 0 {
		return 0, errors.New("a time of day without a day: for a recording set received")
	}
	midnight := received - received%treaty.Time(day)
	at := midnight.Add(since)
	switch apart := at.Sub(received); {
	case apart > day/2:
		at = at.Add(-day)
	case apart < -day/2:
		at = at.Add(day)
	}
	if apart := at.Sub(received); apart > maxApart || apart < -maxApart {
		return 0, fmt.Errorf("%s since midnight is %s from its reception, so its day is not certain: set the sensor's clock, "+
			"or for a recording set received", since, apart.Abs().Round(time.Second))
	}
	return at, nil
}

// flag reports whether any of some elements is 1.
func (r *Record) flag(names ...string) bool {
	for _, n := range names {
		if v, _ := r.Get(n); v == 1 {
			return true
		}
	}
	return false
}

// pretends lowers the mode of a report that is not a real target's. A report can only take REAL away: that is the
// smallest.
func (p *report) pretends(is bool, mode treaty.Mode) {
	if is {
		p.d.Mode = max(p.d.Mode, mode)
	}
}

// numbered gives a detection its track. It also names it by track and time, so that the same one over two lines counts
// once.
func (p *report) numbered(item string) {
	if n, ok := p.Get(item); ok {
		p.d.SetTrack(strconv.FormatInt(n, 10))
		var b [treaty.MaxName]byte
		id := strconv.AppendInt(append(append(b[:0], item...), ' '), n, 10)
		p.d.NativeID = string(strconv.AppendInt(append(id, " at "...), int64(p.d.Time.Value), 10))
	}
}

// angle is true azimuth or elevation of a number of degrees, with an error in degrees or else the sensor's own.
func (p *report) angle(deg, sigma float64) (treaty.Angle, error) {
	if sigma == 0 {
		sigma = p.s.AngleSigmaDeg
	}
	if sigma == 0 {
		return treaty.Angle{}, errors.New(": the angle has no error: configure angle_sigma")
	}
	const urad = math.Pi / 180 * 1e6
	return treaty.Angle{Urad: int64(math.Round(deg * urad)), SigmaUrad: int64(math.Ceil(sigma * urad))}, nil
}

// azimuth is an angle from the sensor's north.
func (p *report) azimuth(deg, sigma float64) (treaty.Angle, error) {
	deg = math.Mod(deg+p.s.NorthDeg, 360)
	if deg < 0 {
		deg += 360
	}
	return p.angle(deg, sigma)
}

// north keeps an azimuth that counts from another north than ours: from the datum's, or else from the sensor's.
func (p *report) north(field string, deg float64, datum string) {
	if datum == "" && p.s.NorthDeg != 0 {
		datum = "north of the sensor"
	}
	if datum != "" {
		p.d.AddOriginal(treaty.Original{Field: field, Value: fmt.Sprintf("%.3f deg", deg), Datum: datum})
	}
}

// within keeps the radius, in metres, that a place's error comes from; 0: there is none.
func (p *report) within(radius float64, statistic string) {
	if radius > 0 {
		p.d.AddOriginal(treaty.Original{
			Field: "location.cov_ee_m2", Value: fmt.Sprintf("%v m", radius),
			Statistic: statistic,
		})
	}
}

// feet is a height in steps of 6.25 ft, in mm.
func (p *report) feet(item string) int64 {
	n, _ := p.Get(item)
	if n != 0 {
		p.d.AddOriginal(treaty.Original{Field: "location.hae_m", Value: fmt.Sprintf("%v ft", float64(n)*6.25)})
	}
	return n * 1905
}

// place is a location with one sigma of each coordinate, metres; 0: the sensor's own.
func (p *report) place(at treaty.Position, east, north, correlation float64) error {
	if east == 0 || north == 0 {
		east, north, correlation = p.s.PlaceSigmaM, p.s.PlaceSigmaM, 0
	}
	if east == 0 {
		return errors.New(": the place has no error: configure place_sigma_m")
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

// position reads latitude and longitude in parts of 180 degrees: 180/2^bits each.
func (p *report) position(lat, lon string, bits int) (treaty.Position, bool) {
	a, ok := p.Get(lat)
	o, _ := p.Get(lon)
	unit := math.Ldexp(180e7, -bits)
	return treaty.Position{LatE7: int64(math.Round(float64(a) * unit)), LonE7: int64(math.Round(float64(o) * unit))}, ok
}
