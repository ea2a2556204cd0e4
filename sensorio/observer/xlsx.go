package observer

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"truceline/internal/workbook"
	"truceline/treaty"
)

// workbook reads the reports in an XLSX file, from every sheet that has the columns of a report. It calls `skip` for
// each other sheet that is not empty.
func (c Decoder) workbook(b []byte, skip func(sheet string)) (out []entry, err error) {
	err = workbook.Read(b, workbook.Form(), func(f *workbook.Book) (err error) {
		out, err = c.reportsIn(f, skip)
		return err
	})
	return out, err
}

func (c Decoder) reportsIn(f *workbook.Book, skip func(sheet string)) (out []entry, err error) {
	found := false
	var looked []string
	var wrong error
	for _, name := range f.GetSheetList() {
		visible, err := f.GetSheetVisible(name)
		if err != nil || !visible && c.Hidden == SkipRows {
			continue
		}
		table, err := f.Table(name)
		if err != nil {
			return nil, err
		}
		at, columns, err := headerIn(table)
		if !visible && c.Hidden == "" {
			if columns != nil && err == nil && len(table) > at+1 {
				err := fmt.Errorf("sheet %q has reports and is hidden: "+
					"show it, delete it, or set hidden to read or skip", name)
				out = append(out, entry{err: err})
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
		s := sheet{Decoder: c, f: f, name: name, styles: map[int]*excelize.Style{}}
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

// headerIn returns the zero-based row and the columns of a sheet's header. columns is nil if there is no header.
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

// maxBad is the number of unreadable cells after which the rest of a sheet is skipped. Diagnosing such a cell can
// require looking up its formula, which is slow in a large sheet.
const maxBad = 200

// sheet is a worksheet that contains reports.
type sheet struct {
	Decoder // the settings for hidden and struck-out rows
	f       *workbook.Book
	name    string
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
				bad++
				if bad == maxBad {
					err := fmt.Errorf("sheet %q: %d cells cannot be read: the rows below are left out", s.name, bad)
					return append(out, e, entry{err: err})
				}
			}
		}
		if len(e.row) == 0 && e.err == nil {
			continue
		}
		skip, err := s.skipHidden(i + 1)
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
