package observer

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"truceline/sensorio"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// maxLine bounds a row of CSV, in bytes. It leaves room for a free text of treaty.MaxText bytes.
const maxLine = 16 << 10

var zipMagic = []byte("PK\x03\x04")

// names lists the accepted headings of each column, in lower case. The first is the canonical name.
var names = [][]string{
	{"observer", "sensor", "position", "smm position"},
	{"id", "ref", "report"},
	{"lat", "latitude"},
	{"lon", "longitude", "lng"},
	{"position_sigma_m"},
	{"date"},
	{"time"},
	{"datetime", "date, time", "date and time"},
	{"offset"},
	{"means"},
	{"observation", "seen or heard", "seen/heard"},
	{"count", "no.", "no", "number"},
	{"description"},
	{"what", "weapon class"},
	{"fire", "outgoing or incoming", "outgoing/incoming"},
	{"source", "first-hand or told", "first-hand"},
	{"certainty", "how sure"},
	{"direction", "bearing", "azimuth"},
	{"distance"},
	{"weapon"},
	{"place", "event location", "location"},
	{"text", "remarks", "notes", "comment"},
	{"confidence"},
	{"mode"},
	{"coordinates", "grid", "grid reference", "mgrs", "utm"},
	{numberOfRow, "#", "№"},
}

const (
	// numberOfRow is the name of a column that only numbers the rows. Its content is ignored.
	numberOfRow = "row"
	// numberOrCount is the provisional name of a first column headed "No.", which may number the rows or count events.
	numberOrCount = "number or count"
)

// column returns the canonical name for a column heading, and reports whether the heading is known.
func column(name string) (string, bool) {
	name = strings.ToLower(strings.Join(strings.Fields(name), " "))
	for _, n := range names {
		if slices.Contains(n, name) {
			return n[0], true
		}
	}
	return "", false
}

// row is one report: cells by column.
type row map[string]string

// set stores text in r as the cell of column number k.
func (r row) set(columns []string, k int, text string) error {
	text = strings.TrimSpace(text)
	switch {
	case text == "":
	case k >= len(columns) || columns[k] == "":
		return fmt.Errorf("%q has no column heading", text)
	case columns[k] != numberOfRow:
		r[columns[k]] = text
	}
	return nil
}

// entry is a row, or the error that prevented reading it.
type entry struct {
	row row
	err error
}

// header returns the canonical column names for a header row, and an error for unknown, repeated or missing columns.
func header(cells []string) (columns []string, err error) {
	var errs []error
	for i, c := range cells {
		name, ok := column(c)
		if i == 0 && name == "count" && !strings.EqualFold(strings.TrimSpace(c), name) {
			name = numberOrCount
		}
		switch {
		case strings.TrimSpace(c) == "":
		case !ok:
			errs = append(errs, fmt.Errorf("column %q is unknown: move its content to text, or leave it out", c))
		case slices.Contains(columns, name):
			errs = append(errs, fmt.Errorf("column %q comes twice", name))
		}
		columns = append(columns, name)
	}
	if slices.Contains(columns, "count") && columns[0] == numberOrCount {
		columns[0] = numberOfRow
	}
	for _, need := range []string{"observer", "observation"} {
		if !slices.Contains(columns, need) {
			errs = append(errs, fmt.Errorf("column %q is missing", need))
		}
	}
	if !slices.Contains(columns, "datetime") &&
		!(slices.Contains(columns, "date") && slices.Contains(columns, "time")) {
		errs = append(errs, errors.New(`columns "date" and "time", or "datetime", are missing`))
	}
	return columns, errors.Join(errs...)
}

// known returns the number of recognised columns in a header row, and an error if the row is not a valid header.
func known(cells []string) (n int, err error) {
	columns, err := header(cells)
	for _, c := range columns {
		if c != "" {
			n++
		}
	}
	return n, err
}

// rowCounter decides whether a first column headed "No." holds row numbers rather than counts of events. A value is
// taken for a row number if it is one more than the previous value, starting at 1.
type rowCounter struct{ last int }

func (c *rowCounter) isNumber(cell string) bool {
	n, err := strconv.Atoi(cell)
	if err != nil {
		return false
	}
	is := n == c.last+1
	c.last = n
	return is
}

// numberRows removes a first column headed "No." from the given rows. Such a column could hold either row numbers or
// counts of events. A row whose value differs from its row number is therefore ambiguous, and becomes an error. The
// value 1 is always accepted, because a report without a count also means one event.
func numberRows(all []entry) []entry {
	var c rowCounter
	for i := range all {
		e := &all[i]
		n, ok := e.row[numberOrCount]
		if !ok {
			c.last++
			continue
		}
		delete(e.row, numberOrCount)
		if !c.isNumber(n) && n != "1" {
			e.err = errors.Join(e.err, fmt.Errorf("number %s may be that of the row or of what was seen: call the column %s or count", n, numberOfRow))
		}
	}
	return all
}

// splitter splits a text table into messages, each of which is the header and one row.
type splitter struct {
	table   *textio.Table
	rows    rowCounter
	columns []string
	err     error // set if the file has an unsupported format
}

