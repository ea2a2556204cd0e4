package asterix

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"truceline/sensorio"
	"truceline/treaty"
)

// A record of the FINAL format, which EUROCONTROL's recorders write: its length in two octets, an error code, the board
// it came in by, the day since the recording began, the time of day in hundredths of a second (three octets), data
// blocks, and four octets of padding. Its time has no date, and is that of the recorder: the reports have their own.
const finalHead = 8

var finalEnd = []byte{0xa5, 0xa5, 0xa5, 0xa5}

// mayBeFinal reports whether what begins so is not a data block of a category that is known here: the first is 015, and no
// datagram that was recorded has 15 times 256 bytes.
func mayBeFinal(head []byte) bool { return len(head) > 0 && head[0] < 15 }

// isFinal reports whether a file begins with such a record.
func isFinal(head []byte) bool {
	if !mayBeFinal(head) || len(head) < finalHead+blockHead {
		return false
	}
	n := int(head[0])<<8 | int(head[1])
	block := int(head[finalHead+1])<<8 | int(head[finalHead+2])
	end := n - len(finalEnd)
	switch {
	case block <= blockHead || finalHead+block > end:
		return false
	case n > len(head): // of a file that is cut off within its first record the category says it
		return categories()[head[finalHead]] != nil
	}
	return bytes.Equal(head[end:n], finalEnd)
}

// record returns what the next record holds.
func (c *cutter) record() (sensorio.Piece, error) {
	head, err := c.r.Peek(finalHead)
	if errors.Is(err, io.EOF) && len(head) == 0 {
		return sensorio.Piece{}, io.EOF
	}
	if err != nil {
		return sensorio.Piece{}, fmt.Errorf("%w: byte %d: the last FINAL record is truncated: %w", treaty.ErrMalformed,
			c.read, err)
	}
	b := make([]byte, max(int(head[0])<<8|int(head[1]), finalHead+len(finalEnd)))
	if _, err := io.ReadFull(c.r, b); err != nil {
		return sensorio.Piece{}, fmt.Errorf("%w: byte %d: the last FINAL record is truncated: %w", treaty.ErrMalformed,
			c.read, err)
	}
	body, ok := bytes.CutSuffix(b[finalHead:], finalEnd)
	if !ok || len(body) <= blockHead {
		return sensorio.Piece{}, fmt.Errorf("%w: byte %d: a FINAL record of %d bytes does not end with A5 A5 A5 A5: "+
			"earlier data was lost", treaty.ErrMalformed, c.read, len(b))
	}
	c.read += int64(len(b))
	return sensorio.Piece{Bytes: body, Read: c.read}, nil
}
