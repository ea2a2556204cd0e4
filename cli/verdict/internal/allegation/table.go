// Package allegation reads lists of alleged violations, as CSV or XLSX. Column names and the kinds of weapon may be in
// any of the six languages. A row that cannot be read carries its error, so that the other rows are still answered.
package allegation

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/xuri/excelize/v2"

	"truceline/sensorio/textio"
)

// MaxFile bounds a list, and a workbook when it is unpacked.
const MaxFile = 64 << 20

// Table is a list as it was written.
type Table struct {
	Header []string
	Rows   [][]string
	Comma  rune

	columns map[string]int
}

// headings are the names of each column in lower case. A heading may go on after its first word: "Time (UTC)".
var headings = map[string]string{
	"date":  "date day дата день datum tag data dzień jour",
	"time":  "time datetime when час время heure zeit uhrzeit czas godzina",
	"place": "place location settlement village town місце населений место населённый населенный lieu localité ort miejsce miejscowość",
	"lat":   "lat latitude широта breite szerokość",
	"lon":   "lon lng long longitude довгота долгота länge długość",
	"kind":  "kind weapon type вид тип зброя оружие arme art waffe rodzaj broń",
	"party": "accused party side by сторона звинувачена обвиняемая partie accusé partei beschuldigte strona oskarżona",
}

func wordsOf(s string) []string {
	return strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return !unicode.IsLetter(r) })
}

func columnsOf(header []string) (columns map[string]int, err error) {
	columns = map[string]int{}
	for i, cell := range slices.Backward(header) { // the first of a name counts
		for name, all := range headings {
			if w := wordsOf(cell); len(w) > 0 && slices.Contains(strings.Fields(all), w[0]) {
				columns[name] = i
			}
		}
	}
	has := func(name string) bool { _, ok := columns[name]; return ok }
	if !has("time") && !has("date") || !has("place") && (!has("lat") || !has("lon")) {
		err = errors.New("the header needs the columns time and place (or lat and lon); kind and accused are optional")
	}
	return columns, err
}

// Read reads a list. codePage names the encoding of a CSV file that is not Unicode, or is empty.
func Read(b []byte, codePage string) (t *Table, err error) {
	if bytes.HasPrefix(b, []byte("PK\x03\x04")) {
		t, err = readWorkbook(b)
	} else {
		t, err = readCSV(b, codePage)
	}
	if err != nil {
		return nil, err
	}
	if len(t.Rows) == 0 {
		return nil, errors.New("the list has no rows below its header")
	}
	t.columns, err = columnsOf(t.Header)
	return t, err
}

func readCSV(b []byte, codePage string) (*Table, error) {
	if err := textio.Foreign(b); err != nil {
		return nil, err
	}
	b, err := textio.Decode(b, codePage)
	if err != nil {
		return nil, err
	}
	rows := textio.NewTable(bytes.NewReader(b), textio.Table{
		Limit: 1 << 16,
		Header: func(cells []string) (int, error) {
			columns, err := columnsOf(cells)
			return len(columns), err
		},
	})
	for t := new(Table); ; {
		row, err := rows.Next()
		if errors.Is(err, io.EOF) {
			return t, nil
		}
		if err == nil && row.Err != nil {
			err = fmt.Errorf("line %d: %w", row.Line, row.Err)
		}
		if err != nil {
			return nil, err
		}
		t.Header, t.Comma, t.Rows = row.Header, rune(row.Comma), append(t.Rows, row.Cells)
	}
}

// readWorkbook reads the one sheet that has the columns. Dates stay the numbers that the workbook stores.
func readWorkbook(b []byte) (t *Table, err error) {
	defer func() {
		if p := recover(); p != nil { // excelize panics on some inconsistent sheets
			t, err = nil, fmt.Errorf("the workbook is corrupt: open it and save it again (%v)", p)
		}
	}()
	f, err := excelize.OpenReader(bytes.NewReader(b), excelize.Options{UnzipSizeLimit: MaxFile, UnzipXMLSizeLimit: MaxFile})
	if err != nil {
		return nil, fmt.Errorf("the workbook cannot be read: %w; save it as .xlsx or CSV", err)
	}
	defer f.Close()
	props, err := f.GetWorkbookProps()
	if err != nil {
		return nil, err
	}
	for _, sheet := range f.GetSheetList() {
		rows, err := f.GetRows(sheet, excelize.Options{RawCellValue: true})
		if err != nil {
			return nil, fmt.Errorf("sheet %q: %w", sheet, err)
		}
		rows = slices.DeleteFunc(rows, func(cells []string) bool { return strings.TrimSpace(strings.Join(cells, "")) == "" })
		at := slices.IndexFunc(rows[:min(len(rows), 20)], func(cells []string) bool {
			_, err := columnsOf(cells)
			return err == nil
		})
		switch {
		case at < 0:
		case t != nil:
			return nil, fmt.Errorf("sheet %q is a second list: save each sheet as a file", sheet)
		default:
			t = &Table{Header: rows[at], Rows: rows[at+1:], Comma: ','}
			t.formatDates(props.Date1904 != nil && *props.Date1904)
		}
	}
	if t == nil {
		_, err = columnsOf(nil)
	}
	return t, err
}

// formatDates replaces the numbers in the columns of date and time by text.
func (t *Table) formatDates(from1904 bool) {
	columns, _ := columnsOf(t.Header)
	for _, name := range []string{"date", "time"} {
		i, ok := columns[name]
		for _, row := range t.Rows {
			if !ok || i >= len(row) {
				continue
			}
			days, err := strconv.ParseFloat(row[i], 64)
			at, errDate := excelize.ExcelDateToTime(days, from1904)
			switch at = at.Round(time.Second); {
			case err != nil || errDate != nil || days >= 1 && days < 10_000:
			case days < 1:
				row[i] = time.Time{}.Add(time.Duration(days * 24 * float64(time.Hour))).Round(time.Second).Format(time.TimeOnly)
			case days == math.Trunc(days):
				row[i] = at.Format(time.DateOnly)
			default:
				row[i] = at.Format(time.DateTime)
			}
		}
	}
}

func (t *Table) cell(row []string, column string) string {
	if i, ok := t.columns[column]; ok && i < len(row) {
		return strings.TrimSpace(row[i])
	}
	return ""
}
