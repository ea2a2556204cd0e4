package asterix

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"truceline/sensorio"
	"truceline/treaty"
)

// MediaType is the media type of a message that consists of ASTERIX data blocks.
const MediaType = "application/x-asterix"

type splitter struct {
	r           *bufio.Reader
	read        int64
	finalFormat bool // the input is a recording in EUROCONTROL's FINAL format
	faults      faultTracker
}

// Cut returns a Splitter that yields one message for each ASTERIX data block of a stream. For a recording in
// EUROCONTROL's file format named FINAL, it yields one message for each record of the file. An invalid length ends the
// input, because the next block cannot be located.
func Cut(r io.Reader) sensorio.Splitter {
	return &splitter{r: bufio.NewReaderSize(r, maxMessage+1), faults: faultTracker{}}
}

// Next returns the next data block or, for a recording in EUROCONTROL's FINAL file format, the data blocks of the
// file's next record.
func (c *splitter) Next() (sensorio.Piece, error) {
	p, err := c.next()
	p.MediaType = c.faults.next(p.Bytes, "", nil)
	return p, err
}

func (c *splitter) next() (sensorio.Piece, error) {
	if c.read == 0 {
		head, _ := c.r.Peek(blockHeaderSize)
		// Peek further only if this may be a recording in EUROCONTROL's FINAL file format: on a live stream, Peek would
		// block.
		if len(head) == blockHeaderSize && mayBeFinal(head) {
			head, _ = c.r.Peek(int(head[0])<<8 | int(head[1]))
		}
		c.finalFormat = isFinal(head)
	}
	if c.finalFormat {
		return c.nextFinalRecord()
	}
	head, err := c.r.Peek(blockHeaderSize)
	if errors.Is(err, io.EOF) && len(head) > 0 {
		return sensorio.Piece{}, fmt.Errorf("%w: byte %d: the last data block is truncated",
			treaty.ErrMalformed, c.read)
	}
	if err != nil {
		return sensorio.Piece{}, err
	}
	n := int(head[1])<<8 | int(head[2])
	if n <= blockHeaderSize {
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

// Sniff reports whether a file begins with a valid data block of a supported category, or is a recording in
// EUROCONTROL's FINAL file format.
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
