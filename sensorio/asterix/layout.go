package asterix

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
)

// A form is the structure of a data item (ASTERIX part 1, section 5.2).
type form uint8

const (
	spare form = iota // an unused position in the bitmap of present items (the FSPEC)
	fixed             // a fixed number of octets
	// An extended item has a variable number of octets. Each holds seven bits of data and an extension bit (FX), which
	// announces another octet. Octets that later editions of the standard add are skipped.
	extended
	repetitive   // a count in one octet, then that many repetitions of a group of octets
	repetitiveFX // repetitions that each end in an extension bit (FX), which is set if another follows
	explicit     // a length octet, then opaque data; used by the special purpose and reserved expansion fields
	compound     // a bitmap of the subfields that are present (an FSPEC), then those subfields
)

// An item describes a data item, or a subfield of a compound item.
type item struct {
	name      string // the standard's name, such as "040" for an item or "HPP" for a subfield
	form      form
	octets    int // the size of the item or of one repetition; for an extended item, the number of known octets
	fields    []field
	subfields []item // only for a compound item, in wire order
}

// A field describes one bit field of a data item. The standard calls it an element.
type field struct {
	name     string // "" if it is the item's only element
	path     string // item, subfield and element, such as 600/HPP/SDHPX
	firstBit int    // the offset in bits from the start of the item, or of one repetition
	bits     int
	signed   bool // two's complement
}

// A category describes one ASTERIX category (type of message). It lists the data items that its records may hold, in
// wire order. The standard calls that list the user application profile (UAP).
type category struct {
	number  uint8
	edition string
	items   []item
	byPath  map[string]itemRef // all items, subfields and elements
}

// An itemRef locates an item, subfield or element within a record.
type itemRef struct {
	item     *item  // the top-level item
	subfield *item  // nil if the path is not inside a compound item
	field    *field // nil if the path does not name a single bit field
	// `whole` is true if the path names a whole item or subfield. If that consists of a single unnamed bit field, the
	// path names the bit field too, and `field` is also set.
	whole bool
}

// String returns the category's number in the standard's notation, such as 048.
func (c *category) String() string { return fmt.Sprintf("%03d", c.number) }

// categories returns the supported categories, indexed by number.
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
		c.byPath = map[string]itemRef{}
		for i := range c.items {
			c.indexItem(&c.items[i], nil, c.items[i].name)
		}
		all[c.number] = &c
	}
	return all
})

// indexItem adds the data item `top`, with its bit fields and subfields, to the index byPath. If `part` is not nil, it
// is a subfield of `top`, and only that subfield is added.
func (c *category) indexItem(top, part *item, path string) {
	it := top
	if part != nil {
		it = part
	}
	if it.form == spare {
		return
	}
	c.byPath[path] = itemRef{item: top, subfield: part, whole: true}
	for i := range it.fields {
		f := &it.fields[i]
		if f.path = path; f.name != "" {
			f.path += "/" + f.name
		}
		c.byPath[f.path] = itemRef{item: top, subfield: part, field: f, whole: f.name == ""}
	}
	for i := range it.subfields {
		c.indexItem(top, &it.subfields[i], path+"/"+it.subfields[i].name)
	}
}

// The category tables describe elements in a short notation. "RHO:16 X:24s _:4 V" means RHO of 16 bits, X of 24 bits in
// two's complement, 4 spare bits, and the flag V. ":16" is an item's only element. An invalid table is a bug in this
// program, so the functions below panic on one.

func parseGroup(name, text string) (it item, bits int) {
	it.name = name
	for word := range strings.FieldsSeq(text) {
		f := field{firstBit: bits, bits: 1}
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

func newItem(f form, name, text string, last int) item {
	it, bits := parseGroup(name, text)
	if it.form, it.octets = f, (bits+last)/8; (bits+last)%8 != 0 {
		panic(fmt.Sprintf("item %s has %d bits", name, bits))
	}
	return it
}

func fixedItem(name, text string) item        { return newItem(fixed, name, text, 0) }
func repetitiveItem(name, text string) item   { return newItem(repetitive, name, text, 0) }
func repetitiveFXItem(name, text string) item { return newItem(repetitiveFX, name, text, 1) }

// extendedItem returns an item of the extended form, in which an extension bit (FX) follows every seven bits of data.
// `text` describes only the data bits, not the extension bits.
func extendedItem(name, text string) item {
	it, bits := parseGroup(name, text)
	if it.form, it.octets = extended, bits/7; bits%7 != 0 {
		panic(fmt.Sprintf("item %s has %d bits", name, bits))
	}
	for i := range it.fields {
		f := &it.fields[i]
		if f.firstBit/7 != (f.firstBit+f.bits-1)/7 {
			panic(fmt.Sprintf("item %s: %s lies across an FX", name, f.name))
		}
		f.firstBit = f.firstBit/7*8 + f.firstBit%7
	}
	return it
}

func explicitItem(name string) item {
	it := fixedItem(name, ":8")
	it.form = explicit
	return it
}

func compoundItem(name string, of ...item) item {
	return item{name: name, form: compound, subfields: of}
}

// octetSubfields returns a compound item whose subfields have one octet each. `text` lists their names.
func octetSubfields(name, text string) item {
	it := item{name: name, form: compound}
	for part := range strings.FieldsSeq(text) {
		if part == "_" {
			it.subfields = append(it.subfields, item{})
			continue
		}
		it.subfields = append(it.subfields, fixedItem(part, ":8"))
	}
	return it
}
