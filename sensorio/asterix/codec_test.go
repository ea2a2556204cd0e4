package asterix

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"truceline/internal/recordings"
	"truceline/sensorio"
	"truceline/treaty"
)

// random returns a record with a random subset of a category's items.
func random(r *rand.Rand, c *category) (out []Value) {
	for len(out) == 0 {
		out = randomItems(r, c.items, 0.3)
	}
	return out
}

func randomItems(r *rand.Rand, items []item, share float64) (out []Value) {
	for i := range items {
		it := &items[i]
		if it.form == spare || r.Float64() > share {
			continue
		}
		if it.form == compound {
			out = append(out, randomItems(r, it.subfields, share)...)
			continue
		}
		groups, octets := 1, it.octets
		switch it.form {
		case repetitive, repetitiveFX, explicit:
			groups = 1 + r.IntN(4)
		case extended:
			octets = 1 + r.IntN(octets)
		}
		for range groups {
			for _, f := range it.fields {
				if f.firstBit+f.bits > octets*8 {
					break
				}
				n := int64(r.Uint64()) << (64 - f.bits) >> (64 - f.bits)
				if !f.signed {
					n = int64(uint64(n) << (64 - f.bits) >> (64 - f.bits))
				}
				out = append(out, Value{f.path, n})
			}
		}
	}
	return out
}

// Would catch an element that the encoder and the parser place at different bits.
func TestRoundTrip(t *testing.T) {
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 0))
	for _, c := range categories() {
		if c == nil {
			continue
		}
		for range 500 {
			records := [][]Value{random(r, c), random(r, c)}
			b, err := Encode(c.number, records...)
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			got, err := Parse(b, nil)
			if err != nil || len(got) != len(records) {
				t.Fatalf("seed %d, category %s: %d records, %v\n%x", seed, c, len(got), err, b)
			}
			for i := range got {
				if v := got[i].Values(); !slices.Equal(v, records[i]) {
					t.Fatalf("seed %d, category %s\n%v\n%v", seed, c, v, records[i])
				}
				for _, v := range records[i] {
					n, ok := got[i].Get(v.Name)
					first := records[i][slices.IndexFunc(records[i], func(o Value) bool { return o.Name == v.Name })]
					if !ok || n != first.Number {
						t.Fatalf("seed %d, category %s: %s is %d, %v, want %d", seed, c, v.Name, n, ok, first.Number)
					}
				}
			}
		}
	}
}

// Would catch an item whose position or value differs from the reference decoding of real radar reports.
func TestExpected(t *testing.T) {
	text := recordings.Read(t, "wire_samples/cat_034_048.expected.txt")
	var records []Record
	for _, d := range recording(t, "cat_034_048.pcap") {
		rs, err := Parse(d.payload, nil)
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, rs...)
	}
	at, item, octets, numbers, compared := -1, -1, "", []string(nil), 0
	check := func() {
		if item < 0 {
			return
		}
		c := records[at].items[item]
		if fmt.Sprintf("[ % X ]", c.bytes) != octets {
			t.Errorf("record %d, item %s: % X, want %s", at, c.item.name, c.bytes, octets)
		}
		if c.item.name == "250" { // the content of Mode S registers is not ASTERIX
			return
		}
		var got []string
		for _, v := range c.values(nil) {
			got = append(got, inWords(v))
		}
		if compared += len(got); !slices.Equal(got, numbers) {
			t.Errorf("record %d, item %s: %q, want %q", at, c.item.name, got, numbers)
		}
	}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimRight(line, "\r\n")
		words := strings.Fields(line)
		switch {
		case strings.HasPrefix(line, "Data Record "):
			check()
			if at >= 0 && item != len(records[at].items)-1 {
				t.Errorf("record %d: %d items, want %d", at, len(records[at].items), item+1)
			}
			at, item = at+1, -1
		case strings.HasPrefix(line, "Item "):
			check()
			if item++; item == len(records[at].items) || records[at].items[item].item.name != words[1] {
				t.Fatalf("record %d: item %d is not %s", at, item, words[1])
			}
			numbers = nil
		case strings.HasPrefix(line, "[ "):
			octets = line
		case strings.HasPrefix(line, "\tFX: "), strings.HasPrefix(line, "\tspare "):
		case strings.HasPrefix(line, "\t"):
			_, number, _ := strings.Cut(line, ": ")
			if number, _, _ = strings.Cut(number, " ("); number != "" {
				numbers = append(numbers, strings.TrimSpace(number))
			}
		}
	}
	if check(); at != len(records)-1 || compared < 4000 {
		t.Errorf("%d of %d records, %d elements", at+1, len(records), compared)
	}
	t.Logf("%d records, %d elements", len(records), compared)
}

