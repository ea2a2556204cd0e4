package allegation

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

// readWorkbook reads an XLSX workbook. Exactly one of its sheets must have the required columns.
func readWorkbook(b []byte, chosen map[string]string) (t *Table, err error) {
	defer func() {
		if p := recover(); p != nil { // excelize panics on some inconsistent sheets
			t, err = nil, fmt.Errorf("the workbook is corrupt: open it and save it again (%v)", p)
		}
	}()
	limits := excelize.Options{UnzipSizeLimit: MaxFile, UnzipXMLSizeLimit: MaxFile}
	f, err := excelize.OpenReader(bytes.NewReader(b), limits)
	if err != nil {
		return nil, fmt.Errorf("the workbook cannot be read: %w; save it as .xlsx or CSV, or unpack a ZIP file", err)
	}
	defer f.Close()
	props, err := f.GetWorkbookProps()
	if err != nil {
		return nil, err
	}
	var skipped []string
	var errHeader error
	hasMerges := hasMergedCells(b)
	for _, sheet := range f.GetSheetList() {
		rows, err := sheetRows(f, sheet, hasMerges)
		if err != nil {
			return nil, fmt.Errorf("sheet %q: %w", sheet, err)
		}
		found, err := tableOf(rows, chosen)
		switch {
		case err != nil:
			skipped, errHeader = append(skipped, fmt.Sprintf("the sheet %q", sheet)), cmp.Or(errHeader, err)
		case t != nil:
			return nil, fmt.Errorf("sheet %q is a second list: save each sheet as a file", sheet)
		default:
			t = found
		}
	}
	if t == nil {
		return nil, cmp.Or(errHeader, fmt.Errorf("this ZIP archive is not a workbook: unpack it first"))
	}
	t.Skipped = append(t.Skipped, skipped...)
	t.formatDates(props.Date1904 != nil && *props.Date1904)
	return t, nil
}

// sheetRows returns the raw values of the rows that are not blank. It repeats a merged cell's value in each of its
// rows.
func sheetRows(f *excelize.File, sheet string, hasMerges bool) ([][]string, error) {
	rows, err := f.GetRows(sheet, excelize.Options{RawCellValue: true})
	if err != nil {
		return nil, err
	}
	var merged []excelize.MergeCell
	if hasMerges {
		merged, err = f.GetMergeCells(sheet, true)
	}
	for _, m := range merged {
		column, top, errTop := excelize.CellNameToCoordinates(m.GetStartAxis())
		_, bottom, errBottom := excelize.CellNameToCoordinates(m.GetEndAxis())
		if errTop != nil || errBottom != nil || top > len(rows) || column > len(rows[top-1]) {
			continue
		}
		for i := top; i < min(bottom, len(rows)); i++ {
			if !isBlank(rows[i]) {
				rows[i] = pad(rows[i], column)
				rows[i][column-1] = rows[top-1][column-1]
			}
		}
	}
	return slices.DeleteFunc(rows, isBlank), err
}

// hasMergedCells reports whether a workbook may have merged cells. It scans the XML itself, because excelize would load
// the whole sheet, which takes gigabytes for a large export.
func hasMergedCells(workbook []byte) bool {
	archive, err := zip.NewReader(bytes.NewReader(workbook), int64(len(workbook)))
	if err != nil {
		return true
	}
	return slices.ContainsFunc(archive.File, func(f *zip.File) bool {
		part, err := f.Open()
		if err != nil {
			return true
		}
		defer part.Close()
		for r := bufio.NewReader(part); ; {
			tag, err := r.ReadSlice('>')
			if bytes.Contains(tag, []byte("mergeCell")) {
				return true
			}
			if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
				return !errors.Is(err, io.EOF)
			}
		}
	})
}

func pad(cells []string, n int) []string {
	return append(cells, make([]string, max(0, n-len(cells)))...)
}

func tableOf(rows [][]string, chosen map[string]string) (*Table, error) {
	t, err := &Table{Comma: ','}, errNoHeader
	for i, header := range rows[:min(len(rows), maxTitleLines)] {
		t.Columns, err = columnsOf(header, chosen)
		if err != nil {
			t.Skipped = append(t.Skipped, fmt.Sprintf("the title %.60q", strings.Join(header, " ")))
			continue
		}
		for _, cells := range rows[i+1:] {
			t.Rows, t.Header = append(t.Rows, Row{Cells: cells}), pad(t.Header, len(cells))
		}
		break
	}
	return t, err
}

// formatDates replaces Excel's serial date numbers in the date and time columns with text.
func (t *Table) formatDates(from1904 bool) {
	for _, role := range timeRoles {
		for _, row := range t.Rows {
			days, err := strconv.ParseFloat(t.cell(row.Cells, role), 64)
			// Accept only plausible serial numbers, so that a time such as 14.30 or a date such as 20261220 stays
			// unchanged.
			isSerial := days >= 0 && days < 1 || days >= 10_000 && days < 200_000
			if err != nil || !isSerial {
				continue
			}
			at, _ := excelize.ExcelDateToTime(days, from1904) // fails only on negative numbers
			layout := time.DateTime
			if days < 1 {
				at, layout = time.Time{}.Add(time.Duration(days*24*float64(time.Hour))), time.TimeOnly
			} else if days == math.Trunc(days) {
				layout = time.DateOnly
			}
			row.Cells[t.byRole[role]] = at.Round(time.Second).Format(layout)
		}
	}
}
