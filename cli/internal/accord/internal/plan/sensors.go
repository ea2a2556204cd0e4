package plan

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"truceline/sensorio/table"
	"truceline/sensorio/textio"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

const (
	// MaxFile is the maximum size in bytes of a sensor list: enough for maxSensors rows of 300 bytes.
	MaxFile    = 16 << 20
	maxSensors = 50_000
	// maxProblems is the maximum number of bad rows that an error lists.
	maxProblems = 10
)

// Sensors is a planned sensor layout, as read from a CSV file.
type Sensors struct {
	Microphones []scenario.Microphone
	// Radars are the weapon radars. The file does not give their direction, so newField points them at the line.
	Radars    []scenario.Radar
	AirRadars []scenario.Radar
	// Others counts the rows of other sensors, which a plan leaves out.
	Others int
	// Ignored describes the columns that were not read.
	Ignored []string
}

// columnNames maps the names that a header may use, in lower case and without spaces or units, to the columns.
var columnNames = map[string]string{
	"nation": "nation", "country": "nation", "owner": "nation", "nationcode": "nation", "countrycode": "nation",
	"lat": "lat", "latitude": "lat", "latdeg": "lat", "latitudedeg": "lat", "y": "lat",
	"lon": "lon", "long": "lon", "lng": "lon", "longitude": "lon", "londeg": "lon", "longitudedeg": "lon", "x": "lon",
	"kind": "kind", "type": "kind", "modality": "kind", "sensortype": "kind",
	"classifier": "classifier", "classifies": "classifier", "hasclassifier": "classifier",
	"mast": "mast_m", "mastm": "mast_m", "mastheight": "mast_m", "mastheightm": "mast_m",
	"range": "range_km", "rangekm": "range_km",
	"transmithours": "transmit_hours", "transmittinghours": "transmit_hours", "transmithoursperday": "transmit_hours",
	"transmittinghoursperday": "transmit_hours",
}

// findColumns returns the index of each known column.
func findColumns(header []string) (map[string]int, error) {
	at := map[string]int{}
	var problems []string
	for i, cell := range header {
		if unit := strings.IndexAny(cell, "(["); unit >= 0 {
			cell = cell[:unit]
		}
		column, known := columnNames[letters(cell)]
		if first, twice := at[column]; twice {
			problems = append(problems, fmt.Sprintf("both %q and %q give the %s", header[first], header[i], column))
		}
		if known {
			at[column] = i
		}
	}
	for _, column := range []string{"nation", "lat", "lon"} {
		if _, ok := at[column]; !ok {
			problems = append(problems, "there is no column "+column)
		}
	}
	if len(problems) > 0 {
		return at, errors.New(strings.Join(problems, ", "))
	}
	return at, nil
}

func ignoredColumns(header []string) (ignored []string) {
	for _, heading := range header {
		if at, _ := findColumns([]string{heading}); len(at) == 0 && heading != "" {
			ignored = append(ignored, fmt.Sprintf("column %q", heading))
		}
	}
	return ignored
}

// letters returns the letters of a text, in lower case.
func letters(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, s)
}

// ReadSensors reads a table with the columns nation, lat, lon and optionally kind, classifier, mast_m, range_km and
// transmit_hours. A nation is written as its code or as its name in `members`. If `members` is empty, every code is
// accepted.
func ReadSensors(b []byte, members []treaty.Member) (*Sensors, error) {
	if err := textio.Foreign(b); err != nil || bytes.HasPrefix(b, []byte("PK\x03\x04")) {
		return nil, errors.New("this is not a text file: open it in a spreadsheet program and save the sheet as CSV")
	}
	var headerErr error // the error of the row that most resembles a header
	mostKnown := 0
	rows := textio.TableOf(b, textio.Table{
		// The columns that are used are ASCII, so a wrong guess at the code page can garble only ignored columns.
		Limit: table.MaxRow, CodePage: "windows-1252",
		Header: func(cells []string) (int, error) {
			at, err := findColumns(cells)
			if len(at) > mostKnown {
				mostKnown, headerErr = len(at), err
			}
			return len(at), err
		},
	})
	list := new(Sensors)
	var problems []error
	for count := 0; ; count++ {
		row, err := rows.Next()
		switch {
		case errors.Is(err, io.EOF):
			return list.finish(problems)
		case err != nil && headerErr != nil:
			return nil, fmt.Errorf("header: %w: the first row must name the columns nation, lat and lon", headerErr)
		case err != nil:
			return nil, err
		case count == maxSensors:
			return nil, fmt.Errorf("more than %d sensors: plan the line in parts", maxSensors)
		}
		if count == 0 {
			list.Ignored = ignoredColumns(row.Header)
		}
		if err := list.take(row, members); err != nil {
			problems = append(problems, fmt.Errorf("line %d: %w", row.Line, err))
		}
	}
}

