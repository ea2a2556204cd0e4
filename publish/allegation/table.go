// Package allegation reads lists of alleged violations, as CSV or XLSX, and answers them from a verified ledger.
// Headings and weapons may be in any of the six languages. Every column is used or reported as ignored, and a bad row
// does not affect the others.
package allegation

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"

	"truceline/sensorio/textio"
)

// MaxFile is the maximum size of a list of allegations. A public dataset's whole export of 300,000 rows has about
// 250 MB as CSV.
const MaxFile = 1 << 30

// maxRow is the maximum size of a row of CSV.
const maxRow = 1 << 20

// maxTitleLines is the maximum number of rows above the header of a workbook.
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

func readCSV(b []byte, codePage string, chosen map[string]string) (*Table, error) {
	if err := textio.Foreign(b); err != nil {
		return nil, err
	}
	b, err := textio.Decode(b, codePage)
	if err != nil {
		return nil, err
	}
	t := new(Table)
	var errHeader error // the error of the first line that has several cells
	rows := textio.TableOf(b, textio.Table{
		Limit: maxRow, MaxMalformed: math.MaxInt,
		Header: func(cells []string) (_ int, err error) {
			if t.Columns, err = columnsOf(cells, chosen); len(cells) > 1 {
				errHeader = cmp.Or(errHeader, err)
			}
			return 0, err
		},
	})
	for {
		row, err := rows.Next()
		if t.Columns == nil {
			return nil, cmp.Or(errHeader, errNoHeader)
		}
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		t.Comma, t.Rows = rune(row.Comma), append(t.Rows, rowOf(row))
	}
	for _, title := range rows.Titles() {
		if normalize(title) != "" {
			t.Skipped = append(t.Skipped, fmt.Sprintf("the title %.60q", title))
		}
	}
	return t, nil
}

func rowOf(row textio.Row) Row {
	if row.Err != nil {
		return Row{row.Damaged, row.Err}
	}
	return Row{row.Cells, row.CheckWidth()}
}
