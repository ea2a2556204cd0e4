package textio

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"truceline/treaty"
)

// Table reads a table's rows with their header, one at a time.
type Table struct {
	// Limit bounds a row, in bytes.
	Limit int
	// Header checks whether a row's cells are the table's header. It returns how many of the cells are known column
	// names, and an error if the row is not a valid header.
	Header func(cells []string) (known int, err error)
	// CodePage is the encoding of rows that are not UTF-8, as in Decode.
	CodePage string
	// MaxMalformed bounds the rows that cannot be parsed. With more, the input is taken not to be a table. The default
	// is 1,000.
	MaxMalformed int

	in            *bufio.Reader
	cells         cellReader
	titles        []string
	ahead         []line // lines that were read ahead and then put back
	number        int
	read          int64
	header        []byte
	columns       []string
	comma         byte
	malformedRows int
}

// Row is one row of a table.
type Row struct {
	// Line is the 1-based line on which the row begins.
	Line int
	// Read is the number of bytes consumed so far, after conversion to UTF-8.
	Read int64
	// Text is the header, a line feed and the row, unparsed. It is a valid table on its own.
	Text []byte
	// Header and Cells are the cells of the header and of the row, without quotation marks and outer spaces.
	Header, Cells []string
	// Comma is the separator between cells.
	Comma byte
	// Err is set if the row cannot be parsed. Cells is then nil.
	Err error
	// Damaged holds the likely cells of a row with a stray quotation mark, for showing the row to its author.
	Damaged []string
}

// CheckWidth returns an error if the row has text beyond the header's last column. The usual cause is an unquoted
// separator, which shifts the later cells.
func (r Row) CheckWidth() error {
	if n := len(r.Header); len(r.Cells) > n && strings.Join(r.Cells[n:], "") != "" {
		return fmt.Errorf("the row has %d cells and the header %d: quote cells that contain %q", len(r.Cells), n, r.Comma)
	}
	return nil
}

// line is one line of input with its terminator. A line that exceeds Table.Limit is truncated to a few bytes more than
// the limit, so that it is still rejected as too long.
type line struct {
	text   []byte
	number int
	below  *continuation
}

// continuation holds the two ways to read a line below an open quoted cell. The line keeps them when it is put back,
// because in a file full of stray quotation marks it is read once for each row above it.
type continuation struct {
	comma byte
	width int      // the number of cells if the line is a row of its own
	rest  []string // the cells if the line continues the quoted cell
	ok    bool     // `rest` is well formed
}

// content returns the line without its terminator.
func (l line) content() string { return string(bytes.TrimRight(l.text, "\r\n")) }

const (
	// maxTitle bounds the lines above a header.
	maxTitle = 20
	// minKnownColumns is the number of known names that identifies a row as the header, even if it has errors.
	minKnownColumns = 3
	// maxMalformedRows is the default of Table.MaxMalformed.
	maxMalformedRows = 1000
	// maxRefusedRecord is how far a record over Table.Limit is read, so that its last line does not pass for a row. It
	// covers the largest cell of a spreadsheet.
	maxRefusedRecord = 256 << 10
	// separators are the possible cell separators, in the order in which they are tried.
	separators = ",;\t|"
	// bufferSize is the size of the read buffer, in bytes.
	bufferSize = 64 << 10
)

// NewTable returns a Table that reads r. It takes its options from the exported fields of `settings`.
func NewTable(r io.Reader, settings Table) *Table {
	settings.in = bufio.NewReaderSize(NewReader(r), bufferSize)
	return &settings
}

// TableOf is like NewTable, for a text in memory. It allocates little, because each row from a sensor is parsed as a
// table of its own.
func TableOf(b []byte, settings Table) *Table {
	b = Convert(b)
	settings.in = bufio.NewReaderSize(bytes.NewReader(b), min(bufferSize, len(b)+1))
	return &settings
}

// Titles returns the lines that Next has skipped above the header.
func (t *Table) Titles() []string { return t.titles }

// Next returns the next non-empty row, or io.EOF at the end. Any other error concerns the whole table, such as a
// missing or invalid header.
func (t *Table) Next() (Row, error) {
	if t.header == nil {
		if err := t.findHeader(); err != nil {
			return Row{}, err
		}
	}
	for {
		l, err := t.next()
		if err != nil {
			return Row{}, err
		}
		row := Row{Line: l.number, Header: t.columns, Comma: t.comma}
		text, cells, _, err := t.record(l)
		if err != nil {
			row.Damaged, cells = cells, nil
			most := cmp.Or(t.MaxMalformed, maxMalformedRows)
			if t.malformedRows++; t.malformedRows > most {
				return Row{}, fmt.Errorf("line %d: over %d rows cannot be parsed, and the rest is not read: %w",
					l.number, most, err)
			}
		}
		// Only the whole record shows whether a row is empty, because a quoted cell may begin with a line break.
		if len(bytes.Trim(text, " \r\n\t\""+string(t.comma))) == 0 {
			continue
		}
		if err == nil {
			cells, err = t.decode(text, cells)
		}
		row.Text = bytes.Join([][]byte{t.header, bytes.TrimRight(text, "\r\n")}, []byte{'\n'})
		row.Read, row.Cells, row.Err = t.read, cells, err
		return row, nil
	}
}

