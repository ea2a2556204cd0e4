package observer

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"truceline/treaty"
)

// excelize reads workbooks. It believes the sizes that a zip file declares, and makes all cells up to the last one of a
// row, so measure looks at a workbook first.
const (
	maxUnpacked = 16 << 20 // of all that is in a workbook: 4,096 rows of 2 KiB, and pictures
	maxElements = 400_000
	maxParts    = 256
	maxRow      = 16_384
	maxMerged   = 1000
	maxCells    = 200_000 // of a sheet, up to the last of each row
)

// measure refuses a workbook that would take more memory than its reports can need. strikes: something in it may be
// struck out.
func measure(b []byte) (strikes bool, err error) {
	z, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		return false, err
	}
	if len(z.File) > maxParts {
		return false, fmt.Errorf("%w: %d files inside, at most %d", treaty.ErrTooLarge, len(z.File), maxParts)
	}
	left, elements := int64(maxUnpacked), 0
	for _, f := range z.File {
		r, err := f.Open()
		if err != nil {
			return false, fmt.Errorf("%s: %w", f.Name, err)
		}
		part, err := io.ReadAll(io.LimitReader(r, left+1))
		if err = errors.Join(err, r.Close()); err != nil && int64(len(part)) <= left {
			return false, fmt.Errorf("%s: %w", f.Name, err)
		}
		if left -= int64(len(part)); left < 0 {
			return false, fmt.Errorf("%w: over %d bytes unpacked: take pictures out, or split it", treaty.ErrTooLarge,
				maxUnpacked)
		}
		if !bytes.HasPrefix(bytes.TrimLeft(part, "\xef\xbb\xbf \t\r\n"), []byte{'<'}) {
			if bytes.HasPrefix(part, []byte("\xff\xfe")) || bytes.HasPrefix(part, []byte("\xfe\xff")) {
				return false, fmt.Errorf("%s is in UTF-16: save the workbook again", f.Name)
			}
			continue // a picture
		}
		if elements += bytes.Count(part, []byte{'<'}); elements > 2*maxElements {
			return false, fmt.Errorf("%w: over %d elements inside: split it", treaty.ErrTooLarge, maxElements)
		}
		strikes = strikes || canStrike(part)
		if err := extent(part); err != nil {
			return false, fmt.Errorf("%s: %w", f.Name, err)
		}
	}
	return strikes, nil
}

// reference is a cell's name, or a row's number.
var reference = regexp.MustCompile(`^([A-Za-z]{0,3})(\d{0,7})$`)

// extent refuses a sheet whose last cells are far away, XML that breaks off, and a formula that was never computed: the
// library reads it as an empty text.
func extent(part []byte) error {
	d := xml.NewDecoder(bytes.NewReader(part))
	// names of cells are ASCII in all of them
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	cells, last, merged := 0, 0, 0
	cell, formula := "", false
	for {
		tok, err := d.RawToken()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if end, ok := tok.(xml.EndElement); ok && end.Name.Local == "c" && formula {
			return fmt.Errorf("cell %s: a formula without its result: open the workbook in a spreadsheet program and save it", cell)
		}
		e, ok := tok.(xml.StartElement)
		if ok && (e.Name.Local == "f" || e.Name.Local == "v") {
			formula = e.Name.Local == "f"
		}
		if ok && e.Name.Local == "mergeCell" {
			if merged++; merged > maxMerged { // the library looks through all of them for each cell
				return fmt.Errorf("%w: over %d merged cells: unmerge them", treaty.ErrTooLarge, maxMerged)
			}
		}
		if !ok || e.Name.Local != "row" && e.Name.Local != "c" {
			continue
		}
		if last++; e.Name.Local == "row" {
			last = 0
		}
		cell, formula = "", false
		for _, a := range e.Attr {
			m := reference.FindStringSubmatch(a.Value)
			if a.Name.Local != "r" || m == nil {
				continue
			}
			if row, _ := strconv.Atoi(m[2]); row > maxRow {
				return fmt.Errorf("%w: a row %d, at most %d: delete the empty rows at its end", treaty.ErrTooLarge, row,
					maxRow)
			}
			if cell = a.Value; m[1] != "" {
				column, err := excelize.ColumnNameToNumber(m[1])
				if err != nil {
					return err
				}
				cells += max(0, column-last)
				last = column
			}
		}
		if cells++; cells > maxCells {
			return fmt.Errorf("%w: over %d cells: delete the empty columns and rows at its end", treaty.ErrTooLarge,
				maxCells)
		}
	}
}

