package miniseed

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"truceline/treaty"
)

// A Reader reads consecutive miniSEED records from a stream, and holds one record in memory at a time.
type Reader struct {
	r         *bufio.Reader
	offset    int64 // the number of bytes consumed
	outOfSync bool  // the data at r.offset is invalid, so Next must search for a record
	wasted    int64 // the bytes examined in failed attempts to parse a record
}

// A RecordError reports invalid data at an offset. Reading can continue with the records after it.
type RecordError struct {
	At  int64 // the byte offset in the stream
	Err error
}

func (e *RecordError) Error() string { return fmt.Sprintf("at byte %d: %v", e.At, e.Err) }

// Unwrap returns the underlying error.
func (e *RecordError) Unwrap() error { return e.Err }

// maxWasted limits the work spent on invalid data. A Reader gives up once its failed parses have examined more than
// maxWasted bytes plus twice the bytes consumed. Otherwise a file of headers that each announce a long record would
// cost a megabyte of work for every header.
const maxWasted = 64 << 20

// NewReader returns a Reader that reads from r.
func NewReader(r io.Reader) *Reader { return &Reader{r: bufio.NewReaderSize(r, MaxRecord)} }

// Rest returns up to 4,096 unread bytes without consuming them. After a RecordError they are the start of the invalid
// data, which the caller can store.
func (r *Reader) Rest() []byte {
	b, _ := r.r.Peek(4096) // at the end of the input, fewer bytes are fine
	return b
}

// Next returns the next record, which is valid until the next call. It returns io.EOF after the last record. For
// invalid data it returns a RecordError once, and the next call resumes at the following record. Any other error is
// final.
func (r *Reader) Next() (Record, error) {
	if r.outOfSync {
		if err := r.resync(); err != nil {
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
			// rec points into the reader's buffer. Skipping leaves those bytes in place until the next Peek.
			return rec, r.skip(rec.Length)
		case !errors.Is(perr, ErrShort):
		case err != nil && !errors.Is(err, io.EOF):
			return Record{}, err
		case err != nil || want == MaxRecord:
			perr = fmt.Errorf("%w: %w", treaty.ErrMalformed, ErrShort)
		default:
			continue
		}
		r.outOfSync, r.wasted = true, r.wasted+int64(len(b))
		return Record{}, &RecordError{r.offset, perr}
	}
}

func (r *Reader) skip(n int) error {
	n, err := r.r.Discard(n)
	r.offset += int64(n)
	return err
}

// resync skips to the next offset after the current one that looks like the start of a record. It tries every byte,
// because records of version 3 can have any length.
func (r *Reader) resync() error {
	if r.wasted > maxWasted+2*r.offset {
		return fmt.Errorf("%w: miniSEED: too much of the data is invalid: the rest from byte %d is not read",
			treaty.ErrMalformed, r.offset)
	}
	for from := 1; ; from = 0 {
		b, err := r.r.Peek(4096)
		for i := from; i+header2 <= len(b); i++ {
			if Begins(b[i:]) {
				r.outOfSync = false
				return r.skip(i)
			}
		}
		if err != nil {
			_ = r.skip(len(b)) // cannot fail after the Peek
			return err
		}
		if err := r.skip(len(b) - header2 + 1); err != nil {
			return err
		}
	}
}

// Begins reports whether b begins like a record, judging by its first bytes and its time of day. It needs at least 48
// bytes.
func Begins(b []byte) bool {
	if len(b) < header2 {
		return false
	}
	clock := b[24:27]
	switch {
	case b[0] == 'M' && b[1] == 'S' && b[2] == 3:
		clock = b[12:15]
	case !hasSequenceNumber(b) || b[6] != 'D' && b[6] != 'R' && b[6] != 'Q' && b[6] != 'M' || b[7] != ' ' && b[7] != 0:
		return false
	}
	return clock[0] < 24 && clock[1] < 60 && clock[2] <= 60
}
