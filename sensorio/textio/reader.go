package textio

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// utf8BOM is the byte-order mark in UTF-8, as Notepad and spreadsheets write it.
var utf8BOM = []byte("\xef\xbb\xbf")

// reader converts text to UTF-8. It detects the encoding only at the first Read, because reading a pipe may block.
type reader struct {
	in    io.Reader
	begun bool
	cr    bool // the last byte was a CR, so an LF must be inserted unless the next byte is an LF
	rest  []byte
	err   error // the read error to return once the bytes in `rest` are consumed
}

// NewReader returns a reader that converts r to UTF-8 without a byte-order mark, and adds a line feed after every lone
// CR. Text in a code page passes unchanged, for Decode to convert.
func NewReader(r io.Reader) io.Reader { return &reader{in: r} }

func (r *reader) Read(p []byte) (int, error) {
	if !r.begun {
		r.begun = true
		br := bufio.NewReader(r.in)
		r.in = br
		if e := unicodeOf(br); e != nil {
			r.in = e.NewDecoder().Reader(br)
		}
	}
	if len(r.rest) == 0 && r.err == nil {
		n, err := r.in.Read(p)
		text := p[:n]
		if !r.cr && bytes.IndexByte(text, '\r') < 0 {
			return n, err
		}
		r.rest, r.err = r.feed(text), err
	}
	n := copy(p, r.rest)
	if r.rest = r.rest[n:]; len(r.rest) > 0 {
		return n, nil
	}
	err := r.err
	if !errors.Is(err, io.EOF) {
		r.err = nil
	}
	return n, err
}

// feed returns text with a line feed after each lone CR.
func (r *reader) feed(text []byte) []byte {
	out := make([]byte, 0, len(text)+len(text)/16+1)
	for _, c := range text {
		if r.cr && c != '\n' {
			out = append(out, '\n')
		}
		r.cr = c == '\r'
		out = append(out, c)
	}
	return out
}

// unicodeOf detects UTF-16 and UTF-32 by the byte-order mark, or by the zero bytes beside an ASCII character. It
// returns nil for other text, and discards a UTF-8 byte-order mark. It peeks at no more bytes than it needs.
func unicodeOf(br *bufio.Reader) encoding.Encoding {
	head, _ := br.Peek(2) // a read error recurs at the next read
	if len(head) < 2 {
		return nil
	}
	a, b := head[0], head[1]
	var narrow, wide encoding.Encoding
	switch {
	case a == utf8BOM[0] && b == utf8BOM[1]:
		if head, _ = br.Peek(len(utf8BOM)); bytes.Equal(head, utf8BOM) {
			_, _ = br.Discard(len(utf8BOM))
		}
		return nil
	case a == 0xff && b == 0xfe, b == 0 && a != 0 && a < utf8.RuneSelf:
		narrow, wide = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
			utf32.UTF32(utf32.LittleEndian, utf32.UseBOM)
	case a == 0xfe && b == 0xff, a == 0 && b != 0 && b < utf8.RuneSelf:
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	case a == 0 && b == 0:
		wide = utf32.UTF32(utf32.BigEndian, utf32.UseBOM)
	default:
		return nil
	}
	if head, _ = br.Peek(4); len(head) == 4 && (head[2] == 0 && head[3] == 0) == (narrow != nil) {
		return wide
	}
	return narrow
}
