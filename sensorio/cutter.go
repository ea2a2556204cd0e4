package sensorio

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"truceline/sensorio/rawlog"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// Piece is one message of a file.
type Piece struct {
	// Line is where it begins, from 1; 0 in files that have no lines.
	Line int
	// Bytes are the message: at most rawlog.MaxRaw, and the caller's to keep.
	Bytes []byte
	// Read is how many bytes of the file are read so far.
	Read int64
	// Time is when a recording took it in, where it says so: inspect and replay decode the message as of then, which
	// formats whose times have no date need. 0: it is not known.
	Time treaty.Time
	// MediaType is the message's own, where it carries what earlier ones said; empty: the format's.
	MediaType string
}

// Cutter cuts a file, a pipe or a program's output into messages. It never holds more than one of them.
type Cutter interface {
	// Next returns the next message. io.EOF: there is none. Any other error is about the file, not about one message:
	// a malformed message is a message all the same, and its decoder says what is wrong.
	Next() (Piece, error)
}

// LineCutter cuts text into lines, in whichever way it was saved (textio.NewReader). Empty ones are passed over. A line
// longer than Limit is cut off one byte behind it, so that the decoder says so; the rest of it is skipped.
type LineCutter struct {
	// Limit bounds a line, in bytes.
	Limit int
	// Header: the first line is a table's header; every message is that line, a newline, and one row.
	Header bool
	// Quoted: a quotation mark opens a text that may hold newlines, as RFC 4180 has it.
	Quoted bool

	r      *bufio.Reader
	header []byte
	line   int
	read   int64
}

// NewLineCutter cuts what r brings as the settings say.
func NewLineCutter(r io.Reader, settings LineCutter) *LineCutter {
	settings.r = bufio.NewReaderSize(textio.NewReader(r), 64<<10)
	return &settings
}

// Next returns the next line, or header and row.
func (c *LineCutter) Next() (Piece, error) {
	for {
		first := c.line + 1
		text, err := c.row()
		if err != nil && !errors.Is(err, io.EOF) {
			return Piece{}, err
		}
		if text = bytes.TrimRight(text, "\r\n"); len(bytes.TrimSpace(text)) == 0 {
			if err != nil {
				return Piece{}, io.EOF
			}
			continue
		}
		if c.Header && c.header == nil {
			c.header = text
			if err != nil {
				return Piece{}, io.EOF
			}
			continue
		}
		if c.Header {
			text = bytes.Join([][]byte{c.header, text}, []byte{'\n'})
		}
		return Piece{Line: first, Bytes: text, Read: c.read}, nil
	}
}

// row reads one line, and the following ones while a quotation is open.
func (c *LineCutter) row() (text []byte, err error) {
	for open := false; ; {
		part, size, err := readLine(c.r, c.Limit)
		c.read += size
		c.line++
		open = open != (c.Quoted && bytes.Count(part, []byte{'"'})%2 == 1)
		text = append(text, part[:min(len(part), c.Limit+1-len(text))]...)
		if err != nil || !open || len(text) > c.Limit {
			return text, err
		}
	}
}

// readLine reads up to and including a newline, and keeps at most limit+1 bytes of it; size is what it took.
func readLine(br *bufio.Reader, limit int) (line []byte, size int64, err error) {
	for {
		part, err := br.ReadSlice('\n')
		size += int64(len(part))
		line = append(line, part[:min(len(part), limit+1-len(line))]...)
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, size, err
		}
	}
}

// WholeCutter makes one message of a whole file.
type WholeCutter struct{ r io.Reader }

// NewWholeCutter reads all of r, at most rawlog.MaxRaw bytes.
func NewWholeCutter(r io.Reader) *WholeCutter { return &WholeCutter{r} }

// Next returns the file, once.
func (c *WholeCutter) Next() (Piece, error) {
	if c.r == nil {
		return Piece{}, io.EOF
	}
	b, err := io.ReadAll(io.LimitReader(c.r, rawlog.MaxRaw+1))
	c.r = nil
	switch {
	case err != nil:
		return Piece{}, err
	case len(b) > rawlog.MaxRaw:
		return Piece{}, fmt.Errorf("%w: the file is one message, and a message has at most %d bytes: split it",
			treaty.ErrTooLarge, rawlog.MaxRaw)
	case len(b) == 0:
		return Piece{}, io.EOF
	}
	return Piece{Bytes: b, Read: int64(len(b))}, nil
}
