package asterix

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
)

// form is how an item lies in a record (ASTERIX part 1, section 5.2).
type form uint8

const (
	spare form = iota // no item has this place
	fixed             // so many octets
	// octets of seven bits, each followed by FX: there is one more. Editions add some; unknown ones are passed over
	extended
	listed   // the number of groups in one octet, then the groups
	chained  // groups that each end in FX: there is one more
	explicit // a length that counts itself, then octets that only their makers know: SP and RE
	compound // an octet or more that say which parts follow, then the parts
)

// item is a data item, or a part of a compound one.
type item struct {
	name   string // such as 040, or HPP within 600
	form   form
	octets int // of one group; of an extended item: those that are known
	fields []field
	parts  []item // of a compound item, by their presence bits
}

// field is one element of a group.
type field struct {
	name   string // "" for the only one of its item
	path   string // such as 600/HPP/SDHPX
	at     int    // its first bit in the group
	bits   int
	signed bool // two's complement
}

// category is what a record of one category may hold, in the order of its user application profile.
type category struct {
	number  uint8
	edition string
	items   []item
	places  map[string]place // of all items and parts, and of all elements, by their paths
}

// place is where something lies in a record.
type place struct {
	item  *item  // of the record
	part  *item  // of a compound item; nil: the item itself
	field *field // the element of this name; nil: the name is only that of an item or a part
	whole bool   // the name is that of an item or a part, and perhaps also of its only element
}

// String is the category as the standard writes it, such as 048.
func (c *category) String() string { return fmt.Sprintf("%03d", c.number) }

// categories are those that are known, by number.
var categories = sync.OnceValue(func() *[256]*category {
	all := new([256]*category)
	for _, c := range []category{
		{number: 15, edition: "1.2", items: cat015()},
		{number: 21, edition: "2.6", items: cat021()},
		{number: 34, edition: "1.29", items: cat034()},
		{number: 48, edition: "1.32", items: cat048()},
		{number: 62, edition: "1.21", items: cat062()},
		{number: 65, edition: "1.6", items: cat065()},
		{number: 129, edition: "1.2", items: cat129()},
		{number: 205, edition: "1.0", items: cat205()},
	} {
		c.places = map[string]place{}
		for i := range c.items {
			c.place(&c.items[i], nil, c.items[i].name)
		}
		all[c.number] = &c
	}
	return all
})

// place gives an item or a part of one its place, and each of its elements a path and a place.
func (c *category) place(top, part *item, path string) {
	it := top
	if part != nil {
		it = part
	}
	if it.form == spare {
		return
	}
	c.places[path] = place{item: top, part: part, whole: true}
	for i := range it.fields {
		f := &it.fields[i]
		if f.path = path; f.name != "" {
			f.path += "/" + f.name
		}
		c.places[f.path] = place{item: top, part: part, field: f, whole: f.name == ""}
	}
	for i := range it.parts {
		c.place(top, &it.parts[i], path+"/"+it.parts[i].name)
	}
}

// The tables are written in a short form: "RHO:16 X:24s _:4 V" is RHO of 16 bits, X of 24 bits in two's complement, 4
// spare bits, and the flag V; ":16" is an item's only element. A table that is wrong is our own bug, so these panic.

func group(name, text string) (it item, bits int) {
	it.name = name
	for word := range strings.FieldsSeq(text) {
		f := field{at: bits, bits: 1}
		n, size, sized := strings.Cut(word, ":")
		if sized {
			size, f.signed = strings.CutSuffix(size, "s")
			var err error
			if f.bits, err = strconv.Atoi(size); err != nil || f.bits < 1 || f.bits > 64 {
				panic(fmt.Sprintf("item %s: %q", name, word))
			}
		}
		bits += f.bits
		if n != "_" {
			f.name = n
			it.fields = append(it.fields, f)
		}
	}
	return it, bits
}

func of(f form, name, text string, last int) item {
	it, bits := group(name, text)
	if it.form, it.octets = f, (bits+last)/8; (bits+last)%8 != 0 {
		panic(fmt.Sprintf("item %s has %d bits", name, bits))
	}
	return it
}

func one(name, text string) item   { return of(fixed, name, text, 0) }
func many(name, text string) item  { return of(listed, name, text, 0) }
func chain(name, text string) item { return of(chained, name, text, 1) }

// more is an extended item: every seven bits are followed by FX, which the text leaves out.
func more(name, text string) item {
	it, bits := group(name, text)
	if it.form, it.octets = extended, bits/7; bits%7 != 0 {
		panic(fmt.Sprintf("item %s has %d bits", name, bits))
	}
	for i := range it.fields {
		f := &it.fields[i]
		if f.at/7 != (f.at+f.bits-1)/7 {
			panic(fmt.Sprintf("item %s: %s lies across an FX", name, f.name))
		}
		f.at = f.at/7*8 + f.at%7
	}
	return it
}

func open(name string) item {
	it := one(name, ":8")
	it.form = explicit
	return it
}

func parts(name string, of ...item) item { return item{name: name, form: compound, parts: of} }

// ages is a compound item whose parts are octets.
func ages(name, text string) item {
	it := item{name: name, form: compound}
	for part := range strings.FieldsSeq(text) {
		if part == "_" {
			it.parts = append(it.parts, item{})
			continue
		}
		it.parts = append(it.parts, one(part, ":8"))
	}
	return it
}
