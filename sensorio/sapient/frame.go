package sapient

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"truceline/sensorio"
	"truceline/treaty"
)

// MaxMessage bounds one message in bytes: the limit of Apex, the reference middleware.
const MaxMessage = 1 << 20

// ReadFrame reads one message (clause 4.2). io.EOF: the stream ended between two messages.
func ReadFrame(r io.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		if errors.Is(err, io.EOF) {
			return nil, io.EOF
		}
		return nil, fmt.Errorf("SAPIENT frame: length: %w", err)
	}
	n := binary.LittleEndian.Uint32(head[:])
	switch {
	case n == 0:
		return nil, fmt.Errorf("%w: SAPIENT frame of length 0: close the connection", treaty.ErrMalformed)
	case n > MaxMessage:
		return nil, fmt.Errorf("%w: SAPIENT frame of %d bytes, at most %d: close the connection, and check that the peer sends "+
			"its length little-endian", treaty.ErrTooLarge, n, MaxMessage)
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(r, b); err != nil {
		if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		return nil, fmt.Errorf("SAPIENT frame of %d bytes: %w", n, err)
	}
	return b, nil
}

const (
	// maxSaid bounds the nodes whose words are remembered at once. When there are more, all are forgotten: they say
	// them again.
	maxSaid = 1024
	// maxBad is how many malformed messages in a row make a file one of another format.
	maxBad = 1000
)

// cutter takes the frames of a capture.
type cutter struct {
	r    io.Reader
	read int64
	bad  int
	said map[string]*Said
}

// Cut cuts a capture of one connection's bytes into messages. A frame that cannot be ends it: what follows cannot be
// found.
func Cut(r io.Reader) sensorio.Cutter { return &cutter{r: r, said: map[string]*Said{}} }

// Next returns the next message, with what its node has said before.
func (c *cutter) Next() (sensorio.Piece, error) {
	b, err := ReadFrame(c.r)
	if err != nil {
		return sensorio.Piece{}, err
	}
	c.read += int64(len(b) + 4)
	p := sensorio.Piece{Bytes: b, Read: c.read}
	m, err := Parse(b)
	if err != nil {
		if c.bad++; c.bad > maxBad {
			return sensorio.Piece{}, fmt.Errorf("%w: %d messages in a row are not SAPIENT: it is another format",
				treaty.ErrMalformed, maxBad)
		}
	} else {
		c.bad = 0
		s := c.said[m.Node]
		if s == nil {
			if len(c.said) == maxSaid {
				clear(c.said)
			}
			s = new(Said)
			c.said[m.Node] = s
		}
		s.Note(&m)
		p.MediaType = s.MediaType()
	}
	return p, nil
}

// AppendFrame appends a message with its length to to.
func AppendFrame(to, message []byte) ([]byte, error) {
	if n := len(message); n == 0 || n > MaxMessage {
		return to, fmt.Errorf("%w: SAPIENT message of %d bytes, must be 1 to %d", treaty.ErrTooLarge, n, MaxMessage)
	}
	return append(binary.LittleEndian.AppendUint32(to, uint32(len(message))), message...), nil
}
