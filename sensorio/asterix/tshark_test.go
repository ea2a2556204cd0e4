package asterix

import (
	"bytes"
	"encoding/binary"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"truceline/internal/fullset"
	"truceline/internal/recordings"
)

// datagram is one UDP datagram of a recording.
type datagram struct {
	unixNs  int64
	payload []byte
}

// recording reads the UDP datagrams of a pcap file: little-endian, microseconds, Ethernet, IPv4.
func recording(t testing.TB, name string) (out []datagram) {
	t.Helper()
	b := recordings.Read(t, "wire_samples/"+name)
	for b = b[24:]; len(b) > 0; {
		le := binary.LittleEndian
		size := int(le.Uint32(b[8:]))
		p := b[16 : 16+size]
		udp := p[14+4*int(p[14]&15):]
		out = append(out, datagram{
			int64(le.Uint32(b))*1e9 + int64(le.Uint32(b[4:]))*1e3, udp[8:binary.BigEndian.Uint16(udp[4:])],
		})
		b = b[16+size:]
	}
	return out
}

// capture returns a pcap file with the payloads as datagrams to port 8600.
func capture(payloads [][]byte) []byte {
	le := binary.LittleEndian
	b := le.AppendUint32(nil, 0xa1b2c3d4)
	b = append(b, 2, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 0, 0, 1, 0, 0, 0)
	for i, p := range payloads {
		b = le.AppendUint32(le.AppendUint32(b, uint32(1e9+i)), 0)
		b = le.AppendUint32(le.AppendUint32(b, uint32(len(p)+42)), uint32(len(p)+42))
		b = append(b, 1, 0, 94, 0, 0, 1, 2, 0, 0, 0, 0, 1, 8, 0)
		b = binary.BigEndian.AppendUint16(append(b, 0x45, 0), uint16(len(p)+28))
		b = append(b, 0, 0, 0, 0, 1, 17, 0, 0, 10, 0, 0, 1, 227, 0, 0, 1, 0x21, 0x98, 0x21, 0x98)
		b = binary.BigEndian.AppendUint16(b, uint16(len(p)+8))
		b = append(append(b, 0, 0), p...)
	}
	return b
}

// theirs is one record as tshark reads it.
type theirs struct {
	category uint8
	values   []hexValue
}

// hexValue is an element's value in hexadecimal, either alone or as the whole octets that contain it.
type hexValue struct {
	name, hex string
	alone     bool
}

type pdmlField struct {
	Name   string      `xml:"name,attr"`
	Value  string      `xml:"value,attr"`
	Octets string      `xml:"unmaskedvalue,attr"`
	Show   string      `xml:"show,attr"`
	Fields []pdmlField `xml:"field"`
}

func (f *pdmlField) leaves(to *theirs) {
	for i := range f.Fields {
		f.Fields[i].leaves(to)
	}
	name, ours := strings.CutPrefix(f.Name, "asterix.")
	if !ours || len(f.Fields) > 0 || len(name) < 7 || name[3] != '_' || f.Value == "" {
		return
	}
	to.values = append(to.values, hexValue{
		strings.TrimSuffix(strings.ReplaceAll(name[4:], "_", "/"), "/VALUE"),
		f.Value, f.Octets != "",
	})
}

