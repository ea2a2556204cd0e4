package observer

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

// text returns a cell's value as it was typed. Neither the stored nor the displayed value will do: 8.0123 may be stored
// as 8.0122999999999998, and a displayed date may have either its day or its month first.
func (s sheet) text(cell, column string) (string, error) {
	raw, err := s.f.GetCellValue(s.name, cell, excelize.Options{RawCellValue: true})
	if err != nil {
		return "", err
	}
	kind, err := s.f.GetCellType(s.name, cell)
	if err != nil {
		return "", err
	}
	raw = strings.TrimSpace(raw)
	if raw == "" {
		formula, err := s.f.GetCellFormula(s.name, cell)
		// A formula without a stored result is an error, unless its result is a text, which may be empty.
		if err == nil && formula != "" && kind != excelize.CellTypeFormula {
			err = fmt.Errorf("%s: the formula %.40q has no result in it: "+
				"open the workbook in a spreadsheet program and save it", column, formula)
		}
		return "", err
	}
	v, notNumber := strconv.ParseFloat(raw, 64)
	if kind == excelize.CellTypeDate {
		if v, notNumber = s.serial(raw); notNumber != nil {
			return raw, nil // the cell may be a time with a UTC offset; the caller parses that as text
		}
	}
	switch {
	case kind == excelize.CellTypeError:
		return "", fmt.Errorf("%s: it holds an error: %s", column, raw)
	case notNumber != nil || kind != excelize.CellTypeUnset && kind != excelize.CellTypeNumber &&
		kind != excelize.CellTypeDate:
		return raw, nil
	}
	shown, err := s.dateCodes(cell)
	if err != nil {
		return "", err
	}
	dated := shown != "" || kind == excelize.CellTypeDate
	// Round to the 15 significant digits that spreadsheets use, although they store 17.
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'e', 14, 64), 64)
	form := map[string]string{"date": dayForm, "time": "15:04:05", "datetime": dayForm + " 15:04:05"}[column]
	switch {
	case dated && form == "":
		shown, _ := s.f.GetCellValue(s.name, cell)
		return "", fmt.Errorf("%s: the spreadsheet converted the input to the date or time %q: "+
			"format the column as text, and type it again", column, shown)
	case column == "time" && dated && v >= 1 && v == float64(int64(v)):
		return "", fmt.Errorf("%s: %v was typed where a time is shown: type it as 10:25", column, v)
	case form == "", column == "time" && v >= 1 && !dated, column != "time" && (v < 61 || v > 200_000):
		// The number is not a spreadsheet's encoding of a date or time, so keep it as typed. For example, 1025 in the
		// column "time" is military notation for 10:25.
		return strconv.FormatFloat(v, 'f', -1, 64), nil
	case column == "time" && v >= 1 && v < 61 && !strings.ContainsAny(shown, "dy"): // such as 24:30, without a date
		minutes := int(math.Round(v * 24 * 60))
		return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60), nil
	case column == "time" && v >= 1, column == "date" && strings.Contains(shown, "h"):
		form = dayForm + " 15:04:05" // keep both date and time; they are later checked against the row's other cells
	}
	t, err := excelize.ExcelDateToTime(v, s.f.Date1904)
	if err != nil {
		return "", err
	}
	// Drop the seconds if they are zero. Such a time was probably typed without seconds, and so is accurate only to the
	// minute.
	return strings.TrimSuffix(t.Round(1e9).Format(form), ":00"), nil
}

const dayForm = "2006-01-02"

// serial converts an ISO 8601 date or time, as Strict Open XML stores it, to the number of days by which spreadsheets
// normally represent it (a serial number).
func (s sheet) serial(text string) (float64, error) {
	first := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
	if s.f.Date1904 {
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

// dateLetters matches the date and time codes of a number format. notFormat matches its literals, colours and
// conditions, which must be ignored.
var (
	dateLetters = regexp.MustCompile(`(?i)[dmyhs]`)
	notFormat   = regexp.MustCompile(`"[^"]*"|\\.|_.|\[(?i:[^hms\]][^\]]*)\]`)
)

// dateCodes returns the letters of a cell's number format that stand for parts of a date or time, in lower case, such
// as "dmy". It returns "" if the cell is formatted as a plain number.
func (s sheet) dateCodes(cell string) (string, error) {
	style, err := s.style(cell)
	if err != nil || style == nil {
		return "", err
	}
	if style.CustomNumFmt != nil {
		format := notFormat.ReplaceAllString(*style.CustomNumFmt, "")
		return strings.ToLower(strings.Join(dateLetters.FindAllString(format, -1), "")), nil
	}
	switch n := style.NumFmt; { // the built-in formats, including East Asian ones (ISO/IEC 29500-1, 18.8.30)
	case n == 22:
		return "dmyhm", nil
	case n >= 18 && n <= 21, n >= 32 && n <= 33, n >= 45 && n <= 47:
		return "hms", nil
	case n >= 14 && n <= 17, n >= 27 && n <= 36, n >= 50 && n <= 58:
		return "dmy", nil
	}
	return "", nil
}
