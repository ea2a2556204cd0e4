package asterix

// A Value is one bit field (element) of an ASTERIX record. Name is its path within the category, such as 040/RHO or
// 600/HPP/SDHPX, or just 140 for an item with a single element. Number is the unscaled value on the wire. A text is
// represented by its octets as a big-endian number.
type Value struct {
	Name   string
	Number int64
}

// Has reports whether the record contains an item, such as 040, or a subfield, such as 600/HPP.
func (r *Record) Has(name string) bool {
	_, ok := r.find(name)
	return ok
}

// find returns the data of the named item or subfield, and reports whether it is present.
func (r *Record) find(name string) (itemData, bool) {
	p := r.category.byPath[name]
	if !p.whole {
		return itemData{}, false
	}
	return r.lookup(p)
}

// Get returns the value of the named element, and reports whether it is present. For a repetitive item it returns the
// first occurrence.
func (r *Record) Get(name string) (n int64, ok bool) {
	p := r.category.byPath[name]
	if p.field == nil {
		return 0, false
	}
	c, ok := r.lookup(p)
	if !ok {
		return 0, false
	}
	groups := c.groups()
	if p.field.firstBit+p.field.bits > len(groups)*8 {
		return 0, false // the item is too short for this bit field: it lacks the extension octet, or has no repetitions
	}
	return p.field.number(groups), true
}

// lookup returns the data of the item or subfield to which p refers.
func (r *Record) lookup(p itemRef) (itemData, bool) {
	for i := range r.items {
		if c := r.items[i]; c.item == p.item {
			if p.subfield == nil {
				return c, true
			}
			return c.subfield(p.subfield)
		}
	}
	return itemData{}, false
}

// subfield returns one subfield of a compound item. Parse has already validated the item.
func (c itemData) subfield(want *item) (itemData, bool) {
	at := 1
	for c.bytes[at-1]&1 != 0 {
		at++
	}
	for i := range min(at*7, len(c.item.subfields)) {
		if c.bytes[i/7]&(0x80>>(i%7)) == 0 {
			continue
		}
		p := &c.item.subfields[i]
		n, _ := p.size(c.bytes, at)
		if p == want {
			return itemData{p, c.bytes[at : at+n]}, true
		}
		at += n
	}
	return itemData{}, false
}

// subfields returns the subfields of a compound item, or nil for any other item.
func (c itemData) subfields() (out []itemData) {
	if c.item.form == compound {
		out, _, _ = parseFSPEC(c.item.subfields, c.bytes, 0, true) // Parse has already validated the item
	}
	return out
}

// groups returns the octets that hold the item's elements, without a leading count or length.
func (c itemData) groups() []byte {
	if c.item.form == repetitive || c.item.form == explicit {
		return c.bytes[1:]
	}
	return c.bytes
}

// number extracts the bit field's value from b, the octets of its item or of one repetition.
func (f *field) number(b []byte) int64 {
	var v uint64
	for at, left := f.firstBit, f.bits; left > 0; {
		take := min(8-at%8, left)
		v = v<<take | uint64(b[at/8]>>(8-at%8-take))&(1<<take-1)
		at, left = at+take, left-take
	}
	if f.signed {
		return int64(v<<(64-f.bits)) >> (64 - f.bits)
	}
	return int64(v)
}

// Values returns all bit fields of the record in wire order. The fields of an item that repeats appear once for each
// repetition.
func (r *Record) Values() (out []Value) {
	for _, c := range r.items {
		out = c.values(out)
	}
	return out
}

func (c itemData) values(out []Value) []Value {
	if c.item.form == compound {
		for _, p := range c.subfields() {
			out = p.values(out)
		}
		return out
	}
	b := c.groups()
	size := c.item.octets
	if c.item.form == extended {
		size = len(b)
	}
	for ; len(b) > 0; b = b[size:] {
		for i := range c.item.fields {
			if f := &c.item.fields[i]; f.firstBit+f.bits <= size*8 {
				out = append(out, Value{f.path, f.number(b)})
			}
		}
	}
	return out
}
