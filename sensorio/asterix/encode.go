package asterix

import (
	"errors"
	"fmt"
	"strings"
)

// Encode encodes ASTERIX records as one data block of the given category. Each record's values must be in wire order,
// as Record.Values lists them. Omitted bit fields and spare bits are written as 0. Some data items can repeat: in such
// an item, a second value with the same name starts the next repetition.
func Encode(number uint8, records ...[]Value) ([]byte, error) {
	c := categories()[number]
	if c == nil {
		return nil, fmt.Errorf("category %03d is not known here", number)
	}
	b := []byte{number, 0, 0}
	for i, values := range records {
		w := writer{values: values}
		b = w.items(b, c.items, "")
		if w.err == nil && len(w.values) > 0 {
			w.err = fmt.Errorf("there is no %s, or it is out of order", w.values[0].Name)
		}
		if w.err == nil && len(values) == 0 {
			w.err = errors.New("nothing is in it: a record needs at least one value")
		}
		if w.err != nil {
			return nil, fmt.Errorf("category %s: record %d: %w", c, i, w.err)
		}
	}
	if len(b) == blockHeaderSize || len(b) > maxMessage {
		return nil, fmt.Errorf("category %s: a data block has 1 to %d octets of records, not %d", c,
			maxMessage-blockHeaderSize, len(b)-blockHeaderSize)
	}
	b[1], b[2] = byte(len(b)>>8), byte(len(b))
	return b, nil
}

// A writer encodes one ASTERIX record. It walks the category's layout in wire order, and removes each value from the
// front of the list once that value is written.
type writer struct {
	values []Value
	err    error
}

// nextBelongsTo reports whether the next value belongs to the item or subfield at path.
func (w *writer) nextBelongsTo(path string) bool {
	if len(w.values) == 0 {
		return false
	}
	rest, ok := strings.CutPrefix(w.values[0].Name, path)
	return ok && (rest == "" || rest[0] == '/')
}

// items appends the bitmap of the items that are present (the FSPEC), followed by those items. An item is present if
// the writer has values for it.
func (w *writer) items(b []byte, slots []item, above string) []byte {
	presence, body := []byte{0}, []byte(nil)
	for i := range slots {
		it := &slots[i]
		path := above + it.name
		if it.form == spare || !w.nextBelongsTo(path) {
			continue
		}
		for len(presence) <= i/7 {
			presence[len(presence)-1] |= 1
			presence = append(presence, 0)
		}
		presence[i/7] |= 0x80 >> (i % 7)
		if it.form == compound {
			body = w.items(body, it.subfields, path+"/")
		} else {
			body = w.item(body, it, path)
		}
	}
	return append(append(b, presence...), body...)
}

// item appends one data item, with all its repetitions.
func (w *writer) item(b []byte, it *item, path string) []byte {
	begin, count := len(b), 0
	if it.form == repetitive || it.form == explicit {
		b = append(b, 0)
	}
	for w.err == nil && w.nextBelongsTo(path) {
		next, left := w.values[0].Name, len(w.values)
		g := w.group(it)
		if w.err == nil && (len(w.values) == left || count > 0 && (it.form == fixed || it.form == extended)) {
			w.err = fmt.Errorf("%s does not belong there", next)
		}
		if count++; count > 1 && it.form == repetitiveFX {
			b[len(b)-1] |= 1
		}
		b = append(b, g...)
	}
	if it.form == explicit {
		count++ // the length octet is included in the length
	}
	if it.form == repetitive || it.form == explicit {
		if count > 255 {
			w.err = fmt.Errorf("%s has too many groups: at most 255 octets or groups fit", path)
		}
		b[begin] = byte(count)
	}
	return b
}

// group encodes the next values as one group of octets: a whole item, or one repetition of an item that repeats.
func (w *writer) group(it *item) []byte {
	g := make([]byte, it.octets)
	used := 1
	for i := range it.fields {
		f := &it.fields[i]
		if len(w.values) == 0 || w.values[0].Name != f.path {
			continue
		}
		n := w.values[0].Number
		if f.bits < 64 && (f.signed && n>>(f.bits-1) != n>>63 || !f.signed && uint64(n)>>f.bits != 0) {
			w.err = fmt.Errorf("%s: %d does not fit in %d bits", f.path, n, f.bits)
			return g
		}
		for k := range f.bits {
			if uint64(n)>>(f.bits-1-k)&1 != 0 {
				g[(f.firstBit+k)/8] |= 0x80 >> ((f.firstBit + k) % 8)
			}
		}
		w.values, used = w.values[1:], f.firstBit/8+1
	}
	if it.form != extended {
		return g
	}
	for i := range used - 1 {
		g[i] |= 1
	}
	return g[:used]
}