// workbook reads the reports of all sheets that have the columns, and calls skip for other sheets with content.
func (c Decoder) workbook(b []byte, skip func(sheet string)) (out []entry, err error) {
	strikes, err := measure(b)
	if err != nil {
		return nil, err
	}
	defer func() {
		if p := recover(); p != nil { // of the library, over a sheet that contradicts itself
			out, err = nil, fmt.Errorf("it is damaged: open it in a spreadsheet program and save it again (%v)", p)
		}
	}()
	f, err := excelize.OpenReader(bytes.NewReader(b),
		excelize.Options{UnzipSizeLimit: maxUnpacked, UnzipXMLSizeLimit: maxUnpacked})
	if errors.Is(err, io.EOF) {
		return nil, errors.New("it is not a complete workbook: open it in a spreadsheet program and save it as .xlsx")
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	props, err := f.GetWorkbookProps()
	if err != nil {
		return nil, err
	}
	old := props.Date1904 != nil && *props.Date1904
	found := false
	var looked []string
	var wrong error
	for _, name := range f.GetSheetList() {
		visible, err := f.GetSheetVisible(name)
		if err != nil || !visible && c.Hidden == SkipRows {
			continue
		}
		table, err := rowsIn(f, name)
		if err != nil {
			return nil, fmt.Errorf("sheet %q: %w", name, err)
		}
		at, columns, err := headerIn(table)
		if !visible && c.Hidden == "" {
			if columns != nil && err == nil && len(table) > at+1 {
				out = append(out,
					entry{err: fmt.Errorf("sheet %q has reports and is hidden: show it, delete it, or set hidden to read or skip", name)})
			}
			continue
		}
		looked = append(looked, strconv.Quote(name))
		if err != nil {
			wrong = errors.Join(wrong, fmt.Errorf("sheet %q: %w", name, err))
			continue
		}
		if columns == nil {
			if len(table) > 0 {
				skip(name)
			}
			continue
		}
		found = true
		if len(table)-at > maxReports {
			return nil, fmt.Errorf("%w: sheet %q has over %d reports: split it", treaty.ErrTooLarge, name, maxReports)
		}
		s := sheet{Decoder: c, f: f, name: name, old: old, strikes: strikes, styles: map[int]*excelize.Style{}}
		out = append(out, numberRows(s.entries(at, table, columns))...)
	}
	switch {
	case wrong != nil:
		return nil, wrong
	case !found && len(out) == 0:
		_, err := header(nil)
		return nil, fmt.Errorf("no sheet has the columns of reports (looked at %s): %w", strings.Join(looked, ", "),
			err)
	}
	return out, nil
}

// rowsIn are a sheet's rows as they are stored. GetRows would leave out those behind an error.
func rowsIn(f *excelize.File, name string) (table [][]string, err error) {
	rows, err := f.Rows(name)
	if err != nil {
		return nil, err
	}
	for rows.Next() {
		cells, err := rows.Columns(excelize.Options{RawCellValue: true})
		if err != nil {
			return nil, err
		}
		table = append(table, cells)
	}
	return table, rows.Close()
}

// headerIn finds the header of a sheet: the row that it is in, from 0, and its columns; nil: there is none.
func headerIn(table [][]string) (at int, columns []string, err error) {
	for i, cells := range table[:min(len(table), 20)] {
		known, err := known(cells)
		if err == nil || known >= 3 {
			columns, err := header(cells)
			return i, columns, err
		}
	}
	return 0, nil, nil
}

// maxBad bounds the cells of a sheet that cannot be read: to name a formula takes long in a large one.
const maxBad = 200

// sheet is one that reports are read from.
type sheet struct {
	Decoder // what it says of rows that are hidden or struck out
	f       *excelize.File
	name    string
	old     bool // days are counted from 1904
	strikes bool // something in the workbook may be struck out
	styles  map[int]*excelize.Style
}

func (s sheet) entries(header int, table [][]string, columns []string) (out []entry) {
	bad := 0
	for i := header + 1; i < len(table); i++ {
		e := entry{row: row{}}
		texts, struck := 0, 0
		var partly error
		for k := range max(len(columns), len(table[i])) {
			cell, err := excelize.CoordinatesToCellName(k+1, i+1)
			text := ""
			if err == nil {
				column := ""
				if k < len(columns) {
					column = columns[k]
				}
				text, err = s.text(cell, column)
			}
			if err == nil {
				err = e.row.set(columns, k, text)
			}
			if text != "" && err == nil {
				var all, part bool
				all, part, err = s.struckOut(cell)
				texts++
				if all {
					struck++
				}
				if part && err == nil {
					partly = errors.Join(partly,
						fmt.Errorf("sheet %q, cell %s is struck out: clear it, or set struck to read", s.name, cell))
				}
			}
			if err != nil {
				e.err = errors.Join(e.err, fmt.Errorf("sheet %q, cell %s: %w", s.name, cell, err))
				if bad++; bad == maxBad {
					return append(out, e, entry{err: fmt.Errorf("sheet %q: %d cells cannot be read: the rows below are left out", s.name, bad)})
				}
			}
		}
		if len(e.row) == 0 && e.err == nil {
			continue
		}
		skip, err := s.unseen(i + 1)
		switch {
		case struck > 0 && struck == texts && s.Struck == SkipRows:
			skip = true
		case struck > 0 && struck == texts:
			err = errors.Join(err,
				fmt.Errorf("sheet %q, row %d is struck out: delete it, or set struck to read or skip", s.name, i+1))
		default:
			err = errors.Join(err, partly)
		}
		if !skip {
			e.err = errors.Join(e.err, err)
			out = append(out, e)
		}
	}
	return out
}

// text is what a cell says, and not how its format shows it: an 8.0122999999999998 was typed as 8.0123, and a date
// shows its day or its month first.
func (s sheet) text(cell, column string) (string, error) {
	raw, err := s.f.GetCellValue(s.name, cell, excelize.Options{RawCellValue: true})
	if err != nil {
		return "", err
	}
	kind, err := s.f.GetCellType(s.name, cell)
	if err != nil {
		return "", err
	}
	if raw = strings.TrimSpace(raw); raw == "" {
		formula, err := s.f.GetCellFormula(s.name, cell)
		if err == nil && formula != "" && kind != excelize.CellTypeFormula { // that is a text, and may be empty
			err = fmt.Errorf("%s: the formula %.40q has no result in it: open the workbook in a spreadsheet program and save it", column, formula)
		}
		return "", err
	}
	v, notNumber := strconv.ParseFloat(raw, 64)
	if kind == excelize.CellTypeDate {
		if v, notNumber = s.serial(raw); notNumber != nil {
			return raw, nil // with an offset, as text may have it
		}
	}
	switch {
	case kind == excelize.CellTypeError:
		return "", fmt.Errorf("%s: it holds an error: %s", column, raw)
	case notNumber != nil || kind != excelize.CellTypeUnset && kind != excelize.CellTypeNumber &&
		kind != excelize.CellTypeDate:
		return raw, nil
	}
	shown, err := s.shows(cell)
	if err != nil {
		return "", err
	}
	dated := shown != "" || kind == excelize.CellTypeDate
	// Spreadsheets know 15 digits, and store 17.
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'e', 14, 64), 64)
	form := map[string]string{"date": dayForm, "time": "15:04:05", "datetime": dayForm + " 15:04:05"}[column]
	switch {
	case dated && form == "":
		shown, _ := s.f.GetCellValue(s.name, cell)
		return "", fmt.Errorf("%s: the spreadsheet converted the input to the date or time %q: "+
			"format the column as text, and type it again", column, shown)
	case column == "time" && dated && v >= 1 && v == float64(int64(v)):
		return "", fmt.Errorf("%s: %v was typed where a time is shown: type it as 10:25", column, v)
	case form == "", column == "time" && v >= 1 && !dated, column != "time" && (v < 61 || v > 200_000): // 1025 is a time as soldiers write it
		return strconv.FormatFloat(v, 'f', -1, 64), nil
	case column == "time" && v >= 1 && v < 61 && !strings.ContainsAny(shown, "dy"): // 24:30 was typed, and no day
		minutes := int(math.Round(v * 24 * 60))
		return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60), nil
	case column == "time" && v >= 1, column == "date" && strings.Contains(shown, "h"):
		form = dayForm + " 15:04:05" // moment holds it against the row's other cells
	}
	t, err := excelize.ExcelDateToTime(v, s.old)
	if err != nil {
		return "", err
	}
	// A full minute is one that was typed: its seconds are not known.
	return strings.TrimSuffix(t.Round(1e9).Format(form), ":00"), nil
}

