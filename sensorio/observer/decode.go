package observer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"truceline/internal/localtime"
	"truceline/sensorio"
	"truceline/sensorio/internal/confidence"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// MediaType marks reports: a CSV header and rows, an XLSX workbook, or GeoJSON.
const MediaType = "application/x-observer-report"

// Decoder decodes observers' reports. Its fields supply the settings that a report does not state.
type Decoder struct {
	// The UTC offset of times that state none, such as `Z` or `"+02:00"`.
	Offset string `yaml:"offset"`
	// Or their time zone, such as `Europe/Kyiv`.
	Zone string `yaml:"zone"`
	// What to do with a workbook's hidden rows, which are refused by default.
	Hidden Rows `yaml:"hidden"`
	// Likewise for struck-out rows.
	Struck Rows `yaml:"struck"`
	// The sigma of observers' watches.
	Watch time.Duration `yaml:"watch"`
	// The code page of text that is not UTF-8, such as `windows-1251`.
	CodePage string `yaml:"encoding"`

	// Mode is the mode of the detections. If it is REAL, a row can override it in the column "mode".
	Mode       treaty.Mode                `yaml:"-"`
	Trust      treaty.Trust               `yaml:"-"`
	PositionMm int64                      `yaml:"-"`
	Places     map[string]treaty.Position `yaml:"-"`
}

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "observer/1" }

// maxReports bounds the rows of one message.
const maxReports = 4096

// Decode decodes all reports in a message. It returns the detections of the valid rows, and an error that names each
// invalid row.
func (c Decoder) Decode(r sensorio.Raw) (ds []treaty.Detection, err error) {
	report, _, err := PhotoOf(r.Bytes)
	if err != nil {
		return nil, err
	}
	rows, err := c.rowsOf(report)
	if err != nil {
		return nil, fmt.Errorf("%w: observer report: %w", treaty.ErrMalformed, err)
	}
	if len(rows) == 0 {
		return nil, fmt.Errorf("%w: no reports in it", treaty.ErrMalformed)
	}
	raw := treaty.HashOf(r.Bytes)
	var errs []error
	for i, e := range rows {
		var d treaty.Detection
		if err = e.err; err == nil {
			d, err = c.report(e.row, r.Recv)
		}
		if errors.Is(err, textio.ErrCodePage) {
			err = fmt.Errorf("%w, or name it in the options of the format, such as encoding: windows-1251", err)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%w: report %d: %w", treaty.ErrMalformed, i+1, err))
			continue
		}
		d.Raw = raw
		ds = append(ds, d)
	}
	return ds, errors.Join(errs...)
}

// The `means` and `observations` maps translate the terms that the OSCE Special Monitoring Mission uses in its tables
// to canonical values.
var (
	means = map[string]string{
		"patrol": "PATROL", "camera": "CAMERA", "uav": "UAV", "drone": "UAV", "static": "STATIC", "post": "STATIC",
		"observation post": "STATIC",
	}
	observations = map[string]string{
		"heard": "HEARD", "saw": "SAW", "seen": "SAW", "heard and saw": "SAW", "recorded": "RECORDED", "found": "FOUND",
	}
	// confidences holds the default confidence for each kind of observation. Hearing is less reliable than sight or a
	// recording, and traces that are found may be old.
	confidences = map[string]treaty.PPM{"HEARD": 700_000, "SAW": 900_000, "RECORDED": 900_000, "FOUND": 600_000}
)

// report converts one row into a detection.
func (c Decoder) report(r row, received treaty.Time) (d treaty.Detection, err error) {
	var errs []error
	bad := func(column string, err error) {
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", column, err))
		}
	}
	lookup := func(column string, in map[string]string) string {
		word := strings.ToLower(strings.TrimSpace(r[column]))
		if value, err := choice(column, word); in[word] == "" && err == nil {
			word = strings.Replace(value, "both", "saw", 1)
		}
		if in[word] == "" {
			bad(column, fmt.Errorf("%q: use one of %s", r[column], strings.Join(slices.Sorted(maps.Keys(in)), ", ")))
		}
		return in[word]
	}
	h := &treaty.HumanReport{Means: "PATROL", Observation: lookup("observation", observations)}
	if r["means"] != "" {
		h.Means = lookup("means", means)
	}
	h.CountMin, h.CountMax, err = count(r["count"])
	bad("count", err)
	h.Azimuth, err = direction(r["direction"])
	bad("direction", err)
	h.DistanceMinMm, h.DistanceMaxMm, err = distance(r["distance"])
	bad("distance", err)
	if w := r["weapon"]; !unknownWord(w) {
		h.Weapon = w
	}
	var said []string
	for _, column := range []string{"what", "fire", "description", "place", "text"} {
		if s := strings.TrimSpace(r[column]); s != "" {
			said = append(said, s)
		}
	}
	h.Text = shortened(strings.Join(said, "; "))
	d = treaty.Detection{
		Sensor: sensorOf(r["observer"]), NativeID: r["id"], Modality: treaty.ModalityHuman, Mode: c.Mode,
		TimeSource: treaty.TimeManual,
		Trust:      c.Trust, Confidence: confidences[h.Observation], Human: h,
	}
	if h.Means == "CAMERA" {
		d.Modality = treaty.ModalityCamera
	}
	if d.Sensor == "" {
		bad("observer", errors.New("is empty: say who saw or heard it"))
	}
	stated, remarks, doubted := statementOf(r, bad), strings.TrimSpace(h.Weapon+"\n"+r["text"]), false
	if stated.what == "" {
		d.Class, doubted, err = classOf(r["description"], remarks)
	} else {
		if r["what"] != "" {
			remarks = strings.TrimSpace(r["description"] + "\n" + remarks)
		}
		doubted, err = stated.classify(&d, remarks)
	}
	bad("description", err)
	d.Pose, err = c.pose(r)
	bad("position", err)
	var offset time.Duration
	date, hours, iso, err := r.moment()
	at, wrong := hoursOf(hours, c.defaultOffset(r["offset"], date), iso)
	if err == nil && wrong == nil {
		var zone localtime.Zone
		if zone, err = c.zoneOf(at.offset, r["offset"]); err == nil {
			d.Time, offset, err = eventTime(date, at, zone, c.Watch, received)
		}
	} else if _, noDay := day(date); err == nil {
		err = errors.Join(noDay, wrong)
	}
	bad("time", err)
	if s := r["confidence"]; s != "" {
		v, err := plainNumber(s)
		if err != nil || v > 1 {
			err = fmt.Errorf("%q is not from 0 to 1", s)
		}
		bad("confidence", err)
		d.Confidence = treaty.PPM(math.Round(v * 1e6))
	}
	if doubted {
		confidence.Doubt(&d)
	}
	confidence.DropUnlikely(&d)
	stated.qualify(&d)
	if s := r["mode"]; s != "" {
		var m treaty.Mode
		bad("mode", m.UnmarshalText([]byte(strings.ToUpper(s))))
		if d.Mode == treaty.ModeReal {
			d.Mode = m
		}
	}
	if len(errs) > 0 {
		return d, errors.Join(errs...)
	}
	if at.offset = cmp.Or(at.offset, r["offset"], c.Offset); at.offset == "" && offset != 0 {
		at.offset = localtime.Text(offset)
	}
	addOriginals(&d, r, date, at)
	return d, d.Check()
}