// Cut returns a Splitter that splits a text table into messages, each of which is the header and one row. A workbook or
// a GeoJSON file is not split, and becomes one message.
func Cut(r io.Reader) sensorio.Splitter {
	br := bufio.NewReader(r)
	_, _ = br.Peek(64) // a read error recurs at the next read
	head, _ := br.Peek(br.Buffered())
	if err := textio.Foreign(head); err != nil {
		return &splitter{err: err}
	}
	if bytes.HasPrefix(head, zipMagic) || isJSON(textio.Convert(head)) {
		return sensorio.NewWholeSplitter(br)
	}
	return &splitter{table: textio.NewTable(br, textio.Table{Limit: maxLine, Header: known})}
}

// Next returns the next row with its header. If a first column headed "No." holds row numbers, Next renames it to
// "row". The decoder sees only one row at a time, and so could not tell a row number from a count of events.
func (c *splitter) Next() (sensorio.Piece, error) {
	if c.err != nil {
		return sensorio.Piece{}, c.err
	}
	r, err := c.table.Next()
	p := sensorio.Piece{Line: r.Line, Bytes: r.Text, Read: r.Read}
	if err != nil {
		return p, err
	}
	if c.columns == nil {
		c.columns, _ = header(r.Header)
	}
	if r.Err != nil {
		c.rows.last++
		return p, nil
	}
	if c.columns[0] == numberOrCount && c.rows.isNumber(r.Cells[0]) {
		p.Bytes = append([]byte(numberOfRow), r.Text[bytes.IndexByte(r.Text, r.Comma):]...)
	}
	return p, nil
}

func isJSON(text []byte) bool { return bytes.HasPrefix(bytes.TrimLeft(text, " \t\r\n"), []byte{'{'}) }

// Message encodes one report, given as cells by column name, as a one-row table for Decode. Empty cells are omitted.
func Message(cells map[string]string) []byte {
	var head, values []string
	for _, n := range names {
		if v := strings.Join(strings.Fields(cells[n[0]]), " "); v != "" {
			head, values = append(head, n[0]), append(values, v)
		}
	}
	var b bytes.Buffer
	w := csv.NewWriter(&b)
	_ = w.WriteAll([][]string{head, values}) // writing to a Buffer cannot fail
	return b.Bytes()
}

// Sniff reports whether a file that begins with head looks like observers' reports: a workbook, a GeoJSON collection,
// or a table with the typical columns.
func Sniff(head []byte) bool {
	if bytes.HasPrefix(head, zipMagic) {
		return bytes.Contains(head, []byte("[Content_Types].xml")) || bytes.Contains(head, []byte("xl/"))
	}
	head = textio.Convert(head)
	if isJSON(head) {
		return bytes.Contains(head, []byte(`"FeatureCollection"`))
	}
	// Reject binary data first, because searching for a header is slow, and Sniff may be called for each of the
	// thousands of datagrams in a packet capture.
	if first, _, _ := bytes.Cut(head, []byte{'\n'}); bytes.ContainsFunc(first, isBinary) {
		return false
	}
	is := false
	_, _ = textio.TableOf(head,
		textio.Table{Limit: maxLine, Header: func(cells []string) (int, error) {
			columns, _ := header(cells)
			is = is || slices.Contains(columns, "observation") ||
				slices.Contains(columns, "observer") && slices.Contains(columns, "description")
			return known(cells)
		}}).Next()
	return is
}

// isBinary reports whether r is a control character that does not occur in text tables.
func isBinary(r rune) bool { return r < '\t' || r > '\r' && r < ' ' }

// Unused names the sheets of a workbook that were skipped because they lack the columns of a report. It does not name
// unknown columns, because Decode rejects those.
func (c Decoder) Unused(r sensorio.Raw) (names []string) {
	if bytes.HasPrefix(r.Bytes, zipMagic) {
		_, _ = c.workbook(r.Bytes, func(sheet string) { names = append(names, fmt.Sprintf("sheet %q", sheet)) })
	}
	return names
}

// rowsOf returns the rows of a message, which may be a workbook, GeoJSON or a text table.
func (c Decoder) rowsOf(b []byte) (out []entry, err error) {
	if err := textio.Foreign(b[:min(len(b), 4096)]); err != nil {
		return nil, err
	}
	if bytes.HasPrefix(b, zipMagic) {
		if out, err = c.workbook(b, func(string) {}); err != nil {
			return nil, fmt.Errorf("workbook: %w", err)
		}
		return out, nil
	}
	b = textio.Stored(b)
	if isJSON(textio.Convert(b[:min(len(b), 64)])) {
		if b, err = textio.DecodeMessage(b, c.CodePage); err != nil {
			return nil, err
		}
		return features(b)
	}
	t := textio.TableOf(b, textio.Table{Limit: maxLine, Header: known, CodePage: c.CodePage})
	var columns []string
	for {
		r, err := t.Next()
		if errors.Is(err, io.EOF) {
			return numberRows(out), nil
		}
		if err != nil {
			return nil, err
		}
		if len(out) == maxReports {
			return nil, fmt.Errorf("%w: over %d reports in one message: split it", treaty.ErrTooLarge, maxReports)
		}
		e := entry{row: row{}, err: r.Err}
		if columns == nil {
			columns, _ = header(r.Header)
		}
		for k, cell := range r.Cells {
			e.err = errors.Join(e.err, e.row.set(columns, k, cell))
		}
		out = append(out, e)
	}
}
