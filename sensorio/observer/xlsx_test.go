package observer

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"truceline/sensorio"
	"truceline/treaty"
)

// made builds a workbook as a spreadsheet program does. cells is keyed by sheet and cell name, and a value may be
// followed by its format.
func made(t testing.TB, cells map[string]any) []byte {
	t.Helper()
	f := excelize.NewFile()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for at, v := range cells {
		sheet, cell, ok := strings.Cut(at, "!")
		if !ok {
			sheet, cell = "Sheet1", at
		}
		_, err := f.NewSheet(sheet)
		check(err)
		if p, ok := v.(formatted); ok {
			id, err := f.NewStyle(&excelize.Style{CustomNumFmt: &p.format})
			check(err)
			check(f.SetCellStyle(sheet, cell, cell, id))
			v = p.value
		}
		if s, ok := v.(string); ok && strings.HasPrefix(s, "=") {
			check(f.SetCellFormula(sheet, cell, s))
			continue
		}
		check(f.SetCellValue(sheet, cell, v))
	}
	var b bytes.Buffer
	check(f.Write(&b))
	return b.Bytes()
}

type formatted struct {
	value  float64
	format string
}

// reportBook returns a workbook with one report, in which the cells in change are replaced.
func reportBook(t testing.TB, change map[string]any) []byte {
	cells := map[string]any{}
	for i, c := range []struct {
		name  string
		value any
	}{
		{"observer", "p 1"},
		{"lat", 8.0122999999999998},
		{"lon", 37.8},
		{"date", formatted{43350, "dd/mm/yy"}},
		{"time", formatted{0.43402777777777779, "h:mm AM/PM"}},
		{"observation", "heard"},
		{"count", 3.0},
		{"direction", 67.299999999999997},
		{"distance", "500 m"},
		{"confidence", 0.69999999999999996},
	} {
		column := string(rune('A' + i))
		cells[column+"1"], cells[column+"2"] = c.name, c.value
	}
	for at, v := range change {
		cells[at] = v
	}
	return made(t, cells)
}

// Would catch a number that differs from the typed one, a date that becomes a count, and a sheet that is skipped.
func TestWorkbook(t *testing.T) {
	const good = "1: 8.0123 10:25 3 67.30 +-5.00 700000"
	for name, c := range map[string]struct {
		change map[string]any
		want   string
	}{
		"as it is":              {nil, good},
		"a time as soldiers do": {map[string]any{"E2": 1025.0}, good},
		"a time without zero":   {map[string]any{"E2": 925.0}, strings.Replace(good, "10:25", "09:25", 1)},
		"another language":      {map[string]any{"D2": formatted{43350, "[$-407]d. mmmm yyyy"}}, good},
		"a unit in the format":  {map[string]any{"G2": formatted{3, `0 "shots"`}}, good},
		"columns side by side": {
			map[string]any{"D1": "datetime", "D2": 43350.43402777778, "E1": "text", "E2": "x"},
			good,
		},
		"10-15 became a date": {map[string]any{"G2": formatted{46310, "d-mmm"}}, `count: the spreadsheet converted the input to the date or time "15-Oct"`},
		"1025 in a cell of time": {
			map[string]any{"E2": formatted{1025, "hh:mm"}},
			"1025 was typed where a time is shown",
		},
		"a formula": {map[string]any{"G2": "=1+2"}, "cell G2: a formula without its result"},
		"two sheets": {map[string]any{
			"Other!B2": "Week 36, all observers",
			"Other!A4": "observer", "Other!B4": "observation", "Other!C4": "date", "Other!D4": "time",
			"Other!A5": "SMM camera in Zolote", "Other!B5": "saw",
			"Other!C5": "2018-09-07", "Other!D5": "10:25",
		}, good + " 2: 48.6903 10:25 1 - 900000"},
		"a summary beside": {map[string]any{"Summary!A1": "observer", "Summary!B1": "reports"}, good},
		"nothing under it": {map[string]any{"M2": "lost"}, `"lost" has no column heading`},
	} {
		d := decoder
		d.Offset = "Z"
		ds, err := d.Decode(sensorio.Raw{Bytes: reportBook(t, c.change)})
		var said []string
		for i, x := range ds {
			azimuth := "-"
			if x.Human.Azimuth != nil {
				azimuth = degrees(x.Human.Azimuth)
			}
			said = append(said, fmt.Sprintf("%d: %.4f %s %d %s %d", i+1, float64(x.Pose.Position.LatE7)/1e7,
				x.Time.Value.Std().Format("15:04"), x.Human.CountMax, azimuth, x.Confidence))
		}
		got := strings.Join(said, " ")
		if err != nil {
			got += err.Error()
		}
		if (err == nil) != (got == c.want) || !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

// Would catch a merged cell that applies only to its first row.
func TestMergedCells(t *testing.T) {
	f, err := excelize.OpenReader(bytes.NewReader(reportBook(t, map[string]any{
		"B3": 8.5, "C3": 37.5, "D3": "2018-09-07", "E3": "10:30", "F3": "saw",
	})))
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := errors.Join(f.MergeCell("Sheet1", "A2", "A3"), f.Write(&b)); err != nil {
		t.Fatal(err)
	}
	ds, err := decoder.Decode(sensorio.Raw{Bytes: b.Bytes()})
	if err != nil || len(ds) != 2 || ds[1].Sensor != "observer:p 1" {
		t.Errorf("%+v, %v", ds, err)
	}
}

// Would catch an oversized or truncated workbook that is accepted.
func TestWorkbookBounds(t *testing.T) {
	const head = `<worksheet><sheetData>`
	for want, b := range map[string][]byte{
		"a row 1000000": book(t, "<sst/>", head+`<row r="1000000"/>`),
		"cells":         book(t, "<sst/>", head+strings.Repeat(`<row><c r="XFD1"/></row>`, 20)),
		"unexpected":    book(t, "<sst/>", head+`<row r="1"><c r="A1"`),
		"no sheet has":  book(t, "<sst/>", head+"</sheetData></worksheet>"),
	} {
		if ds, err := decode(string(b)); err == nil || len(ds) > 0 || !errors.Is(err, treaty.ErrMalformed) || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q: %v", want, err)
		}
	}
}

// Would catch a sheet with unknown headings that is dropped silently.
func TestUnusedSheet(t *testing.T) {
	t.Parallel()
	got := Decoder{}.Unused(sensorio.Raw{Bytes: reportBook(t, map[string]any{"Nacht!A1": "Beobachter"})})
	if fmt.Sprint(got) != `[sheet "Nacht"]` {
		t.Error(got)
	}
}