func (s *Sensors) finish(problems []error) (*Sensors, error) {
	if more := len(problems) - maxProblems; more > 0 {
		problems = append(problems[:maxProblems], fmt.Errorf("and %d more", more))
	}
	if len(problems) > 0 {
		return nil, errors.Join(problems...)
	}
	if len(s.Microphones) == 0 {
		return nil, errors.New("no microphones: write one row for each, below the header nation,lat,lon")
	}
	return s, nil
}

func (s *Sensors) take(row textio.Row, members []treaty.Member) error {
	if row.Err != nil {
		return row.Err
	}
	if len(row.Cells) > len(row.Header) && slices.ContainsFunc(row.Cells[len(row.Header):], isFilled) {
		return fmt.Errorf("%d cells under a header of %d: with decimal commas, separate the cells by semicolons",
			len(row.Cells), len(row.Header))
	}
	at, _ := findColumns(row.Header) // cannot fail: ReadSensors has accepted this header
	cell := func(column string) string {
		if i, ok := at[column]; ok && i < len(row.Cells) {
			return row.Cells[i]
		}
		return ""
	}
	m := scenario.Microphone{ID: treaty.SensorID(fmt.Sprintf("line %d", row.Line))}
	var isWeaponRadar, isAirRadar bool
	switch kind := letters(cell("kind")); kind {
	case "", "microphone", "mic", "acoustic":
	case "array", "acousticarray", "microphonearray":
		m.Array = true
	case "recorder":
		m.Recorder = true
	case "weaponradar", "weaponlocatingradar", "counterbatteryradar", "wlr":
		isWeaponRadar = true
	case "radar", "airradar":
		isAirRadar = true
	case "camera", "rf", "passiverf", "seismic", "infrasound", "observer", "human", "satellite":
		s.Others++
		return nil
	default:
		return fmt.Errorf("kind %q: use microphone, array, weapon radar or air radar; "+
			"camera, rf, seismic and observer are left out", cell("kind"))
	}
	switch strings.ToLower(cell("classifier")) {
	case "", "yes", "y", "true", "1":
	case "no", "n", "false", "0", "none":
		m.Recorder = true
	default:
		return fmt.Errorf("classifier %q: write yes or no", cell("classifier"))
	}
	var nationErr, latErr, lonErr error
	m.Nation, nationErr = nationOf(cell("nation"), members)
	m.At.LatE7, latErr = degrees("lat", cell("lat"), "N", "S", 90)
	m.At.LonE7, lonErr = degrees("lon", cell("lon"), "E", "W", 180)
	for _, err := range []error{nationErr, latErr, lonErr} {
		if err != nil {
			return err
		}
	}
	var err error
	switch radar := (scenario.Radar{ID: m.ID, Nation: m.Nation, At: m.At}); {
	case isWeaponRadar:
		radar.Duty, err = dutyOf(cell("transmit_hours"))
		s.Radars = append(s.Radars, radar)
	case isAirRadar:
		radar.MastM, radar.RangeM, err = airRadarOf(cell("mast_m"), cell("range_km"))
		s.AirRadars = append(s.AirRadars, radar)
	default:
		s.Microphones = append(s.Microphones, m)
	}
	return err
}

func isFilled(cell string) bool { return cell != "" }

func nationOf(cell string, members []treaty.Member) (treaty.Nation, error) {
	code := treaty.Nation(strings.ToUpper(cell))
	for _, m := range members {
		if m.Nation == code || cell != "" && strings.EqualFold(m.Name, cell) {
			return m.Nation, nil
		}
	}
	if len(members) > 0 {
		return "", fmt.Errorf("nation %q is not a member of the accord: use a code such as %s", cell, members[0].Nation)
	}
	if !code.Valid() {
		return "", fmt.Errorf("nation %q is not a code of three letters, such as POL", cell)
	}
	return code, nil
}

// degrees reads decimal degrees, with a sign or the letter of a hemisphere, in units of 1e-7 degree.
func degrees(column, cell, positive, negative string, limit int64) (int64, error) {
	s := strings.NewReplacer("°", "", " ", "", "\u00a0", "", "\u2212", "-", "+", "").Replace(strings.ToUpper(cell))
	if bare := strings.Trim(s, negative); bare != s {
		s = "-" + bare
	} else {
		s = strings.Trim(s, positive)
	}
	v, err := table.Decimal(s, 7)
	// Reject degrees and minutes: with the symbols stripped, 48° 1.5 would read as 481.5, and 4° 1.5 as 41.5.
	if err != nil || max(v, -v) > limit*1e7 || numbersIn(cell) > 1 {
		return 0, fmt.Errorf("%s %q: write decimal degrees from -%d to %d, such as 48.0123", column, cell, limit, limit)
	}
	return v, nil
}

func numbersIn(cell string) int {
	return len(strings.FieldsFunc(cell, func(r rune) bool { return !strings.ContainsRune("0123456789.,", r) }))
}
