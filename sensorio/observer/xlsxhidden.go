package observer

import (
	"fmt"

	"github.com/xuri/excelize/v2"
)

// Rows says whether a workbook's hidden or struck-out rows are read or skipped. The operator must choose, because such
// rows are ambiguous: their author may have retracted them, or merely filtered them out of sight.
type Rows string

// The valid values of Rows. With the empty value, hidden and struck-out rows are refused.
const (
	ReadRows Rows = "read"
	SkipRows Rows = "skip"
)

// Check returns an error unless r is empty, ReadRows or SkipRows.
func (r Rows) Check() error {
	if r == "" || r == ReadRows || r == SkipRows {
		return nil
	}
	return fmt.Errorf("%q: write read or skip", string(r))
}

// skipHidden reports whether the 1-based row is hidden and is to be skipped. It returns an error for a hidden row if no
// treatment is configured.
func (s sheet) skipHidden(row int) (skip bool, err error) {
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

// struckOut reports whether all of a cell's text is struck out, and whether any part is, as after a correction.
func (s sheet) struckOut(cell string) (all, part bool, err error) {
	if !s.f.Strikes || s.Struck == ReadRows {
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

// style returns a cell's style, or nil if it has none.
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
