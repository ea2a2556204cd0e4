package allegation

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"truceline/internal/workbook"
)

// readWorkbook reads an XLSX workbook. Exactly one of its sheets must have the required columns.
func readWorkbook(b []byte, chosen map[string]string) (t *Table, err error) {
	err = workbook.Read(b, workbook.Export(len(b)), func(book *workbook.Book) (err error) {
		t, err = listIn(book, chosen)
		return err
	})
	return t, err
}

func listIn(book *workbook.Book, chosen map[string]string) (t *Table, err error) {
	var skipped []string
	var errHeader error
	for _, sheet := range book.GetSheetList() {
		rows, err := book.FilledRows(sheet)
		if errors.Is(err, workbook.ErrTooWide) { // it may be a summary beside the list
			skipped, errHeader = append(skipped, fmt.Sprintf("the sheet %q, which has %v", sheet, workbook.ErrTooWide)), err
			continue
		}
		if err != nil {
			return nil, err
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
		return nil, cmp.Or(errHeader, errNoHeader)
	}
	t.Skipped = append(t.Skipped, skipped...)
	t.formatDates(book.Date1904)
	return t, nil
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
