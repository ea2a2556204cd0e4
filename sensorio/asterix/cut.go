package asterix

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"truceline/sensorio"
	"truceline/treaty"
)

// MediaType marks a message of data blocks.
const MediaType = "application/x-asterix"

type cutter struct {
	r      *bufio.Reader
	read   int64
	final  bool // it is a recording in the FINAL format
	faults faultTracker
}

// Cut cuts a stream into data blocks, one a message, and a recording in EUROCONTROL's FINAL format into what its
// records hold. A length that cannot be ends it: what follows cannot be found.
func Cut(r io.Reader) sensorio.Cutter {
	return &cutter{r: bufio.NewReaderSize(r, maxMessage+1), faults: faultTracker{}}
}

// Next returns the next data block, or record.
func (c *cutter) Next() (sensorio.Piece, error) {
	p, err := c.next()
	p.MediaType = c.faults.next(p.Bytes, "", nil)
	return p, err
}

func (c *cutter) next() (sensorio.Piece, error) {
	if c.read == 0 {
		head, _ := c.r.Peek(blockHead)
		if len(head) == blockHead && mayBeFinal(head) { // no more is waited for than a live stream is sure to bring
			head, _ = c.r.Peek(int(head[0])<<8 | int(head[1]))
		}
		c.final = isFinal(head)
	}
	if c.final {
		return c.record()
	}
	head, err := c.r.Peek(blockHead)
	if errors.Is(err, io.EOF) && len(head) > 0 {
		return sensorio.Piece{}, fmt.Errorf("%w: byte %d: the last data block is truncated",
			treaty.ErrMalformed, c.read)
	}
	if err != nil {
		return sensorio.Piece{}, err
	}
	n := int(head[1])<<8 | int(head[2])
	if n <= blockHead {
		return sensorio.Piece{}, fmt.Errorf("%w: byte %d: a data block of %d bytes: this is not ASTERIX, "+
			"or earlier data was lost", treaty.ErrMalformed, c.read, n)
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(c.r, b); err != nil {
		return sensorio.Piece{}, fmt.Errorf("%w: byte %d: the last data block is truncated: %w",
			treaty.ErrMalformed, c.read,
			err)
	}
	c.read += int64(n)
	return sensorio.Piece{Bytes: b, Read: c.read}, nil
}

// Sniff reports whether a file begins with a data block of a category that is known here, with records as it may have, or
// is a recording of such.
func Sniff(head []byte) bool {
	if isFinal(head) {
		return true
	}
	n, err := blockSize(head)
	if err != nil {
		return false
	}
	_, err = Parse(head[:n], nil)
	return err == nil
}
