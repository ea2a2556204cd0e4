package asterix

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"truceline/sensorio"
	"truceline/treaty"
)

// finalHead is the size of a record's header in FINAL, the file format of EUROCONTROL's recorders. The name is
// unrelated to the ledger's FINAL.
//
// The header holds the record's length (two octets), an error code, the input board, the day of the recording, and the
// time of day in 1/100 s (three octets). Data blocks and four octets of padding follow. The recorder's time is ignored,
// because each report has its own.
const finalHead = 8

var finalEnd = []byte{0xa5, 0xa5, 0xa5, 0xa5}

// mayBeFinal reports whether head could begin a file in EUROCONTROL's FINAL recording format rather than plain ASTERIX.
// Plain ASTERIX begins with a category number, which is at least 15. A FINAL file begins with the high octet of a
// length, which is below 15 because recorded datagrams are shorter than 15*256 bytes.
func mayBeFinal(head []byte) bool { return len(head) > 0 && head[0] < 15 }

// isFinal reports whether head begins a file in EUROCONTROL's FINAL recording format.
func isFinal(head []byte) bool {
	if !mayBeFinal(head) || len(head) < finalHead+blockHeaderSize {
		return false
	}
	n := int(head[0])<<8 | int(head[1])
	block := int(head[finalHead+1])<<8 | int(head[finalHead+2])
	end := n - len(finalEnd)
	switch {
	case block <= blockHeaderSize || finalHead+block > end:
		return false
	case n > len(head): // the first record is truncated, so judge by the category of its data block
		return categories()[head[finalHead]] != nil
	}
	return bytes.Equal(head[end:n], finalEnd)
}

// nextFinalRecord returns the data blocks in the next record of a file in EUROCONTROL's FINAL recording format.
func (c *splitter) nextFinalRecord() (sensorio.Piece, error) {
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
	if !ok || len(body) <= blockHeaderSize {
		return sensorio.Piece{}, fmt.Errorf("%w: byte %d: a FINAL record of %d bytes does not end with A5 A5 A5 A5: "+
			"earlier data was lost", treaty.ErrMalformed, c.read, len(b))
	}
	c.read += int64(len(b))
	return sensorio.Piece{Bytes: body, Read: c.read}, nil
}