// findHeader reads up to and including the header, and detects the separator. It skips titles and Excel's sep= line.
func (t *Table) findHeader() error {
	for range maxTitle {
		l, err := t.next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		for _, comma := range []byte(separators) {
			t.comma = comma
			text, cells, more, err := t.record(l)
			if err != nil {
				t.ahead = slices.Insert(t.ahead, 0, more...)
				continue
			}
			known, err := t.Header(cells)
			if err != nil && known >= minKnownColumns {
				return fmt.Errorf("line %d, the header: %w", l.number, err)
			}
			if err == nil {
				t.header, t.columns = bytes.TrimRight(text, "\r\n"), cells
				return nil
			}
			t.ahead = slices.Insert(t.ahead, 0, more...)
		}
		if title := bytes.TrimSpace(l.text); len(title) > 0 {
			t.titles = append(t.titles, string(title))
		}
	}
	if len(t.titles) == 0 {
		return io.EOF
	}
	first := t.titles[0]
	if err := WideText([]byte(first)); err != nil {
		return err
	}
	_, err := t.Header(nil)
	return fmt.Errorf("there is no header in the first %d lines, which begin with %q: %w", maxTitle,
		first[:min(len(first), 80)], err)
}

// record parses the row that begins with the given line, and reads more lines while a quoted cell continues.
//
// A record of RFC 4180 with the header's width is one row, whatever its cells hold. The opening quotation mark counts as
// a typing error if the cell never ends, or if it takes in a line as wide as a row and the record gets another width.
// Then only the first line is malformed, its cells are returned, and the other lines are put back to be read again.
func (t *Table) record(first line) (text []byte, cells []string, more []line, err error) {
	if len(bytes.TrimRight(first.text, "\r\n")) > t.Limit {
		return first.text, nil, nil, t.errTooLong()
	}
	cells, ok := t.cells.split(first.content(), t.comma)
	open := continues(cells)
	var above []string // the earlier lines of the last cell
	text = first.text
	wide := false // a continuation line has as many cells as a whole row
	for ok && open && (len(text) <= t.Limit || !wide && len(text) <= maxRefusedRecord) {
		l, err := t.next()
		if err != nil {
			break // the error recurs at the next read
		}
		if l.below == nil || l.below.comma != t.comma {
			own, _ := t.cells.split(l.content(), t.comma)
			rest, ok := t.cells.split(`"`+l.content(), t.comma)
			l.below = &continuation{t.comma, len(own), rest, ok}
		}
		more = append(more, l)
		last := len(cells) - 1
		wide = wide || len(t.columns) >= minKnownColumns && l.below.width >= len(t.columns)
		text = append(text, l.text...)
		above = append(above, cells[last])
		cells = append(cells[:last], l.below.rest...)
		if ok, open = l.below.ok, continues(cells); len(l.below.rest) > 1 || !open {
			cells[last], above = strings.Join(append(above, cells[last]), ""), above[:0]
		}
	}
	cells = trimmed(cells)
	fits := len(cells) >= len(t.columns) && strings.Join(cells[len(t.columns):], "") == ""
	if ok && !open && (fits || !wide) {
		if len(text) > t.Limit {
			return text, nil, more, t.errTooLong()
		}
		return text, cells, more, nil
	}
	t.ahead = slices.Insert(t.ahead, 0, more...)
	cells, _ = t.cells.read(first.content(), t.comma)
	return first.text, trimmed(cells), nil, fmt.Errorf("a quotation mark begins a text that does not end before the "+
		"next %q: take the mark away, or write it twice within a quoted text", t.comma)
}

func (t *Table) errTooLong() error {
	return fmt.Errorf("%w: a row has at most %d bytes", treaty.ErrTooLarge, t.Limit)
}

// trimmed removes the outer spaces of cells, in place.
func trimmed(cells []string) []string {
	for i, cell := range cells {
		cells[i] = strings.TrimSpace(cell)
	}
	return cells
}

// decode converts the cells of a row from the code page, unless the row is valid UTF-8.
func (t *Table) decode(text []byte, cells []string) ([]string, error) {
	if utf8.Valid(text) {
		return cells, nil
	}
	if t.CodePage == "" {
		_, err := toUTF8(text, "")
		return nil, err
	}
	for i, c := range cells {
		b, err := fromCodePage([]byte(c), t.CodePage)
		if err != nil {
			return nil, err
		}
		cells[i] = string(b)
	}
	return cells, nil
}

// next returns the next line with its terminator. A line longer than t.Limit is truncated to a few bytes more than the
// limit, so that it is still rejected as too long.
func (t *Table) next() (l line, err error) {
	if len(t.ahead) > 0 {
		l, t.ahead = t.ahead[0], t.ahead[1:]
		return l, nil
	}
	for {
		part, err := t.in.ReadSlice('\n')
		t.read += int64(len(part))
		l.text = append(l.text, part[:min(len(part), t.Limit+len("\r\n")+1-len(l.text))]...)
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if err != nil && (len(l.text) == 0 || !errors.Is(err, io.EOF)) {
			return l, err
		}
		t.number++
		l.number = t.number
		return l, nil
	}
}
