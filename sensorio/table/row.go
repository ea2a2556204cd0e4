package table

import (
	"fmt"
	"strings"
	"time"

	"truceline/internal/decimal"
	"truceline/treaty"
)

// Row is one row of a table, with the names of its columns.
type Row struct {
	cells []string
	at    map[string]int
	errs  []error
}

// Has reports whether the table has a column.
func (r *Row) Has(column string) bool { _, ok := r.at[column]; return ok }

// Text returns the trimmed cell of a column, or "" if the table has no such column.
func (r *Row) Text(column string) string {
	i, ok := r.at[column]
	if !ok {
		return ""
	}
	return strings.TrimSpace(r.cells[i])
}

// Bad records an error in a column, which makes the row a dead letter.
func (r *Row) Bad(column, format string, args ...any) {
	r.errs = append(r.errs, fmt.Errorf("%s: %w", column, fmt.Errorf(format, args...)))
}

// Decimal returns a column's number in units of 10^-places. For example, 3 places convert metres to millimetres.
func (r *Row) Decimal(column string, places int) int64 {
	v, err := Decimal(r.Text(column), places)
	if err != nil {
		r.Bad(column, "%w", err)
	}
	return v
}

// Time parses a column as a time, with a layout as in time.Parse. A layout without an offset means UTC.
func (r *Row) Time(column, layout string) treaty.Time {
	t, err := time.Parse(layout, r.Text(column))
	if err != nil || t.Year() < 1970 || t.Year() > 2200 { // far years would overflow treaty.Time
		r.Bad(column, "%q is not a time such as %s", r.Text(column), layout)
		return 0
	}
	return treaty.TimeOf(t)
}

// Decimal returns a cell's number in units of 10^-places, rounded half away from zero. It accepts a decimal comma. It
// refuses an exponent, because spreadsheets drop digits in that notation.
func Decimal(s string, places int) (int64, error) {
	const maxWholeDigits = 9
	text := strings.Replace(s, ",", ".", 1)
	whole, _, _ := strings.Cut(strings.TrimPrefix(text, "-"), ".")
	v, ok := decimal.Parse(text, places)
	if !ok || len(whole) > maxWholeDigits || strings.ContainsAny(text, "+eE") {
		return 0, fmt.Errorf("%q is not a plain number", s)
	}
	return v, nil
}
