package cot

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"truceline/sensorio"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// A splitter splits a file into CoT events. The file has the same framing as a network stream of the Team Awareness Kit
// (TAK).
type splitter struct {
	r     *bufio.Reader
	from  *countingReader
	first bool // the next event is the file's first
}

type countingReader struct {
	io.Reader
	n int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.n += int64(n)
	return n, err
}

// Cut returns a Splitter that yields one message for each CoT event in a saved network stream of the Team Awareness Kit
// (TAK). It skips the protocol's control messages. A file that holds a single datagram yields one event.
func Cut(r io.Reader) sensorio.Splitter {
	from := &countingReader{Reader: r}
	in := bufio.NewReader(from)
	if head, _ := in.Peek(2); string(head) == "\xff\xfe" || string(head) == "\xfe\xff" {
		in = bufio.NewReader(textio.NewReader(in)) // UTF-16, as Windows saves text
	}
	return &splitter{in, from, true}
}

// Next returns the next event.
func (c *splitter) Next() (sensorio.Piece, error) {
	for {
		b, err := c.next()
		if err == io.EOF { // a wrapped EOF is a truncated event, not the end of the file
			return sensorio.Piece{}, io.EOF
		}
		if err != nil {
			return sensorio.Piece{}, fmt.Errorf("%w: %v", treaty.ErrMalformed, err)
		}
		if e, err := Parse(b); err == nil && strings.HasPrefix(e.Type, "t-x-") {
			continue
		}
		return sensorio.Piece{Bytes: b, Read: c.from.n - int64(c.r.Buffered())}, nil
	}
}

func (c *splitter) next() ([]byte, error) {
	head, _ := c.r.Peek(3)
	if first := c.first; first && len(head) == 3 && head[0] == takMagic && head[1] <= 1 && head[2] == takMagic {
		c.first = false
		b, err := io.ReadAll(io.LimitReader(c.r, MaxEvent+1))
		if err == nil && len(b) > MaxEvent {
			err = errors.New("a datagram is larger than any event")
		}
		return b, err
	}
	c.first = false
	return ReadFrame(c.r)
}