// inWords formats a value as the reference decoding does.
func inWords(v Value) string {
	switch v.Name {
	case "070/MODE3A":
		return fmt.Sprintf("%04o", v.Number)
	case "220":
		return fmt.Sprintf("%06X", v.Number)
	case "240": // six bits a character, ICAO annex 10, volume IV, table 3-9
		var s []byte
		for i := range 8 {
			c := byte(v.Number >> (42 - 6*i) & 63)
			if c > 0 && c < 32 {
				c += 64
			}
			s = append(s, c)
		}
		return strings.Trim(string(s), " \x00")
	}
	return strconv.FormatInt(v.Number, 10)
}

// Would catch reading past the end of a message or past the category's items, and an error without a position.
func TestStructure(t *testing.T) {
	for _, c := range []struct{ name, hex, want string }{
		{"one plot", "30 0006 80 19c9", ""},
		{"nothing", "", ""},
		{"half a head", "30 00", "not a data block"},
		{"a length below its head", "30 0003", "says that it has 3 bytes"},
		{"a length beyond the message", "30 0007 80 19c9", "says that it has 7 bytes, and 6 are here"},
		{"no items", "30 0004 00", "I048: byte 3: nothing is in it"},
		{"presence bits without end", "30 0004 01", "I048: byte 4: it ends within"},
		{"too many presence bits", "30 0009 01 01 01 01 01 00", "I048: byte 6: more items than"},
		{"an item that is none", "3e 0005 40 00", "I062: byte 3: unknown item at index 2"},
		{"an item of a later edition", "cd 0008 01 01 01 02 00", "I205: byte 6: unknown item at index 28"},
		{"half an item", "30 0005 80 19", "I048/010: byte 4: it needs 2 octets, and 1 are left"},
		{"an extension without end", "30 0006 20 ff ff", "I048/020: byte 4: it needs 3 octets"},
		{"an extension of a later edition", "30 000c 20 ff ff ff ff ff ff ff 00", ""},
		{"a chain without end", "0f 0006 08 03 05", "I015/030: byte 4: it needs 3 octets"},
		{"groups beyond the end", "30 0007 01 20 05 00", "I048/250: byte 5: it needs 41 octets"},
		{"a length of 0", "30 0009 01 01 01 04 00 00", "I048/SP: byte 7: a length of 0"},
		{"a part that is none", "22 0006 04 40 00", "I034/050: byte 4: unknown item at index 2"},
		{"a torn part", "0f 0008 01 04 80 00 00", "I015/600/P84: byte"},
		{"an unknown category", "3f 0005 80 00", "category 063 is not known here"},
	} {
		b, err := hex.DecodeString(strings.ReplaceAll(c.hex, " ", ""))
		if err != nil {
			t.Fatal(err)
		}
		_, err = Parse(b, nil)
		if (err == nil) != (c.want == "") ||
			err != nil && (!strings.Contains(err.Error(), c.want) || !errors.Is(err, treaty.ErrMalformed)) {
			t.Errorf("%s: %v, want %q", c.name, err, c.want)
		}
	}
	many := bytes.Repeat([]byte{0x80, 1, 1}, MaxRecords+1)
	many = append([]byte{48, byte((len(many) + 3) >> 8), byte(len(many) + 3)}, many...)
	if rs, err := Parse(many, nil); len(rs) != MaxRecords || !errors.Is(err, treaty.ErrTooLarge) {
		t.Errorf("%d records, %v", len(rs), err)
	}
	if _, err := Parse(make([]byte, maxMessage+1), nil); !errors.Is(err, treaty.ErrTooLarge) {
		t.Error(err)
	}
	rubbish := append(bytes.Repeat([]byte{63, 0, 4, 0}, 10_000), 48, 0, 6, 0x80, 1, 2)
	if rs, err := Parse(rubbish, nil); len(rs) != 1 || err == nil || strings.Count(err.Error(), "\n") != maxErrors-1 {
		t.Errorf("%d good records, and not %d problems: %v", len(rs), maxErrors, err)
	}
}