// addOriginals attaches to d the observer's own wording of the values that were converted to numbers, such as
// "south-east". It omits plain numbers and UTC times, because the detection holds them unchanged.
func addOriginals(d *treaty.Detection, r row, date string, at span) {
	off := at.offset
	if off == "UTC" || off == "Z" {
		off = ""
	}
	if off != "" || at.interval {
		d.AddOriginal(treaty.Original{Field: "time", Value: date + " " + at.local, Datum: off})
	}
	if s := r["direction"]; d.Human.Azimuth != nil && !unicode.IsDigit(rune(s[0])) {
		d.AddOriginal(treaty.Original{Field: "human.azimuth_deg", Value: s})
	}
	if d.Human.DistanceMaxMm > 0 {
		d.AddOriginal(treaty.Original{Field: "human.distance_min_m", Value: r["distance"]})
	}
	if _, err := plainNumber(r["count"]); err != nil {
		// If the cell is empty, AddOriginal adds nothing.
		d.AddOriginal(treaty.Original{Field: "human.count_min", Value: r["count"]})
	}
}

// defaultOffset returns the UTC offset for a time that was written without one. It uses the row's cell in the column
// "offset", or else the configured offset on the given date. It returns "" if neither is known.
func (c Decoder) defaultOffset(column, date string) string {
	if column != "" || c.Zone == "" {
		return cmp.Or(column, c.Offset)
	}
	zone, _ := localtime.Read("", c.Zone)
	noon, _ := day(date) // an invalid zone or date is reported elsewhere
	offset, err := zone.Offset(noon.Add(12 * time.Hour))
	if err != nil {
		return ""
	}
	return localtime.Text(offset)
}

// shortened truncates s to treaty.MaxText bytes, with an ellipsis. The raw log keeps the full text.
func shortened(s string) string {
	const more = "…"
	if len(s) <= treaty.MaxText {
		return s
	}
	end := treaty.MaxText - len(more)
	for !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end] + more
}

// sensorOf returns the sensor id for an observer's name.
func sensorOf(name string) treaty.SensorID {
	name = strings.Join(strings.Fields(name), " ")
	if name == "" || strings.Contains(name, ":") {
		return treaty.SensorID(name)
	}
	return treaty.SensorID("observer:" + name)
}

// pose returns the observer's position from the row, or else the position that c.Places configures for that observer.
func (c Decoder) pose(r row) (p treaty.Pose, err error) {
	p.SigmaMm = c.PositionMm
	if s := r["position_sigma_m"]; s != "" {
		v, err := plainNumber(s)
		if err != nil || v <= 0 || v > 100_000 {
			return p, fmt.Errorf("position_sigma_m %q is not above 0 and at most 100000", s)
		}
		p.SigmaMm = max(1, int64(math.Round(v*1000)))
	}
	if r["coordinates"] != "" {
		if r["lat"] != "" || r["lon"] != "" {
			return p, errors.New("the position is given twice: under lat and lon, and under coordinates")
		}
		at, err := spotOf(r["coordinates"])
		p.Position, p.SigmaMm = at.Position, at.sigmaMm(p.SigmaMm)
		return p, err
	}
	if r["lat"] == "" && r["lon"] == "" {
		var ok bool
		if p.Position, ok = c.Places[strings.Join(strings.Fields(r["observer"]), " ")]; !ok {
			return p, fmt.Errorf("no lat and lon, and the configuration knows no place %q: add it under places",
				r["observer"])
		}
		return p, nil
	}
	at, err := spotAt(r["lat"], r["lon"])
	p.Position, p.SigmaMm = at.Position, at.sigmaMm(p.SigmaMm)
	return p, err
}