// tshark decodes a capture with tshark, and returns its records.
func tshark(t *testing.T, pcap []byte) (out []theirs) {
	t.Helper()
	program, err := exec.LookPath("tshark")
	if err != nil {
		t.Skip("no tshark: install it (apt-get install tshark) to compare with its decoder")
	}
	file := filepath.Join(t.TempDir(), "x.pcap")
	if err := os.WriteFile(file, pcap, 0o600); err != nil {
		t.Fatal(err)
	}
	var problem bytes.Buffer
	cmd := exec.CommandContext(t.Context(), program, "-n", "-r", file, "-d", "udp.port==1-65535,asterix", "-T", "pdml",
		"-J", "asterix")
	cmd.Stderr = &problem
	text, err := cmd.Output()
	if err != nil {
		t.Fatalf("tshark: %v\n%s", err, &problem)
	}
	d := xml.NewDecoder(bytes.NewReader(text))
	for {
		tok, err := d.Token()
		if errors.Is(err, io.EOF) {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		s, ok := tok.(xml.StartElement)
		if !ok || s.Name.Local != "proto" || attr(s, "name") != "asterix" {
			continue
		}
		var block struct {
			Fields []pdmlField `xml:"field"`
		}
		if err := d.DecodeElement(&block, &s); err != nil {
			t.Fatal(err)
		}
		category := 0
		for i := range block.Fields {
			f := &block.Fields[i]
			switch f.Name {
			case "asterix.category":
				if category, err = strconv.Atoi(f.Show); err != nil {
					t.Fatal(err)
				}
			case "asterix.message":
				r := theirs{category: uint8(category)}
				f.leaves(&r)
				out = append(out, r)
			}
		}
	}
}

func attr(s xml.StartElement, name string) string {
	for _, a := range s.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// compare decodes the payloads with this package and with tshark, and compares them element by element.
func compare(t *testing.T, payloads [][]byte) {
	t.Helper()
	var ours []Record
	for _, p := range payloads {
		rs, err := Parse(p, nil)
		if err != nil {
			t.Fatal(err)
		}
		ours = append(ours, rs...)
	}
	other := tshark(t, capture(payloads))
	if len(ours) == 0 || len(ours) != len(other) {
		t.Fatalf("%d records here, %d in tshark", len(ours), len(other))
	}
	elements, wrong := 0, 0
	for i := range ours {
		r, o := &ours[i], other[i]
		all := fields(r.category.items, map[string]field{})
		var here, there []element
		for _, v := range r.Values() {
			bits := all[v.Name].bits
			here = append(here, element{v.Name, uint64(v.Number) << (64 - bits) >> (64 - bits), bits})
		}
		for _, v := range o.values {
			if renamed := theirNames[r.category.String()+"/"+v.name]; renamed != "" {
				v.name = renamed
			}
			n, err := strconv.ParseUint(v.hex, 16, 64)
			if err != nil {
				t.Fatal(err)
			}
			f, ok := all[v.name]
			if ok && !v.alone {
				n = n >> (7 - (f.firstBit+f.bits-1)%8) << (64 - f.bits) >> (64 - f.bits)
			}
			there = append(there, element{v.name, n, f.bits})
		}
		if a, b := common(r.category, here), common(r.category, there); r.Category() != o.category || !slices.Equal(a, b) {
			if wrong++; wrong < 5 {
				t.Errorf("record %d of category %s\nhere   %s\ntshark %s", i, r.category, a, b)
			}
		}
		elements += len(here)
	}
	t.Logf("%d records, %d elements, %d records differ", len(ours), elements, wrong)
}

type element struct {
	name string
	n    uint64
	bits int
}

// common formats the elements that exist in every edition that tshark may support, in the form of the oldest edition.
func common(c *category, es []element) (out []string) {
	for i, e := range es {
		item, last := path.Split(e.name)
		switch {
		case item == "RE/" || e.name == "RE" || e.name == "SP":
			continue // vendor-specific data
		case e.name == "030" && i > 0 && es[i-1].name == e.name:
			continue // tshark shows only the first group of a repetitive FX item
		case last == "EP" || c.number == 62 && (e.name == "080/MLAT" || e.name == "080/M5I"):
			continue
		case c.number == 21 && item == "090/VALSTATE/":
			continue // new in edition 2.7
		case c.number == 48 && slices.ContainsFunc([]string{
			"ACASXV", "POXPR", "POACT", "DTFXPR", "DTFACT", "IRMXPR",
			"IRMACT",
		}, func(s string) bool {
			return strings.HasPrefix(e.name, "020/"+s)
		}):
			continue
		case last == "VAL" && i > 0: // older editions have EP and VAL as one element
			e.n |= es[i-1].n << e.bits
		}
		out = append(out, fmt.Sprintf("%s=%x", strings.TrimSuffix(e.name, "/VAL"), e.n))
	}
	return out
}

// theirNames maps element names to tshark's, where they differ.
var theirNames = map[string]string{
	"015/030/WE": "030", "015/627/SDASZ": "627/SDAZ", "015/603/COHAHP/COAYHPY": "603/COHAHP/COHAYHPY",
	"021/076/TOMRP": "076/TOMRV", "048/030/CODE": "030", "062/380/MB": "380/BDSDATA",
}

func fields(items []item, to map[string]field) map[string]field {
	for _, it := range items {
		for _, f := range it.fields {
			to[f.path] = f
		}
		fields(it.subfields, to)
	}
	return to
}

// Would catch a category table that differs from Wireshark's, on recordings of real radars and trackers.
func TestTsharkRecordings(t *testing.T) {
	fullset.InCI(t)
	for _, name := range []string{"cat_034_048.pcap", "cat_062_065.pcap"} {
		var payloads [][]byte
		for _, d := range recording(t, name) {
			payloads = append(payloads, d.payload)
		}
		compare(t, payloads)
	}
}

// Would catch a difference from Wireshark in the items that the recordings lack, and an encoder that only our decoder
// understands.
func TestTsharkRandom(t *testing.T) {
	fullset.InCI(t)
	r := rand.New(rand.NewPCG(1, 2))
	var payloads [][]byte
	all := fields(categories()[62].items, map[string]field{})
	for _, number := range []uint8{15, 21, 34, 48, 62, 65} {
		for range 150 {
			// tshark interprets the vendor-specific RE and SP fields, so random data there breaks its record. Version
			// 4.0.17 also reads the second group of I062/510 one bit too early.
			values := slices.DeleteFunc(random(r, categories()[number]), func(v Value) bool {
				return v.Name == "RE" || v.Name == "SP" || strings.HasPrefix(v.Name, "510/")
			})
			if len(values) == 0 {
				continue
			}
			for i, v := range values {
				if bits := all[v.Name].bits; bits > 16 && strings.HasPrefix(v.Name, "390/") {
					values[i].Number |= 0x40404040404040 >> (56 - bits) // tshark does not show texts with zero octets
				}
			}
			b, err := Encode(number, values)
			if err != nil {
				t.Fatal(err)
			}
			payloads = append(payloads, b)
		}
	}
	compare(t, payloads)
}
