// Package allegation reads lists of alleged violations, as CSV or XLSX. Headings and weapons may be in any of the six
// languages. Every column is used or reported as ignored, and a bad row does not affect the others.
package allegation

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"truceline/sensorio/textio"
)

// MaxFile is the maximum size of a list of allegations, and of an XLSX workbook once it is unzipped. A public dataset's
// whole export of 300,000 rows has about 250 MB as CSV, and twice that as an unzipped sheet.
const MaxFile = 1 << 30

// maxTitleLines is the maximum number of lines above the header row.
const maxTitleLines = 20

// Table holds a list's rows as unparsed cells, and the roles of its columns.
type Table struct {
	*Columns
	Rows  []Row
	Comma rune
	// Skipped describes the titles and sheets that were not read.
	Skipped []string
}

// Row is a row's cells. Err is set if they cannot be assigned to the columns.
type Row struct {
	Cells []string
	Err   error
}

// Read reads a list of allegations. codePage names the encoding of a CSV file that is not Unicode. `chosen` maps column
// roles to headings, and overrides the roles guessed from the headings.
func Read(b []byte, codePage string, chosen map[string]string) (t *Table, err error) {
	if bytes.HasPrefix(b, []byte("PK\x03\x04")) {
		t, err = readWorkbook(b, chosen)
	} else {
		t, err = readCSV(b, codePage, chosen)
	}
	if err == nil && len(t.Rows) == 0 {
		return nil, errors.New("the list has no rows below its header")
	}
	return t, err
}

func isBlank(cells []string) bool {
	return !slices.ContainsFunc(cells, func(cell string) bool { return strings.TrimSpace(cell) != "" })
}

func readCSV(b []byte, codePage string, chosen map[string]string) (*Table, error) {
	if err := textio.Foreign(b); err != nil {
		return nil, err
	}
	b, err := textio.Decode(b, codePage)
	if err != nil {
		return nil, err
	}
	text := strings.ReplaceAll(strings.ReplaceAll(string(b), "\r\n", "\n"), "\r", "\n")
	var titles []string
	for range maxTitleLines {
		for _, comma := range ",;\t|" {
			header, rest := nextRow(text, comma)
			columns, errHeader := columnsOf(header.Cells, chosen)
			if errHeader == nil {
				return &Table{columns, readRows(rest, comma, len(header.Cells)), comma, titles}, nil
			}
			if len(header.Cells) > 1 {
				err = cmp.Or(err, errHeader)
			}
		}
		title, rest, _ := strings.Cut(text, "\n")
		text = rest
		if normalize(title) != "" {
			titles = append(titles, fmt.Sprintf("the title %.60q", title))
		}
	}
	return nil, cmp.Or(err, errNoHeader)
}

func readRows(text string, comma rune, columns int) (rows []Row) {
	for text != "" {
		var row Row
		row, text = nextRow(text, comma)
		if len(row.Cells) > columns && !isBlank(row.Cells[columns:]) {
			row.Err = fmt.Errorf("the row has %d cells and the header %d: quote cells that contain %q",
				len(row.Cells), columns, comma)
		}
		if !isBlank(row.Cells) {
			rows = append(rows, row)
		}
	}
	return rows
}

// nextRow reads one RFC 4180 record. If a quotation mark is unbalanced, it reads only the first line, so that the mark
// cannot swallow later rows.
func nextRow(text string, comma rune) (row Row, rest string) {
	read := func(text string, lazy bool) ([]string, int64, error) {
		r := csv.NewReader(strings.NewReader(text))
		r.Comma, r.LazyQuotes, r.TrimLeadingSpace = comma, lazy, comma != '\t'
		cells, err := r.Read()
		return cells, r.InputOffset(), err
	}
	text = strings.TrimLeft(text, "\n")
	line, rest, _ := strings.Cut(text, "\n")
	if !strings.Contains(line, `"`) { // fast path, which does not copy the cells
		row.Cells = strings.Split(line, string(comma))
		for i := 0; i < len(row.Cells) && comma != '\t'; i++ {
			row.Cells[i] = strings.TrimLeftFunc(row.Cells[i], unicode.IsSpace)
		}
		return row, rest
	}
	cells, length, err := read(text, false)
	if err == nil {
		return Row{Cells: cells}, text[length:]
	}
	row.Cells, _, _ = read(line, true) // fails only on an empty line
	if errors.Is(err, csv.ErrQuote) {
		row.Err = errors.New("a quoted cell does not end: remove the quotation mark, or double it")
	}
	return row, rest
}
