package observer

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/xuri/excelize/v2"

	"truceline/internal/workbook"
)

// A SheetRow is a non-empty row of a workbook.
type SheetRow struct {
	Sheet  string
	Number int      // 1-based
	Cells  []string // dates are in ISO 8601, and numbers have no format
	// Err is set if the row is hidden or struck out, or has a cell that cannot be read.
	Err error
}

// ReadSheets returns the non-empty rows of an XLSX workbook, whatever its columns are. It applies the same size limits
// as for workbooks of observers' reports.
func ReadSheets(b []byte) (rows []SheetRow, err error) {
	err = workbook.Read(b, workbook.Form(), func(book *workbook.Book) (err error) {
		rows, err = sheetRows(book)
		return err
	})
	return rows, err
}

func sheetRows(book *workbook.Book) (rows []SheetRow, err error) {
	s := sheet{f: book, styles: map[int]*excelize.Style{}}
	for _, s.name = range book.GetSheetList() {
		table, err := book.Table(s.name)
		if err != nil {
			return nil, err
		}
		for i, cells := range table {
			if strings.TrimSpace(strings.Join(cells, "")) != "" {
				rows = append(rows, s.plainRow(i+1, cells))
			}
		}
	}
	return rows, nil
}

func (s sheet) plainRow(number int, stored []string) SheetRow {
	row := SheetRow{Sheet: s.name, Number: number, Cells: stored}
	sheetShown, sheetErr := s.f.GetSheetVisible(s.name)
	rowShown, rowErr := s.f.GetRowVisible(s.name, number)
	if !sheetShown || !rowShown {
		row.Err = cmp.Or(sheetErr, rowErr, errors.New("the row is hidden"))
	}
	for i, text := range stored {
		if text != "" && row.Err == nil {
			row.Cells[i], row.Err = s.plainCell(i+1, number)
		}
	}
	return row
}

func (s sheet) plainCell(column, row int) (string, error) {
	cell, err := excelize.CoordinatesToCellName(column, row)
	if err != nil {
		return "", err
	}
	if _, struck, err := s.struckOut(cell); err != nil || struck {
		return "", cmp.Or(err, fmt.Errorf("cell %s is struck out", cell))
	}
	if dateFormat, _ := s.dateCodes(cell); dateFormat != "" { // s.text reports any error of dateCodes
		return s.text(cell, "datetime")
	}
	return s.text(cell, "cell "+cell)
}
