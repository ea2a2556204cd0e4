package sapient

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"truceline/sensorio"
	"truceline/treaty"
)

// MaxMessage bounds a message in bytes. It equals the limit of Apex, SAPIENT's reference message broker.
const MaxMessage = 1 << 20

// ReadFrame reads one length-prefixed message (BSI Flex 335, clause 4.2). It returns io.EOF if the stream ends between
// messages.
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
	// maxTrackedNodes bounds the sensors for which a splitter remembers the declared mode, latency, map zone and
	// position. A full table is cleared, and refills as the sensors declare these facts again.
	maxTrackedNodes = 1024
	// maxMalformed is the number of consecutive malformed messages after which a file is rejected as another format.
	maxMalformed = 1000
)

// A splitter splits a capture of a SAPIENT connection into messages.
type splitter struct {
	r         io.Reader
	read      int64
	malformed int
	said      map[string]*Said
}

// Cut returns a Splitter that splits the captured bytes of one connection into messages. An invalid length ends the
// input, because the next message cannot be located.
func Cut(r io.Reader) sensorio.Splitter { return &splitter{r: r, said: map[string]*Said{}} }

// Next returns the next message. The parameters of its media type hold the facts that its sensor has declared so far,
// such as the mode and the position.
func (c *splitter) Next() (sensorio.Piece, error) {
	b, err := ReadFrame(c.r)
	if err != nil {
		return sensorio.Piece{}, err
	}
	c.read += int64(len(b) + 4)
	p := sensorio.Piece{Bytes: b, Read: c.read}
	m, err := Parse(b)
	if err != nil {
		if c.malformed++; c.malformed > maxMalformed {
			return sensorio.Piece{}, fmt.Errorf("%w: %d messages in a row are not SAPIENT: it is another format",
				treaty.ErrMalformed, maxMalformed)
		}
	} else {
		c.malformed = 0
		s := c.said[m.Node]
		if s == nil {
			if len(c.said) == maxTrackedNodes {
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

// AppendFrame appends the message, with its length prefix, to `to`.
func AppendFrame(to, message []byte) ([]byte, error) {
	if n := len(message); n == 0 || n > MaxMessage {
		return to, fmt.Errorf("%w: SAPIENT message of %d bytes, must be 1 to %d", treaty.ErrTooLarge, n, MaxMessage)
	}
	return append(binary.LittleEndian.AppendUint32(to, uint32(len(message))), message...), nil
}
