package textio

import (
	"bytes"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader returns a reader that converts r to UTF-8 without a byte-order mark, and adds a line feed after every lone
// CR. Text in a code page passes unchanged, for Decode to convert. Reading fails if WideText refuses the first bytes.
func NewReader(r io.Reader) io.Reader { return &checkedReader{Reader: convert(r)} }

func convert(r io.Reader) io.Reader {
	return transform.NewReader(transform.NewReader(r, &eager{Transformer: unicode.BOMOverride(transform.Nop)}), new(lineFeeds))
}

// eager keeps BOMOverride from waiting for three bytes if the first is ASCII. That would hold back a short line in a pipe.
type eager struct {
	transform.Transformer
	begun bool
}

func (e *eager) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	if !e.begun && len(src) > 0 {
		e.begun, atEOF = true, atEOF || src[0] < 0x80
	}
	return e.Transformer.Transform(dst, src, atEOF)
}

// checkedReader refuses wide text at once, because cutting it at line feeds would split its characters.
type checkedReader struct {
	io.Reader
	begun bool
	err   error
}

func (c *checkedReader) Read(p []byte) (n int, err error) {
	if c.err == nil {
		n, err = c.Reader.Read(p)
	}
	if !c.begun && n > 0 {
		c.begun, c.err = true, WideText(p[:n])
	}
	if c.err != nil {
		return 0, c.err
	}
	return n, err
}

// Convert is like NewReader, for text in memory. It checks nothing, so b may be the first bytes of any file. It does
// not modify b, but may return it.
func Convert(b []byte) []byte {
	// Sensors send thousands of messages a second, and NewReader would only copy most of them.
	if len(b) == 0 || b[0] < 0x80 && bytes.IndexByte(b, '\r') < 0 {
		return b
	}
	text := bytes.NewBuffer(make([]byte, 0, len(b)+bytes.MinRead))
	_, _ = text.ReadFrom(convert(bytes.NewReader(b))) // reading from memory cannot fail
	return text.Bytes()
}

// lineFeeds is a transform.Transformer that adds an LF after each lone CR.
type lineFeeds struct{ afterCR bool }

func (l *lineFeeds) Reset() { l.afterCR = false }

func (l *lineFeeds) Transform(dst, src []byte, _ bool) (written, read int, err error) {
	for read < len(src) {
		if written == len(dst) {
			return written, read, transform.ErrShortDst
		}
		if l.afterCR && src[read] != '\n' {
			dst[written], l.afterCR = '\n', false
			written++
			continue
		}
		part := src[read:]
		if i := bytes.IndexByte(part, '\r'); i >= 0 {
			part = part[:i+1]
		}
		n := copy(dst[written:], part)
		written, read, l.afterCR = written+n, read+n, part[n-1] == '\r'
	}
	return written, read, nil
}
