package observer

import (
	"bytes"
	"fmt"

	"github.com/xuri/excelize/v2"
)

// Rows is what becomes of rows that a workbook does not simply show: their author may have taken them back, or only
// out of his sight.
type Rows string

// The choices; without one such rows are refused.
const (
	ReadRows Rows = "read"
	SkipRows Rows = "skip"
)

// Check refuses other words.
func (r Rows) Check() error {
	if r == "" || r == ReadRows || r == SkipRows {
		return nil
	}
	return fmt.Errorf("%q: write read or skip", string(r))
}

// strike begins the element of a font that strikes out.
var strike = []byte("strike")

// canStrike reports whether anything in a part of a workbook may be struck out.
func canStrike(part []byte) bool { return bytes.Contains(part, strike) }

// unseen reports whether a row of the sheet, from 1, is to be left out, or why that must be asked.
func (s sheet) unseen(row int) (skip bool, err error) {
	visible, err := s.f.GetRowVisible(s.name, row)
	if err != nil || visible || s.Hidden == ReadRows {
		return false, err
	}
	if s.Hidden == "" {
		return false, fmt.Errorf("sheet %q, row %d is hidden: show it, delete it, or set hidden to read or skip",
			s.name, row)
	}
	return true, nil
}

// struckOut reports whether a cell is: all of it, or a part, as in a text that was repaired.
func (s sheet) struckOut(cell string) (all, part bool, err error) {
	if !s.strikes || s.Struck == ReadRows {
		return false, false, nil
	}
	style, err := s.style(cell)
	if err != nil {
		return false, false, err
	}
	if style != nil && style.Font != nil && style.Font.Strike {
		return true, true, nil
	}
	runs, err := s.f.GetCellRichText(s.name, cell)
	if err != nil || len(runs) == 0 {
		return false, false, err
	}
	all = true
	for _, r := range runs {
		struck := r.Font != nil && r.Font.Strike
		all, part = all && struck, part || struck
	}
	return all, part, nil
}

// style is a cell's; nil: it has none.
func (s sheet) style(cell string) (*excelize.Style, error) {
	id, err := s.f.GetCellStyle(s.name, cell)
	if err != nil || id == 0 {
		return nil, err
	}
	if s.styles[id] == nil {
		if s.styles[id], err = s.f.GetStyle(id); err != nil {
			return nil, err
		}
	}
	return s.styles[id], nil
}
