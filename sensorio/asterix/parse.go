package asterix

import (
	"errors"
	"fmt"
	"slices"

	"truceline/treaty"
)

const (
	// maxMessage bounds one message: a data block's length has 16 bits, and so has a datagram's.
	maxMessage = 1<<16 - 1
	// MaxRecords bounds the records of one message, and so its detections; the raw log keeps no more for one message.
	MaxRecords = 4096
	// maxErrors is how many problems of one message's data blocks are told, and as many of what they mean.
	maxErrors = 8
	blockHead = 3 // category, and length in two octets
)

// Record is one record of a data block. It holds on to the bytes that it was read from.
type Record struct {
	category *category
	offset   int // where it begins in the message
	items    []content
}

// content is one item of a record, or one part of a compound item, as it was on the wire.
type content struct {
	item  *item
	bytes []byte
}

// Category is the record's category, such as 48.
func (r *Record) Category() uint8 { return r.category.number }

// Parse reads a message: data blocks, one after another. Of a block with a mistake the records before it are returned,
// for where the next one begins is not known; the blocks after it are read. skip says which categories are passed over;
// nil: none.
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
			out, err = c.records(out, b[:at+size], at+blockHead)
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

// blockSize is the length of the data block that b begins with.
func blockSize(b []byte) (int, error) {
	if len(b) < blockHead {
		return 0, fmt.Errorf("%w: %d bytes are not a data block", treaty.ErrMalformed, len(b))
	}
	n := int(b[1])<<8 | int(b[2])
	if n <= blockHead || n > len(b) {
		return 0, fmt.Errorf("%w: a data block of category %03d says that it has %d bytes, and %d are here",
			treaty.ErrMalformed, b[0], n, len(b))
	}
	return n, nil
}

// records appends those of one data block, from at to the end of b.
func (c *category) records(out []Record, b []byte, at int) ([]Record, error) {
	for at < len(b) {
		if len(out) == MaxRecords {
			return out, fmt.Errorf("%w: more than %d records in one message: send fewer", treaty.ErrTooLarge,
				MaxRecords)
		}
		r := Record{category: c, offset: at}
		var err error
		if r.items, at, err = follow(c.items, b, at, true); err != nil {
			return out, fmt.Errorf("%w: I%s%w", treaty.ErrMalformed, c, err)
		}
		out = append(out, r)
	}
	return out, nil
}

// follow reads presence bits at a place, and the items that they announce, and lists these if asked to. An error goes
// on with the item's name, after that of what is above it.
func follow(slots []item, b []byte, at int, list bool) (out []content, end int, err error) {
	begin, count := at, 0
	for more := true; more; at++ {
		if at == len(b) {
			return nil, 0, fmt.Errorf(": byte %d: it ends within its presence bits", at)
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
	if count == 0 && list { // trackers send compound items without subfields
		return nil, 0, fmt.Errorf(": byte %d: nothing is in it", begin)
	}
	if !list {
		count = 0
	}
	out = make([]content, 0, count)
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
			out = append(out, content{&slots[i], b[at : at+n]})
		}
		at += n
	}
	return out, at, nil
}

// isEmpty reports whether b is a compound item without subfields, which counts as absent.
func (it *item) isEmpty(b []byte) bool {
	return it.form == compound && !slices.ContainsFunc(b, func(octet byte) bool { return octet > 1 })
}

// size says how many octets the item takes at a place.
func (it *item) size(b []byte, at int) (n int, err error) {
	rest := len(b) - at
	switch it.form {
	case fixed:
		n = it.octets
	case listed:
		if n = 1; rest > 0 {
			n += int(b[at]) * it.octets
		}
	case explicit:
		if n = 1; rest > 0 {
			n = int(b[at])
		}
		if n == 0 {
			return 0, fmt.Errorf(": byte %d: a length of 0, and the length counts itself", at)
		}
	case extended, chained:
		step := it.octets
		if it.form == extended {
			step = 1
		}
		for n = step; n <= rest && b[at+n-1]&1 != 0; {
			n += step
		}
	case compound:
		_, end, err := follow(it.parts, b, at, false)
		return end - at, err
	}
	if n > rest {
		return 0, fmt.Errorf(": byte %d: it needs %d octets, and %d are left", at, n, max(0, rest))
	}
	return n, nil
}