// Would catch a value that Encode silently changes or drops.
func TestEncodeRefusals(t *testing.T) {
	for _, c := range []struct {
		category uint8
		values   []Value
		want     string
	}{
		{63, []Value{{"010/SAC", 1}}, "not known"},
		{48, nil, "1 to"},
		{48, []Value{{"999", 1}}, "there is no 999"},
		{48, []Value{{"040/RHO", 1}, {"010/SAC", 1}}, "there is no 010/SAC"},
		{48, []Value{{"010/SIC", 1}, {"010/SAC", 1}}, "010/SAC does not belong"},
		{48, []Value{{"010/SAC", 256}}, "does not fit in 8 bits"},
		{48, []Value{{"010/SAC", -1}}, "does not fit in 8 bits"},
		{48, []Value{{"042/X", 32768}}, "does not fit in 16 bits"},
		{48, []Value{{"042/X", -32769}}, "does not fit in 16 bits"},
		{48, slices.Repeat([]Value{{"SP", 1}}, 255), "at most 255"},
	} {
		var records [][]Value
		if c.values != nil {
			records = append(records, c.values)
		}
		if b, err := Encode(c.category, records...); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: %x, %v, want %q", c.values, b, err, c.want)
		}
	}
	if _, err := Encode(48, []Value{}); err == nil {
		t.Error("a record of nothing")
	}
}

// Would catch a stream that is split anywhere but between data blocks.
func TestCut(t *testing.T) {
	a, b := []byte{48, 0, 6, 0x80, 1, 2}, []byte{34, 0, 6, 0x80, 3, 4}
	c := Cut(bytes.NewReader(append(slices.Clone(a), b...)))
	for i, want := range [][]byte{a, b} {
		p, err := c.Next()
		if err != nil || !bytes.Equal(p.Bytes, want) || p.Read != int64(6*(i+1)) {
			t.Errorf("%+v, %v", p, err)
		}
	}
	if _, err := c.Next(); !errors.Is(err, io.EOF) {
		t.Error(err)
	}
	for _, torn := range [][]byte{a[:2], a[:5], {48, 0, 3, 0}} {
		if _, err := Cut(bytes.NewReader(torn)).Next(); !errors.Is(err, treaty.ErrMalformed) {
			t.Errorf("%x: %v", torn, err)
		}
	}
	if !Sniff(append(slices.Clone(a), b...)) || Sniff(a[:5]) || Sniff([]byte("000001D HHZ")) ||
		Sniff([]byte{63, 0, 4, 0}) || Sniff(nil) {
		t.Error("sniffed wrong")
	}
}

