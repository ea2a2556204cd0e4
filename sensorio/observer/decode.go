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
	"truceline/sensorio/internal/belief"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// MediaType marks reports: a CSV header and rows, an XLSX workbook, or GeoJSON.
const MediaType = "application/x-observer-report"

// Decoder reads reports. Its fields are configuration: a report does not say what they say.
type Decoder struct {
	// Mode of the detections. A column mode may only make a row less real.
	Mode  treaty.Mode
	Trust treaty.Trust
	// Offset from UTC of times that do not say theirs; "": such times are refused.
	Offset string
	// Zone is their time zone, in the place of Offset, such as Europe/Kyiv.
	Zone string
	// Hidden and Struck say what becomes of a workbook's rows that are hidden or struck out; "": they are refused.
	Hidden, Struck Rows
	// Watch is the 1 sigma of the observers' watches.
	Watch time.Duration
	// PositionMm is the 1 sigma of an observer's position, where the row does not say it.
	PositionMm int64
	// Places are positions by the observer's name, for tables without lat and lon.
	Places map[string]treaty.Position
	// CodePage is that of texts that are not UTF-8, such as windows-1251; "": they are refused.
	CodePage string
}

// Name is the decoder's name and version.
func (Decoder) Name() string { return "observer/1" }

// maxReports bounds the rows of one message.
const maxReports = 4096

// Decode reads all reports of a message: what is bad is named by its row, and the others are read.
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

// means and observations are the words of the OSCE SMM's tables.
var (
	means = map[string]string{
		"patrol": "PATROL", "camera": "CAMERA", "uav": "UAV", "drone": "UAV", "static": "STATIC", "post": "STATIC",
		"observation post": "STATIC",
	}
	observations = map[string]string{
		"heard": "HEARD", "saw": "SAW", "seen": "SAW", "heard and saw": "SAW", "recorded": "RECORDED", "found": "FOUND",
	}
	// confidences: what the ear alone says is less sure than what was seen or recorded; what is found is old.
	confidences = map[string]treaty.PPM{"HEARD": 700_000, "SAW": 900_000, "RECORDED": 900_000, "FOUND": 600_000}
)

// report makes a detection of one row.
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
	at, wrong := hoursOf(hours, c.usual(r["offset"], date), iso)
	if err == nil && wrong == nil {
		var zone localtime.Zone
		if zone, err = c.zoneOf(at.offset, r["offset"]); err == nil {
			d.Time, offset, err = when(date, at, zone, c.Watch, received)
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
		belief.Doubt(&d)
	}
	belief.DropUnlikely(&d)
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
	wrote(&d, r, date, at)
	return d, d.Check()
}

// wrote keeps the observer's own words for what became numbers. Plain numbers and times of UTC stand in the detection
// as they are.
func wrote(d *treaty.Detection, r row, date string, at span) {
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
		d.AddOriginal(treaty.Original{Field: "human.count_min", Value: r["count"]}) // where there is one
	}
}

// usual is the offset of times that state none, as far as it can be told: by the row, or else by the configuration.
func (c Decoder) usual(column, date string) string {
	if column != "" || c.Zone == "" {
		return cmp.Or(column, c.Offset)
	}
	zone, _ := localtime.Read("", c.Zone)
	noon, _ := day(date) // what is wrong with them is said elsewhere
	offset, err := zone.Offset(noon.Add(12 * time.Hour))
	if err != nil {
		return ""
	}
	return localtime.Text(offset)
}

// shortened is a text as far as a detection holds it. All of it stays in the raw log.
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

// sensorOf is the name of an observer among sensors.
func sensorOf(name string) treaty.SensorID {
	name = strings.Join(strings.Fields(name), " ")
	if name == "" || strings.Contains(name, ":") {
		return treaty.SensorID(name)
	}
	return treaty.SensorID("observer:" + name)
}

// pose is where the observer stood: as the row says, or as the configuration does for the name.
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

// CheckOffset refuses what is not an offset from UTC; "" is none.
func CheckOffset(s string) error {
	_, err := localtime.Read(s, "")
	return err
}
