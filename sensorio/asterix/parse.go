package asterix

import (
	"errors"
	"fmt"
	"slices"

	"truceline/treaty"
)

const (
	// maxMessage bounds a message in bytes. The lengths of both data blocks and datagrams have 16 bits.
	maxMessage = 1<<16 - 1
	// MaxRecords bounds the records and the detections of one message. The raw log has the same limit on detections.
	MaxRecords = 4096
	// maxErrors bounds the errors reported for one message. It applies separately to errors of syntax and to errors of
	// interpretation.
	maxErrors       = 8
	blockHeaderSize = 3 // one octet of category and two of length
)

// A Record is one ASTERIX record of a data block, such as a report of one target. It refers to the bytes from which it
// was parsed.
type Record struct {
	category *category
	offset   int // the record's byte offset in the message
	items    []itemData
}

// itemData is the encoded form of one data item, or of one subfield of a compound item.
type itemData struct {
	item  *item
	bytes []byte
}

// Category returns the record's category, such as 48.
func (r *Record) Category() uint8 { return r.category.number }

// Parse parses a message of consecutive data blocks. After an invalid ASTERIX record it skips the rest of that block,
// because the next record cannot be located, and continues with the next block. It returns the valid records together
// with the errors. If `skip` is not nil, Parse ignores the blocks of each category for which `skip` returns true.
func Parse(b []byte, skip func(category uint8) bool) (out []Record, err error) {
	if len(b) > maxMessage {
		return nil, fmt.Errorf("%w: a message of %d bytes, at most %d", treaty.ErrTooLarge, len(b), maxMessage)
	}
	var errs []error
	for at, size := 0, 0; at < len(b); at += size {
		size, err = blockSize(b[at:])
		if err != nil {
			errs = append(errs, fmt.Errorf("byte %d: %w", at, err))
			break
		}
		switch c := categories()[b[at]]; {
		case skip != nil && skip(b[at]):
		case c != nil:
			out, err = c.records(out, b[:at+size], at+blockHeaderSize)
		default:
			err = fmt.Errorf("%w: byte %d: category %03d is not known here: switch it off at the sender, or list it under ignore",
				treaty.ErrMalformed, at, b[at])
		}
		if err != nil && len(errs) < maxErrors {
			errs = append(errs, err)
		}
	}
	return out, errors.Join(errs...)
}

// blockSize returns the length of the data block at the start of b.
func blockSize(b []byte) (int, error) {
	if len(b) < blockHeaderSize {
		return 0, fmt.Errorf("%w: %d bytes are not a data block", treaty.ErrMalformed, len(b))
	}
	n := int(b[1])<<8 | int(b[2])
	if n <= blockHeaderSize || n > len(b) {
		return 0, fmt.Errorf("%w: a data block of category %03d says that it has %d bytes, and %d are here",
			treaty.ErrMalformed, b[0], n, len(b))
	}
	return n, nil
}

// records parses the ASTERIX records of one data block, which span b[at:], and appends them to `out`.
func (c *category) records(out []Record, b []byte, at int) ([]Record, error) {
	for at < len(b) {
		if len(out) == MaxRecords {
			return out, fmt.Errorf("%w: more than %d records in one message: send fewer", treaty.ErrTooLarge,
				MaxRecords)
		}
		r := Record{category: c, offset: at}
		var err error
		if r.items, at, err = parseFSPEC(c.items, b, at, true); err != nil {
			return out, fmt.Errorf("%w: I%s%w", treaty.ErrMalformed, c, err)
		}
		out = append(out, r)
	}
	return out, nil
}

// parseFSPEC parses the bitmap of present items (the FSPEC) at b[at:], and the items that follow it. It returns the
// offset after the last item and, if `list` is true, the items. An error's text is only a suffix: the caller puts the
// name of the enclosing category or item in front of it.
func parseFSPEC(slots []item, b []byte, at int, list bool) (out []itemData, end int, err error) {
	begin, count := at, 0
	for more := true; more; at++ {
		if at == len(b) {
			return nil, 0, fmt.Errorf(": byte %d: it ends within its presence bits (FSPEC)", at)
		}
		more = b[at]&1 != 0
		for bits := b[at] >> 1; bits != 0; bits &= bits - 1 {
			count++
		}
		if more && (at-begin+1)*7 >= len(slots) {
			return nil, 0, fmt.Errorf(": byte %d: more items than the category has: "+
				"the record belongs to a later edition, or to another category", at)
		}
	}
	if count == 0 && list { // a record must not be empty, but a compound item may be: trackers send such items
		return nil, 0, fmt.Errorf(": byte %d: nothing is in it", begin)
	}
	if !list {
		count = 0
	}
	out = make([]itemData, 0, count)
	for i := range (at - begin) * 7 {
		if b[begin+i/7]&(0x80>>(i%7)) == 0 {
			continue
		}
		if i >= len(slots) || slots[i].form == spare {
			return nil, 0, fmt.Errorf(": byte %d: unknown item at index %d: it belongs to a later edition",
				begin+i/7, i+1)
		}
		n, err := slots[i].size(b, at)
		if err != nil {
			return nil, 0, fmt.Errorf("/%s%w", slots[i].name, err)
		}
		if list && !slots[i].isEmpty(b[at:at+n]) {
			out = append(out, itemData{&slots[i], b[at : at+n]})
		}
		at += n
	}
	return out, at, nil
}

// isEmpty reports whether b is a compound item without subfields, which counts as absent.
func (it *item) isEmpty(b []byte) bool {
	return it.form == compound && !slices.ContainsFunc(b, func(octet byte) bool { return octet > 1 })
}

// size returns the length in octets of the item at b[at:].
func (it *item) size(b []byte, at int) (n int, err error) {
	rest := len(b) - at
	switch it.form {
	case fixed:
		n = it.octets
	case repetitive:
		if n = 1; rest > 0 {
			n += int(b[at]) * it.octets
		}
	case explicit:
		if n = 1; rest > 0 {
			n = int(b[at])
		}
		if n == 0 {
			return 0, fmt.Errorf(": byte %d: a length of 0 is invalid: the length includes its own octet", at)
		}
	case extended, repetitiveFX:
		step := it.octets
		if it.form == extended {
			step = 1
		}
		for n = step; n <= rest && b[at+n-1]&1 != 0; {
			n += step
		}
	case compound:
		_, end, err := parseFSPEC(it.subfields, b, at, false)
		return end - at, err
	}
	if n > rest {
		return 0, fmt.Errorf(": byte %d: it needs %d octets, and %d are left", at, n, max(0, rest))
	}
	return n, nil
}
