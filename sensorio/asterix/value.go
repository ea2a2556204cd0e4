package asterix

// Value is one element of a record: its name within the category, such as 040/RHO, 600/HPP/SDHPX, or 140 for an item
// that is one element, and its number as it was on the wire. Texts are numbers too: their octets, the first one
// highest.
type Value struct {
	Name   string
	Number int64
}

// Has reports whether the record has an item, such as 040, or a part of one, such as 600/HPP.
func (r *Record) Has(name string) bool {
	_, ok := r.find(name)
	return ok
}

// find looks for an item or a part of one.
func (r *Record) find(name string) (content, bool) {
	p := r.category.places[name]
	if !p.whole {
		return content{}, false
	}
	return r.at(p)
}

// Get returns an element, the first of several; ok is false where the record has none.
func (r *Record) Get(name string) (n int64, ok bool) {
	p := r.category.places[name]
	if p.field == nil {
		return 0, false
	}
	c, ok := r.at(p)
	if !ok {
		return 0, false
	}
	groups := c.groups()
	if p.field.at+p.field.bits > len(groups)*8 {
		return 0, false // an extended item that ends before it, or no group at all
	}
	return p.field.number(groups), true
}

// at returns the item or part of a place.
func (r *Record) at(p place) (content, bool) {
	for i := range r.items {
		if c := r.items[i]; c.item == p.item {
			if p.part == nil {
				return c, true
			}
			return c.part(p.part)
		}
	}
	return content{}, false
}

// part looks for one part of a compound item, which was read before: nothing can be wrong with it.
func (c content) part(want *item) (content, bool) {
	at := 1
	for c.bytes[at-1]&1 != 0 {
		at++
	}
	for i := range min(at*7, len(c.item.parts)) {
		if c.bytes[i/7]&(0x80>>(i%7)) == 0 {
			continue
		}
		p := &c.item.parts[i]
		n, _ := p.size(c.bytes, at)
		if p == want {
			return content{p, c.bytes[at : at+n]}, true
		}
		at += n
	}
	return content{}, false
}

// parts are those of a compound item; none of others.
func (c content) parts() (out []content) {
	if c.item.form == compound {
		out, _, _ = follow(c.item.parts, c.bytes, 0, true) // it was read before
	}
	return out
}

// groups are the octets that fields lie in.
func (c content) groups() []byte {
	if c.item.form == listed || c.item.form == explicit {
		return c.bytes[1:]
	}
	return c.bytes
}

// number reads a field of a group.
func (f *field) number(b []byte) int64 {
	var v uint64
	for at, left := f.at, f.bits; left > 0; {
		take := min(8-at%8, left)
		v = v<<take | uint64(b[at/8]>>(8-at%8-take))&(1<<take-1)
		at, left = at+take, left-take
	}
	if f.signed {
		return int64(v<<(64-f.bits)) >> (64 - f.bits)
	}
	return int64(v)
}

// Values lists all elements of the record in the order of the wire. Those of a repeated group come once for each.
func (r *Record) Values() (out []Value) {
	for _, c := range r.items {
		out = c.values(out)
	}
	return out
}

func (c content) values(out []Value) []Value {
	if c.item.form == compound {
		for _, p := range c.parts() {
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
			if f := &c.item.fields[i]; f.at+f.bits <= size*8 {
				out = append(out, Value{f.path, f.number(b)})
			}
		}
	}
	return out
}
