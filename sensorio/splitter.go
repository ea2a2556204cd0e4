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

// A Piece is one message that a Splitter has cut from a file or stream.
type Piece struct {
	// Line is the 1-based line on which the message begins, or 0 if the format has no lines.
	Line int
	// Bytes is the message, of at most rawlog.MaxRaw bytes. The caller may retain it.
	Bytes []byte
	// Read is the number of bytes of the file that have been consumed so far.
	Read int64
	// Time is the time at which the message was captured, or 0 if the recording has no timestamps. The commands `sensor
	// inspect` and `sensor replay` use it as the message's arrival time. A message that states only a time of day takes
	// its date from that arrival time.
	Time treaty.Time
	// MediaType, if not empty, overrides the format's media type. A Splitter sets it when it has added context from
	// earlier messages to this message.
	MediaType string
}

// A Splitter splits a file, a pipe or a program's output into messages. It buffers at most one message.
type Splitter interface {
	// Next returns the next message, or io.EOF at the end. Any other error concerns the whole input. A malformed
	// message is returned like any other, and its decoder reports the problem.
	Next() (Piece, error)
}

// A LineSplitter splits text into lines, in any encoding that textio.NewReader accepts. It skips empty lines. A line
// longer than Limit is truncated to Limit+1 bytes, so that the decoder rejects it as too long.
type LineSplitter struct {
	// Limit bounds a line, in bytes.
	Limit int

	r    *bufio.Reader
	line int
	read int64
}

// NewLineSplitter returns a LineSplitter that reads r. It takes its options from the exported fields of `settings`.
func NewLineSplitter(r io.Reader, settings LineSplitter) *LineSplitter {
	settings.r = bufio.NewReaderSize(textio.NewReader(r), 64<<10)
	return &settings
}

// Next returns the next line.
func (c *LineSplitter) Next() (Piece, error) {
	for {
		text, size, err := readLine(c.r, c.Limit)
		c.read += size
		c.line++
		if err != nil && !errors.Is(err, io.EOF) {
			return Piece{}, err
		}
		if text = bytes.TrimRight(text, "\r\n"); len(bytes.TrimSpace(text)) > 0 {
			return Piece{Line: c.line, Bytes: text, Read: c.read}, nil
		}
		if err != nil {
			return Piece{}, io.EOF
		}
	}
}

// readLine reads up to and including a newline. It returns at most limit+1 bytes of the line, and the number of bytes
// consumed.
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

// A WholeSplitter returns a whole file as one message.
type WholeSplitter struct{ r io.Reader }

// NewWholeSplitter returns a WholeSplitter for r, which may hold at most rawlog.MaxRaw bytes.
func NewWholeSplitter(r io.Reader) *WholeSplitter { return &WholeSplitter{r} }

// Next returns the whole file on the first call, and io.EOF afterwards.
func (c *WholeSplitter) Next() (Piece, error) {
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