const dayForm = "2006-01-02"

// serial is the number that stands for a date or a time in ISO 8601, with which workbooks in the strict form have them.
func (s sheet) serial(text string) (float64, error) {
	first := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
	if s.old {
		first = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	var t time.Time
	var err error
	for _, form := range []string{"15:04:05", dayForm, "2006-01-02T15:04:05"} {
		if t, err = time.Parse(form, text); err == nil {
			break
		}
	}
	if t.Year() == 0 { // a time alone
		return t.Sub(t.Truncate(24*time.Hour)).Hours() / 24, err
	}
	return t.Sub(first).Hours() / 24, err
}

// dateLetters stand in formats of dates and times; quoted texts, colours and conditions do not count.
var (
	dateLetters = regexp.MustCompile(`(?i)[dmyhs]`)
	notFormat   = regexp.MustCompile(`"[^"]*"|\\.|_.|\[(?i:[^hms\]][^\]]*)\]`)
)

// shows are the letters of days and hours with which a cell's format shows its number, in small ones; "": as a number.
func (s sheet) shows(cell string) (string, error) {
	style, err := s.style(cell)
	if err != nil || style == nil {
		return "", err
	}
	if style.CustomNumFmt != nil {
		format := notFormat.ReplaceAllString(*style.CustomNumFmt, "")
		return strings.ToLower(strings.Join(dateLetters.FindAllString(format, -1), "")), nil
	}
	switch n := style.NumFmt; { // those that are built in, with East Asia's (ISO/IEC 29500-1, 18.8.30)
	case n == 22:
		return "dmyhm", nil
	case n >= 18 && n <= 21, n >= 32 && n <= 33, n >= 45 && n <= 47:
		return "hms", nil
	case n >= 14 && n <= 17, n >= 27 && n <= 36, n >= 50 && n <= 58:
		return "dmy", nil
	}
	return "", nil
}
