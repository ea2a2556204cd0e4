// Package table turns a CSV table into a sensor format. A Kind names the columns and converts a row; package firms is
// an example, and sensorio/sources/tables.go registers it.
//
// The header may follow titles, and have unknown columns in any order. The separator is detected. A bad row is an error
// that names the column, and does not affect other rows. Numbers are read without floating point.
package table

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"truceline/sensorio"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// Kind is one format of tables.
type Kind struct {
	// Name is the word in a configuration, and About says in a sentence what it is.
	Name, About string
	// Version is that of the decoder: the next one when the same row makes another detection.
	Version int
	// Columns must all be there, by their names in small letters. A file whose header has the first three is taken to
	// be of this kind.
	Columns []string
	// Optional are those that may be there.
	Optional []string
	// Check says what else is wrong with a header; nil: nothing.
	Check func(has func(column string) bool) error
	// Row makes a detection of a row, without mode, trust and digest: these are the configuration's. What is wrong with
	// the row it tells the row.
	Row func(*Row) treaty.Detection
}

const (
	// maxRows bounds one message.
	maxRows = 4096
	// MaxRow bounds a row, in bytes.
	MaxRow = 16 << 10
)

// MediaType marks messages of this kind: a header line and rows.
func (k *Kind) MediaType() string { return "text/csv; profile=" + k.Name }

// Cut cuts a table into rows: every message is the header and one row, so that one bad row is one dead letter.
func (k *Kind) Cut(r io.Reader) sensorio.Cutter { return sensorio.NewTableCutter(r, k.settings()) }

// Sniff reports whether a file that begins with head is of this kind. There may be a title above the header.
func (k *Kind) Sniff(head []byte) bool {
	for line := range bytes.Lines(textio.Head(head)) {
		line = bytes.ToLower(line)
		if !slices.ContainsFunc(k.Columns[:min(3, len(k.Columns))], func(c string) bool {
			return !bytes.Contains(line, []byte(c))
		}) {
			return true
		}
	}
	return false
}

func (k *Kind) settings() textio.Table {
	return textio.Table{Limit: MaxRow, Header: func(cells []string) (int, error) {
		at, err := k.columns(cells)
		return len(at), err
	}}
}

// columns is where each known column stands.
func (k *Kind) columns(head []string) (at map[string]int, err error) {
	at = map[string]int{}
	var errs []error
	for i, name := range head {
		name = strings.ToLower(strings.TrimSpace(name))
		if _, twice := at[name]; twice {
			errs = append(errs, fmt.Errorf("column %q comes twice", name))
		}
		if slices.Contains(k.Columns, name) || slices.Contains(k.Optional, name) {
			at[name] = i // others are kept in the raw log
		}
	}
	has := func(column string) bool { _, ok := at[column]; return ok }
	if k.Check != nil {
		errs = append(errs, k.Check(has))
	}
	for _, name := range k.Columns {
		if !has(name) {
			errs = append(errs, fmt.Errorf("column %q is missing", name))
		}
	}
	return at, errors.Join(errs...)
}

// Decoder reads tables of a kind. Mode and trust are configuration: a table does not say them.
type Decoder struct {
	Kind  *Kind
	Mode  treaty.Mode
	Trust treaty.Trust
}

// Name is the decoder's name and version.
func (d Decoder) Name() string { return fmt.Sprintf("%s/%d", d.Kind.Name, d.Kind.Version) }

// Decode reads a header and the rows below it.
func (d Decoder) Decode(r sensorio.Raw) (ds []treaty.Detection, err error) {
	t := textio.NewTable(bytes.NewReader(r.Bytes), d.Kind.settings())
	raw := treaty.HashOf(r.Bytes)
	var errs []error
	for n := 0; ; n++ {
		row, err := t.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("%w: %s table: %w", treaty.ErrMalformed, d.Kind.Name, err)
		}
		if n == maxRows {
			errs = append(errs, fmt.Errorf("%w: more than %d rows: split the table", treaty.ErrTooLarge, maxRows))
			break
		}
		x, err := d.row(row)
		if err != nil {
			errs = append(errs, fmt.Errorf("%w: line %d: %w", treaty.ErrMalformed, row.Line, err))
			continue
		}
		x.Raw = raw
		ds = append(ds, x)
	}
	if len(ds) == 0 && len(errs) == 0 {
		return nil, fmt.Errorf("%w: %s table without rows", treaty.ErrMalformed, d.Kind.Name)
	}
	return ds, errors.Join(errs...)
}

// Unused names the columns that the kind does not know.
func (d Decoder) Unused(r sensorio.Raw) (names []string) {
	row, _ := textio.NewTable(bytes.NewReader(r.Bytes), d.Kind.settings()).Next() // Decode reports the error
	known, _ := d.Kind.columns(row.Header)
	for _, name := range row.Header {
		name = strings.TrimSpace(name)
		if _, ok := known[strings.ToLower(name)]; !ok && name != "" {
			names = append(names, fmt.Sprintf("column %q", name))
		}
	}
	return names
}

func (d Decoder) row(from textio.Row) (x treaty.Detection, err error) {
	if from.Err != nil {
		return x, from.Err
	}
	if len(from.Cells) != len(from.Header) {
		return x, fmt.Errorf("%d columns, the header has %d", len(from.Cells), len(from.Header))
	}
	at, _ := d.Kind.columns(from.Header) // the table was found by it
	row := Row{cells: from.Cells, at: at}
	x = d.Kind.Row(&row)
	if len(row.errs) > 0 {
		return x, errors.Join(row.errs...)
	}
	x.Mode, x.Trust = d.Mode, d.Trust
	return x, x.Check()
}
