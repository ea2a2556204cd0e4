// Package firms reads the fires (hot spots) that NASA's FIRMS service detects with the satellite instruments MODIS and
// VIIRS. It accepts the CSV of the area API, of the 24-hour and 7-day files, and of the country archives.
// docs/integrators/formats.md says how a row becomes a detection.
//
// It finds columns by name, and accepts the known spellings of times (0112, 112, 01:12) and confidences (l, low, 30). A
// bad row is an error that names the column, and does not affect other rows.
//
// A row gives a pixel and a minute, in UTC. Volcanoes and other permanent heat are not fires.
package firms

import (
	"errors"
	"strings"
	"time"

	"truceline/sensorio/table"
	"truceline/treaty"
)

// Table describes the columns of a FIRMS table. The required columns also guard against a wrong API key: FIRMS then
// answers with status 200 and an error text, which is rejected because it lacks these columns.
var Table = &table.Kind{
	Name: "firms", About: "NASA FIRMS hot spots: CSV tables of VIIRS and MODIS", Version: 1,
	Columns: []string{
		"latitude", "longitude", "acq_date", "acq_time", "scan", "track", "satellite", "confidence",
		"frp",
	},
	Optional: []string{"bright_ti4", "brightness", "instrument", "daynight", "type"},
	Check: func(has func(string) bool) error {
		if has("bright_ti4") == has("brightness") {
			return errors.New("need either bright_ti4 (VIIRS) or brightness (MODIS)")
		}
		return nil
	},
	Row: row,
}

// MediaType marks FIRMS tables: a header line and rows.
const MediaType = "text/csv; profile=firms"

func row(r *table.Row) treaty.Detection {
	modis := r.Has("brightness")
	bright, instrument := "bright_ti4", "VIIRS"
	if modis {
		bright, instrument = "brightness", "MODIS"
	}
	if said := r.Text("instrument"); said != "" {
		instrument = said
	}
	pos := treaty.Position{LatE7: r.Decimal("latitude", 7), LonE7: r.Decimal("longitude", 7)}
	t := &treaty.ThermalPixel{
		Position: pos, ScanM: r.Decimal("scan", 3), TrackM: r.Decimal("track", 3), BrightMK: r.Decimal(bright, 3),
		FRPkW:     r.Decimal("frp", 3),
		Satellite: satellite(r.Text("satellite")),
	}
	if t.Satellite == "" {
		r.Bad("satellite", "is empty")
	}
	switch dn := strings.ToUpper(r.Text("daynight")); dn {
	case "D":
		t.Day = true
	case "N", "":
	default:
		r.Bad("daynight", "%q is neither D nor N", dn)
	}
	class := treaty.ClassThermal
	switch k := r.Text("type"); k {
	case "", "0":
	case "1", "2", "3": // volcano, other static source on land, offshore: permanent heat sources
		class = treaty.ClassOther
	default:
		r.Bad("type", "%q is not 0 to 3", k)
	}
	at, sigma := acquisitionTime(r)
	d := treaty.Detection{
		Sensor: treaty.SensorID("firms:" + t.Satellite + "/" + instrument), Modality: treaty.ModalitySatellite,
		Time: treaty.TimeQuantity{Value: at, SigmaNs: int64(sigma)}, TimeSource: treaty.TimeGNSS,
		// The position is the centre of the satellite's pixel. Its sigma is that of a uniform distribution over the
		// pixel's longer side.
		Pose:  treaty.Pose{Position: pos, SigmaMm: max(1, max(t.ScanM, t.TrackM)*1000*289/1000)},
		Class: class, Confidence: confidence(r, modis), Thermal: t,
	}
	if said := r.Text("confidence"); said > ":" { // begins with a letter, so it is not a percentage
		d.AddOriginal(treaty.Original{Field: "confidence", Value: said})
	}
	return d
}

// satellite returns the canonical name for the various spellings of a satellite's name.
func satellite(s string) string {
	switch strings.ToUpper(s) {
	case "N", "NPP", "SUOMI NPP":
		return "NPP"
	case "N20", "1", "J1", "NOAA-20":
		return "N20"
	case "N21", "2", "J2", "NOAA-21":
		return "N21"
	case "T", "TERRA":
		return "Terra"
	case "A", "AQUA":
		return "Aqua"
	}
	return s
}

// acquisitionTime returns a row's time and its sigma. FIRMS usually truncates times to the minute, so the result is the
// middle of that minute. For a row that does give seconds, the result is the middle of that second.
func acquisitionTime(r *table.Row) (t treaty.Time, sigma time.Duration) {
	date, clock := r.Text("acq_date"), r.Text("acq_time")
	day, err := time.Parse("2006-01-02", date)
	if err != nil {
		r.Bad("acq_date", "%q is not YYYY-MM-DD", date)
	} else if y := day.Year(); y < 1999 || y > 2100 { // Terra was launched in 1999; far years overflow treaty.Time
		r.Bad("acq_date", "the year %d is not of a satellite that FIRMS reads", y)
	}
	h, m, s := "", "", "0"
	if parts := strings.Split(clock, ":"); len(parts) > 1 && len(parts) <= 3 {
		h, m = parts[0], parts[1]
		if len(parts) == 3 {
			s = parts[2]
		}
	} else if len(parts) == 1 && len(clock) >= 1 && len(clock) <= 4 {
		clock = strings.Repeat("0", 4-len(clock)) + clock
		h, m = clock[:2], clock[2:]
	}
	hh, err1 := parseTwoDigits(h, 23)
	mm, err2 := parseTwoDigits(m, 59)
	ss, err3 := parseTwoDigits(s, 59)
	if errors.Join(err1, err2, err3) != nil {
		r.Bad("acq_time", "%q is not HHMM, HH:MM or HH:MM:SS", clock)
	}
	at := day.Add(time.Duration(hh)*time.Hour + time.Duration(mm)*time.Minute + time.Duration(ss)*time.Second)
	if ss != 0 {
		return treaty.TimeOf(at.Add(500 * time.Millisecond)), 289 * time.Millisecond
	}
	return treaty.TimeOf(at.Add(30 * time.Second)), 17_321 * time.Millisecond // 60 s / sqrt(12)
}

func parseTwoDigits(s string, most int) (v int, err error) {
	if s == "" || len(s) > 2 {
		return 0, errors.New("not a number of one or two digits")
	}
	for _, c := range []byte(s) {
		if c < '0' || c > '9' {
			return 0, errors.New("not a number")
		}
		v = v*10 + int(c-'0')
	}
	if v > most {
		return 0, errors.New("too large")
	}
	return v, nil
}

// confidence returns a row's confidence. The satellite instrument VIIRS states it as a word, and MODIS as a percentage.
func confidence(r *table.Row, modis bool) treaty.PPM {
	s := r.Text("confidence")
	switch strings.ToLower(s) {
	case "l", "low":
		return 300_000
	case "n", "nominal":
		return 700_000
	case "h", "high":
		return 950_000
	}
	if v, err := table.Decimal(s, 0); modis && err == nil && v >= 0 && v <= 100 {
		return treaty.PPM(v * 10_000)
	}
	r.Bad("confidence", "%q is neither l, n, h nor, for MODIS, 0 to 100", s)
	return 0
}