// Would catch FINAL records that are mistaken for data blocks, and damage to a recording that goes unreported.
func TestCutFinal(t *testing.T) {
	one, two := []byte{48, 0, 6, 0x80, 1, 2}, []byte{34, 0, 6, 0x80, 3, 4, 34, 0, 5, 0x80, 5}
	frame := func(b []byte) []byte {
		head := []byte{0, byte(len(b) + 12), 0, 3, 1, 0x4b, 0x1e, 0x20}
		return append(append(head, b...), 0xa5, 0xa5, 0xa5, 0xa5)
	}
	file := append(frame(one), frame(two)...)
	c := Cut(bytes.NewReader(file))
	for _, want := range [][]byte{one, two} {
		if p, err := c.Next(); err != nil || !bytes.Equal(p.Bytes, want) {
			t.Errorf("%x, %v, want %x", p.Bytes, err, want)
		}
	}
	if _, err := c.Next(); !errors.Is(err, io.EOF) {
		t.Error(err)
	}
	for name, bad := range map[string][]byte{
		"torn": file[:len(file)-3], "a byte too few": append(frame(one), frame(two)[1:]...), "torn at once": file[:12],
		"a torn head": file[:len(frame(one))+4],
	} {
		c := Cut(bytes.NewReader(bad))
		_, err := c.Next()
		if err == nil {
			_, err = c.Next()
		}
		if !errors.Is(err, treaty.ErrMalformed) || !strings.Contains(err.Error(), "FINAL") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if !Sniff(file) || !Sniff(frame(one)) || Sniff(two[:5]) {
		t.Error("sniffed wrong")
	}
}

// Would catch input that crashes the decoder, takes work out of proportion to its size, or cannot be encoded again.
func FuzzDecode(f *testing.F) {
	r := rand.New(rand.NewPCG(7, 7))
	for _, c := range categories() {
		if c == nil {
			continue
		}
		for range 4 {
			b, err := Encode(c.number, random(r, c), random(r, c))
			if err != nil {
				f.Fatal(err)
			}
			f.Add(b)
		}
	}
	s := radar(25, 201)
	s.PlaceSigmaM = 100
	d, err := NewDecoder(Config{Sensors: []Sensor{s}})
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		records, err := Parse(b, nil)
		if len(records) > MaxRecords || err != nil && len(err.Error()) > 4096 {
			t.Fatalf("%d records, a reason of %d bytes", len(records), len(err.Error()))
		}
		for i := range records {
			v := records[i].Values()
			if len(v) == 0 {
				continue // repetitive items with a count of zero
			}
			again, err := Encode(records[i].Category(), v)
			if err != nil {
				t.Fatalf("%v: %v", v, err)
			}
			if same, err := Parse(again, nil); err != nil || len(same) != 1 || !slices.Equal(same[0].Values(), v) {
				t.Fatalf("%v came back as %v, %v", v, same, err)
			}
		}
		ds, _ := d.Decode(sensorio.Raw{Bytes: b, Recv: noon})
		for i := range ds {
			if err := ds[i].Check(); err != nil {
				t.Fatal(err)
			}
		}
		if len(ds) > 2*len(records) {
			t.Fatalf("%d detections of %d records", len(ds), len(records))
		}
	})
}

// Would catch a Splitter that never ends, or that uses more memory than the input's size.
func FuzzCut(f *testing.F) {
	f.Add([]byte{48, 0, 6, 0x80, 1, 2, 34, 0, 6, 0x80, 3, 4})
	f.Add([]byte{48, 0xff, 0xff, 0})
	f.Add([]byte{5}) // too short to identify the format
	f.Add(append([]byte{0, 18, 0, 3, 1, 0, 0, 0, 48, 0, 6, 0x80, 1, 2}, finalEnd...))
	f.Fuzz(func(t *testing.T, b []byte) {
		Sniff(b)
		c, n := Cut(bytes.NewReader(b)), 0
		for {
			p, err := c.Next()
			if err != nil {
				return
			}
			if n += len(p.Bytes); len(p.Bytes) <= blockHeaderSize || int64(n) > p.Read || p.Read > int64(len(b)) {
				t.Fatalf("%d bytes of %d", n, len(b))
			}
		}
	})
}
