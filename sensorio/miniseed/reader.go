package miniseed

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"truceline/treaty"
)

// Reader reads record after record from a stream, with one record in memory at a time.
type Reader struct {
	r    *bufio.Reader
	n    int64 // bytes before what comes next
	lost bool  // what comes next could not be read: its successor must be looked for
	vain int64 // bytes that were looked at for records that there were not
}

// RecordError is what could not be read at a place. The records behind it can.
type RecordError struct {
	At  int64 // byte
	Err error
}

func (e *RecordError) Error() string { return fmt.Sprintf("at byte %d: %v", e.At, e.Err) }

// Unwrap is the cause.
func (e *RecordError) Unwrap() error { return e.Err }

// maxVain bounds the bytes that are looked at in vain, beside twice those that were read: a file made of headers that
// each promise a long record would cost a megabyte at every step.
const maxVain = 64 << 20

// NewReader reads from r.
func NewReader(r io.Reader) *Reader { return &Reader{r: bufio.NewReaderSize(r, MaxRecord)} }

// Rest is the beginning of what comes next, at most 4,096 bytes: after a RecordError what could not be read, to be
// kept.
func (r *Reader) Rest() []byte {
	b, _ := r.r.Peek(4096) // what there is
	return b
}

// Next is the next record; it stays valid until the call after this one. The error is io.EOF after the last. What is no
// record that can be read is a RecordError, once, and the call after it goes on behind it; after any other error
// nothing comes.
func (r *Reader) Next() (Record, error) {
	if r.lost {
		if err := r.seek(); err != nil {
			return Record{}, err
		}
	}
	for want := 512; ; want *= 2 {
		want = min(want, MaxRecord)
		b, err := r.r.Peek(want)
		if len(b) == 0 && errors.Is(err, io.EOF) {
			return Record{}, io.EOF
		}
		rec, perr := Parse(b)
		switch {
		case perr == nil:
			// Discard keeps the bytes in the buffer until the next Peek.
			return rec, r.skip(rec.Length)
		case !errors.Is(perr, ErrShort):
		case err != nil && !errors.Is(err, io.EOF):
			return Record{}, err
		case err != nil || want == MaxRecord:
			perr = fmt.Errorf("%w: %w", treaty.ErrMalformed, ErrShort)
		default:
			continue
		}
		r.lost, r.vain = true, r.vain+int64(len(b))
		return Record{}, &RecordError{r.n, perr}
	}
}

func (r *Reader) skip(n int) error {
	n, err := r.r.Discard(n)
	r.n += int64(n)
	return err
}

// seek goes on to the next place that looks like a record, behind the one at hand. It may be anywhere: records of
// version 3 have any length.
func (r *Reader) seek() error {
	if r.vain > maxVain+2*r.n {
		return fmt.Errorf("%w: miniSEED: too much of the data is invalid: the rest from byte %d is not read",
			treaty.ErrMalformed, r.n)
	}
	for from := 1; ; from = 0 {
		b, err := r.r.Peek(4096)
		for i := from; i+header2 <= len(b); i++ {
			if Begins(b[i:]) {
				r.lost = false
				return r.skip(i)
			}
		}
		if err != nil {
			_ = r.skip(len(b)) // they are there
			return err
		}
		if err := r.skip(len(b) - header2 + 1); err != nil {
			return err
		}
	}
}

// Begins reports whether b, of 48 bytes or more, begins like a record: its first bytes and its time of day are possible.
func Begins(b []byte) bool {
	if len(b) < header2 {
		return false
	}
	clock := b[24:27]
	switch {
	case b[0] == 'M' && b[1] == 'S' && b[2] == 3:
		clock = b[12:15]
	case !numbered(b) || b[6] != 'D' && b[6] != 'R' && b[6] != 'Q' && b[6] != 'M' || b[7] != ' ' && b[7] != 0:
		return false
	}
	return clock[0] < 24 && clock[1] < 60 && clock[2] <= 60
}
