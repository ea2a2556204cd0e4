// Package table helps to define a sensor format that is a CSV table. A Kind names the columns, and converts a row to a
// detection. Package firms is an example, and sensorio/sources/tables.go registers it.
//
// Title lines may precede the header. The columns may come in any order, and unknown columns are ignored. The separator
// is detected. A bad row is an error that names the column, and does not affect other rows. Numbers are read without
// floating point.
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

// A Kind describes one format of CSV tables.
type Kind struct {
	// Name is the format's name in node.yaml, and About is a one-sentence description.
	Name, About string
	// Version is the decoder's version. Increase it whenever the same row would yield a different detection.
	Version int
	// Columns are the names of the required columns, in lower case. [Kind.Sniff] recognises a file by the first three
	// names.
	Columns []string
	// Optional are the columns that may be absent.
	Optional []string
	// Check, if not nil, validates the header further. It can call `has` to ask whether a column is present.
	Check func(has func(column string) bool) error
	// Row converts a row to a detection, and reports errors with Row.Bad. It need not set the detection's Mode, Trust
	// and Raw, because the Decoder sets them.
	Row func(*Row) treaty.Detection
}

const (
	// maxRows bounds the rows of one message.
	maxRows = 4096
	// MaxRow bounds a row, in bytes.
	MaxRow = 16 << 10
)

// MediaType returns the media type of this kind's messages, which hold a header line and rows.
func (k *Kind) MediaType() string { return "text/csv; profile=" + k.Name }

// Cut cuts a table into rows: every message is the header and one row, so that one bad row is one dead letter.
func (k *Kind) Cut(r io.Reader) sensorio.Splitter { return sensorio.NewTableSplitter(r, k.settings()) }

// Sniff reports whether a file that begins with head is of this kind. There may be a title above the header.
func (k *Kind) Sniff(head []byte) bool {
	for line := range bytes.Lines(textio.Convert(head)) {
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

// columns returns the index of each known column in the given header row.
func (k *Kind) columns(head []string) (at map[string]int, err error) {
	at = map[string]int{}
	var errs []error
	for i, name := range head {
		name = strings.ToLower(strings.TrimSpace(name))
		if _, twice := at[name]; twice {
			errs = append(errs, fmt.Errorf("column %q comes twice", name))
		}
		if slices.Contains(k.Columns, name) || slices.Contains(k.Optional, name) {
			at[name] = i // unknown columns remain only in the raw log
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

// A Decoder decodes tables of one Kind. Mode and Trust come from the configuration, because a table does not state
// them.
type Decoder struct {
	Kind  *Kind
	Mode  treaty.Mode
	Trust treaty.Trust
}

// Name returns the decoder's name and version.
func (d Decoder) Name() string { return fmt.Sprintf("%s/%d", d.Kind.Name, d.Kind.Version) }

// Decode reads a header and the rows below it.
func (d Decoder) Decode(r sensorio.Raw) (ds []treaty.Detection, err error) {
	t := textio.TableOf(textio.Stored(r.Bytes), d.Kind.settings())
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

// Unused names the columns of the message that are neither required nor optional in d.Kind.
func (d Decoder) Unused(r sensorio.Raw) (names []string) {
	row, _ := textio.TableOf(textio.Stored(r.Bytes), d.Kind.settings()).Next() // Decode reports the error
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
	at, _ := d.Kind.columns(from.Header) // cannot fail: this header has already been accepted
	row := Row{cells: from.Cells, at: at}
	x = d.Kind.Row(&row)
	if len(row.errs) > 0 {
		return x, errors.Join(row.errs...)
	}
	x.Mode, x.Trust = d.Mode, d.Trust
	return x, x.Check()
}
