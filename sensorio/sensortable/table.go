// Package sensortable reads the table of sensors that serves both as a planned layout and as a nation's inventory.
package sensortable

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
)

const (
	// MaxFile is the maximum size in bytes of a table: enough for maxRows rows of 300 bytes.
	MaxFile = 16 << 20
	maxRows = 50_000
	// maxProblems is the maximum number of bad rows that an error lists.
	maxProblems = 10
)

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

	"sensor": "sensor", "hears": "hears_km", "hearskm": "hears_km", "height": "height_m", "heightm": "height_m",
	"posesigma": "pose_sigma_m", "posesigmam": "pose_sigma_m", "mobile": "mobile",
}

// columnOf returns the column that a heading names, or "".
func columnOf(heading string) string {
	if unit := strings.IndexAny(heading, "(["); unit >= 0 {
		heading = heading[:unit]
	}
	return columnNames[letters(heading)]
}

// findColumns returns the index of nation, lat, lon and each optional column that the header has.
func findColumns(header, optional []string) (map[string]int, error) {
	required := []string{"nation", "lat", "lon"}
	at := map[string]int{}
	var problems []string
	for i, heading := range header {
		column := columnOf(heading)
		if first, twice := at[column]; twice {
			problems = append(problems, fmt.Sprintf("both %q and %q give the %s", header[first], heading, column))
		}
		if slices.Contains(required, column) || slices.Contains(optional, column) {
			at[column] = i
		}
	}
	for _, column := range required {
		if _, ok := at[column]; !ok {
			problems = append(problems, "there is no column "+column)
		}
	}
	if len(problems) > 0 {
		return at, errors.New(strings.Join(problems, ", "))
	}
	return at, nil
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

// Read calls `take` for each row of a table with the columns nation, lat, lon and any of `optional`. It returns the
// headings of the other columns. The error lists the bad rows by their lines.
func Read(b []byte, optional []string, take func(Row) error) (ignored []string, err error) {
	if err := textio.Foreign(b); err != nil || bytes.HasPrefix(b, []byte("PK\x03\x04")) {
		return nil, errors.New("this is not a text file: open it in a spreadsheet program and save the sheet as CSV")
	}
	var headerErr error // the error of the row that most resembles a header
	mostKnown := 0
	rows := textio.TableOf(b, textio.Table{
		// A wrong guess at the code page can garble only names, because the other cells that are used are ASCII.
		Limit: table.MaxRow, CodePage: "windows-1252",
		Header: func(cells []string) (int, error) {
			at, err := findColumns(cells, optional)
			if len(at) > mostKnown {
				mostKnown, headerErr = len(at), err
			}
			return len(at), err
		},
	})
	var problems []error
	for count := 0; ; count++ {
		row, err := rows.Next()
		switch {
		case errors.Is(err, io.EOF):
			if more := len(problems) - maxProblems; more > 0 {
				problems = append(problems[:maxProblems], fmt.Errorf("and %d more", more))
			}
			return ignored, errors.Join(problems...)
		case err != nil && headerErr != nil:
			return nil, fmt.Errorf("header: %w: the first row must name the columns nation, lat and lon", headerErr)
		case err != nil:
			return nil, err
		case count == maxRows:
			return nil, fmt.Errorf("more than %d sensors: divide the table", maxRows)
		}
		at, _ := findColumns(row.Header, optional) // cannot fail: the table has accepted this header
		if count == 0 {
			ignored = slices.DeleteFunc(slices.Clone(row.Header), func(heading string) bool {
				_, used := at[columnOf(heading)]
				return used || heading == ""
			})
		}
		switch err = row.Err; {
		case err != nil:
		case row.CheckWidth() != nil:
			err = fmt.Errorf("%d cells under a header of %d: with decimal commas, separate the cells by semicolons",
				len(row.Cells), len(row.Header))
		default:
			err = take(Row{row.Line, row.Cells, at})
		}
		if err != nil {
			problems = append(problems, fmt.Errorf("line %d: %w", row.Line, err))
		}
	}
}
