// Package workbook opens XLSX files within bounds. The library excelize alone takes gigabytes for a file of a few
// kilobytes: it allocates the empty rows and cells before every cell, and copies a shared string for each use.
package workbook

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// Limits are the bounds of one kind of workbook.
type Limits struct {
	bytes    int64 // all parts (the files in the ZIP archive), unpacked
	parts    int
	elements int // of XML
	rows     int
	merged   int // ranges in a sheet
	// byCell is set if the caller asks for single cells, for which excelize loads the whole sheet.
	byCell bool
}

// Form returns the limits of a workbook that is filled in by hand: 4,096 rows of 2 KiB, and pictures. They allow all
// methods of Book.
func Form() Limits {
	return Limits{bytes: 16 << 20, parts: 256, elements: 800_000, rows: 16_384, merged: 1000, byCell: true}
}

// Export returns the limits of a dataset's export that has `size` bytes. They grow with the size, by a factor that
// real data does not reach, and allow only the methods that read whole rows.
func Export(size int) Limits {
	l := Form()
	l.bytes = min(l.bytes+100*int64(size), 1<<30)
	l.elements += 4 * min(size, 1<<26)
	l.parts, l.rows, l.merged, l.byCell = 4096, excelize.TotalRows, l.elements, false
	return l
}

// Book is an open workbook.
type Book struct {
	*excelize.File
	Date1904 bool // days are counted from 1904
	Strikes  bool // some text may be struck out

	merged map[string][]string // by sheet, such as A2:A5
	left   int64               // the bytes that may still be read
}

// Read opens a workbook and calls `read` with it.
func Read(file []byte, limits Limits, read func(*Book) error) (err error) {
	s, err := scanArchive(file, limits)
	if err != nil {
		return err
	}
	defer func() {
		if p := recover(); p != nil { // excelize panics on some inconsistent sheets
			err = corrupt(fmt.Errorf("%v", p))
		}
	}()
	// Equal limits keep excelize from writing temporary files.
	options := excelize.Options{UnzipSizeLimit: limits.bytes, UnzipXMLSizeLimit: limits.bytes}
	f, err := excelize.OpenReader(bytes.NewReader(file), options)
	if err != nil {
		return corrupt(err)
	}
	defer f.Close()
	props, err := f.GetWorkbookProps()
	if err != nil {
		return corrupt(err)
	}
	// A cell may be read as part of its row and again by itself, and empty cells count too.
	b := &Book{File: f, Date1904: props.Date1904 != nil && *props.Date1904, Strikes: s.strikes, left: 3 * limits.bytes}
	if err := b.locateSheets(s); err != nil {
		return corrupt(err)
	}
	return read(b)
}

func corrupt(cause error) error {
	return fmt.Errorf("the workbook is corrupt (%w): open it in a spreadsheet program and save it as .xlsx", cause)
}

// locateSheets finds each sheet's merged ranges. It refuses sheets with one name or one part, which would be read many
// times but were counted once.
func (b *Book) locateSheets(s *scan) error {
	b.merged = map[string][]string{}
	names, parts := map[string]bool{}, map[string]bool{}
	for _, sheet := range b.WorkBook.Sheets.Sheet {
		name := strings.ToLower(sheet.Name)
		if names[name] || len(names) == s.parts {
			return errors.New("it lists a sheet twice")
		}
		names[name] = true
		part := s.sheetPart(sheet.ID)
		if parts[part] {
			return errors.New("it lists a sheet twice")
		}
		b.merged[sheet.Name], parts[part] = s.sheets[part]
	}
	return nil
}

// spend counts cells and their text against the bound on what is read.
func (b *Book) spend(cells, text int) error {
	const stringSize = 16
	if b.left -= int64(cells)*stringSize + int64(text); b.left < 0 {
		return errors.New("its cells take too much memory: delete stray cells and long repeated texts, or split it")
	}
	return nil
}

const maxColumns = 512

// ErrTooWide means that a sheet has a value beyond the last column that is read.
var ErrTooWide = fmt.Errorf("over %d columns", maxColumns)

// Table returns a sheet's rows with their unformatted values. It avoids excelize's GetRows, which silently omits the
// rows after an error.
func (b *Book) Table(sheet string) (table [][]string, err error) {
	rows, err := b.Rows(sheet)
	for err == nil && rows.Next() {
		var cells []string
		cells, err = rows.Columns(excelize.Options{RawCellValue: true})
		if len(cells) > maxColumns {
			last, _ := excelize.CoordinatesToCellName(len(cells), len(table)+1)
			err = fmt.Errorf("row %d has %w: delete cell %s and the other stray cells on the right",
				len(table)+1, ErrTooWide, last)
		}
		text := 0
		for _, cell := range cells {
			text += len(cell)
		}
		table, err = append(table, cells), cmp.Or(err, b.spend(len(cells)+1, text))
	}
	if err != nil {
		return nil, fmt.Errorf("sheet %q: %w", sheet, err)
	}
	return table, rows.Close()
}

// GetCellValue bounds the method of excelize, which copies a merged range's text for each of its cells.
func (b *Book) GetCellValue(sheet, cell string, options ...excelize.Options) (string, error) {
	if err := b.spend(0, 0); err != nil {
		return "", err
	}
	text, err := b.File.GetCellValue(sheet, cell, options...)
	return text, cmp.Or(err, b.spend(0, len(text)))
}

// FilledRows returns the rows of Table that are not blank. It repeats a merged cell's value in each of its rows.
func (b *Book) FilledRows(sheet string) ([][]string, error) {
	rows, err := b.Table(sheet)
	if err != nil {
		return nil, err
	}
	for i, row := range rows {
		if !slices.ContainsFunc(row, func(cell string) bool { return strings.TrimSpace(cell) != "" }) {
			rows[i] = nil
		}
	}
	for _, area := range b.merged[sheet] {
		first, last, _ := strings.Cut(area, ":")
		column, top, errTop := excelize.CellNameToCoordinates(first)
		_, bottom, errBottom := excelize.CellNameToCoordinates(last)
		if errTop != nil || errBottom != nil || top > len(rows) || column > len(rows[top-1]) {
			continue
		}
		value := rows[top-1][column-1]
		for i := top; i < min(bottom, len(rows)); i++ {
			cells, text := 1, 0
			if rows[i] != nil {
				missing := max(0, column-len(rows[i]))
				rows[i] = append(rows[i], make([]string, missing)...)
				rows[i][column-1] = value
				cells, text = 1+missing, len(value)
			}
			if err := b.spend(cells, text); err != nil {
				return nil, fmt.Errorf("sheet %q: %w", sheet, err)
			}
		}
	}
	return slices.DeleteFunc(rows, func(row []string) bool { return row == nil }), nil
}
