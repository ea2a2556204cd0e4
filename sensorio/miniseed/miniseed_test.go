package miniseed

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/recordings"
	"truceline/treaty"
)

var encodings = []Encoding{Int16, Int32, Float32, Float64, Steim1, Steim2}

var site = SourceID{"XX", "TEST", "00", "H", "H", "Z"}

func header(e Encoding, version uint8) Header {
	h := Header{
		Version: version, Source: site, Encoding: e, Rate: 100, TimingQuality: 87, ClockLocked: true,
		Start: treaty.TimeOf(time.Date(2026, 2, 28, 23, 59, 59, 123_456_000, time.UTC)),
	}
	if version == 2 {
		h.Quality, h.Sequence = 'D', 42
	} else {
		h.Publication, h.Extra = 3, json.RawMessage(`{"FDSN":{"Time":{"Quality":87}}}`)
	}
	return h
}

// wave returns a series that needs every Steim word layout: growing noise, steps and silence.
func wave(rng *rand.Rand, e Encoding, n int) Samples {
	s := Samples{}
	for i := range n {
		v := rng.NormFloat64() * math.Pow(2, float64(i%400)/400*13)
		switch e {
		case Int16, Int32, Steim1, Steim2:
			s.Ints = append(s.Ints, int32(v))
		case Float32:
			s.Floats = append(s.Floats, float32(v))
		case Float64:
			s.Doubles = append(s.Doubles, v)
		}
	}
	if len(s.Ints) > 50 && e != Int16 { // add the largest differences that fit in 30 bits
		s.Ints[20], s.Ints[21], s.Ints[22] = 0, 1<<29-1, -1
	}
	return s
}

// Would catch a sample, a time or a flag that does not survive writing and reading, in any version, encoding, order or
// record length.
func TestRoundTrip(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, version := range []uint8{2, 3} {
		for _, e := range encodings {
			for _, length := range []int{128, 256, 512, 4096, 65536} {
				for _, little := range []bool{false, true} {
					h, s := header(e, version), wave(rng, e, 3000)
					var stream []byte
					for rest := s; rest.Len() > 0; {
						var n int
						var err error
						if version == 2 {
							stream, n, err = Format2{length, little}.Append2(stream, h, rest)
						} else {
							stream, n, err = Append3(stream, h, rest, length)
						}
						if err != nil || n == 0 {
							t.Fatalf("v%d %s %d: %d packed, %v", version, e, length, n, err)
						}
						rest, h.Start = rest.From(n), h.Start+treaty.Time(n)*treaty.Time(10*time.Millisecond)
					}
					h.Start = header(e, version).Start
					var got, one Samples
					for r := NewReader(bytes.NewReader(stream)); ; {
						rec, err := r.Next()
						if err == io.EOF {
							break
						}
						if err != nil {
							t.Fatal(err)
						}
						want := h
						want.Samples = rec.Samples
						if !reflect.DeepEqual(rec.Header, want) {
							t.Fatalf("v%d %s: header\n%+v, not\n%+v", version, e, rec.Header, want)
						}
						if version == 2 && rec.Length != length {
							t.Fatalf("length %d, not %d", rec.Length, length)
						}
						if err := rec.Decode(&one); err != nil {
							t.Fatal(err)
						}
						got.Ints, got.Floats = append(got.Ints, one.Ints...), append(got.Floats, one.Floats...)
						got.Doubles = append(got.Doubles, one.Doubles...)
						h.Start = rec.Next()
					}
					if !reflect.DeepEqual(got, s) {
						t.Fatalf("v%d %s %d little %v: other samples", version, e, length, little)
					}
				}
			}
		}
	}
}

// Would catch a wrong reading of SEED's rates and of blockette 100.
func TestRates(t *testing.T) {
	for _, c := range []struct {
		f, m int16
		want float64
	}{{100, 1, 100}, {33, -10, 3.3}, {-10, 1, 0.1}, {-100, -2, 0.005}, {0, 1, 0}, {20, 5, 100}} {
		if got := seedRate(c.f, c.m); math.Abs(got-c.want) > 1e-12 {
			t.Errorf("%d, %d: %v, not %v", c.f, c.m, got, c.want)
		}
	}
	for _, rate := range []float64{0, 1, 40, 100, 12000, 32767, 0.1, 1. / 3600, 3.3, 44100, 192000, 99.9987} {
		h := header(Steim2, 2)
		h.Rate = rate
		b, _, err := Format2{Length: 256}.Append2(nil, h, Samples{Ints: []int32{1, 2, 3}})
		if err != nil {
			t.Fatal(err)
		}
		if r, err := Parse(b); err != nil || r.Rate != rate && r.Rate != float64(float32(rate)) {
			t.Errorf("%v became %v, %v", rate, r.Rate, err)
		}
	}
	h := header(Steim2, 2)
	h.Rate = 44100
	if _, _, err := (Format2{Length: 128}).Append2(nil, h, Samples{Ints: []int32{1}}); err == nil {
		t.Error("blockette 100 and a frame in 128 bytes")
	}
}

// Would catch a damaged or inconsistent record that is accepted.
func TestRefusals(t *testing.T) {
	ints := Samples{Ints: []int32{5, 6, 9, 400, -70000, 3, 3, 3, 3, 3, 3, 3}}
	v2, _, err := Format2{}.Append2(nil, header(Steim2, 2), ints)
	if err != nil {
		t.Fatal(err)
	}
	v3, _, err := Append3(nil, header(Steim1, 3), ints, 512)
	if err != nil {
		t.Fatal(err)
	}
	seal := func(b []byte) { binary.LittleEndian.PutUint32(b[28:], crc3(b)) }
	sid := header3 + len(site.String())
	for name, c := range map[string]struct {
		from []byte
		do   func(b []byte) []byte
		want string
	}{
		"v2 sequence":         {v2, func(b []byte) []byte { b[3] = 'x'; return b }, "sequence"},
		"v2 quality":          {v2, func(b []byte) []byte { b[6] = 'Z'; return b }, "quality"},
		"v2 network":          {v2, func(b []byte) []byte { b[18] = '*'; return b }, "network"},
		"v2 day":              {v2, func(b []byte) []byte { b[23] = 255; b[22] = 1; return b }, "not a time"},
		"v2 day 366":          {v2, func(b []byte) []byte { b[22], b[23] = 1, 110; return b }, "no day 366"},
		"v2 hour":             {v2, func(b []byte) []byte { b[24] = 24; return b }, "not a time"},
		"v2 fraction":         {v2, func(b []byte) []byte { b[28] = 0xff; return b }, "fraction"},
		"v2 too many samples": {v2, func(b []byte) []byte { b[30] = 0x20; return b }, "cannot lie"},
		"v2 first sample":     {v2, func(b []byte) []byte { b[64+7]++; return b }, "first frame says"},
		"v2 last sample":      {v2, func(b []byte) []byte { b[64+11]++; return b }, "first frame says"},
		"v2 blank": {v2, func(b []byte) []byte {
			copy(b[6:], bytes.Repeat([]byte{' '}, 506))
			return b
		}, "blank"},
		"v2 many blockettes": {v2, func(b []byte) []byte {
			b[44], b[45] = 1, 0xf8
			for at := 56; at < 500; at += 4 {
				b[at], b[at+1], b[at+2], b[at+3] = 1, 144, byte((at+4)>>8), byte(at+4)
			}
			return b
		}, "more than 32"},
		"v2 loop":    {v2, func(b []byte) []byte { b[39], b[59] = 3, 48; return b }, "inside what"},
		"v2 no 1000": {v2, func(b []byte) []byte { b[48], b[49] = 1, 44; return b }, "no blockette 1000"},
		"v2 two 1000": {v2, func(b []byte) []byte {
			b[57] = 0xe8
			b[61], b[62] = 1, 9
			return b
		}, "two blockettes"},
		"v2 length":             {v2, func(b []byte) []byte { b[54] = 17; return b }, "length"},
		"v2 word order":         {v2, func(b []byte) []byte { b[53] = 2; return b }, "word order"},
		"v2 data in blockettes": {v2, func(b []byte) []byte { b[45] = 60; return b }, "inside a blockette"},
		"v2 data behind":        {v2, func(b []byte) []byte { b[44] = 2; return b }, "of 512"},
		"v2 timing quality":     {v2, func(b []byte) []byte { b[60] = 101; return b }, "timing quality"},
		"v2 encoding":           {v2, func(b []byte) []byte { b[52] = 30; return b }, "not read here"},
		"v2 division": {v2, func(b []byte) []byte {
			b[64], b[65] = 3, 0xc0
			b[76] = 0xff
			return b
		}, "no such division"},
		"v2 no differences":   {v2, func(b []byte) []byte { clear(b[64:68]); return b }, "frames end"},
		"v2 short":            {v2, func(b []byte) []byte { return b[:511] }, "cut off"},
		"v2 shorter":          {v2, func(b []byte) []byte { return b[:50] }, "cut off"},
		"v3 bit":              {v3, func(b []byte) []byte { b[len(b)-1] ^= 1; return b }, "CRC"},
		"v3 time":             {v3, func(b []byte) []byte { b[12] = 99; seal(b); return b }, "not a time"},
		"v3 nanoseconds":      {v3, func(b []byte) []byte { b[7] = 0xff; seal(b); return b }, "fraction"},
		"v3 rate":             {v3, func(b []byte) []byte { b[23], b[22] = 0x7f, 0xf8; seal(b); return b }, "rate"},
		"v3 samples":          {v3, func(b []byte) []byte { b[27] = 0xff; seal(b); return b }, "samples"},
		"v3 sid":              {v3, func(b []byte) []byte { b[header3] = 'G'; seal(b); return b }, "identifier"},
		"v3 extra not json":   {v3, func(b []byte) []byte { b[sid+1] = '}'; seal(b); return b }, "extra headers"},
		"v3 extra not object": {v3, func(b []byte) []byte { b[sid] = '['; seal(b); return b }, "extra headers"},
		"v3 extra quality": {v3, func(b []byte) []byte {
			i := bytes.Index(b, []byte("87"))
			b[i-1] = '9'
			b[i] = '9'
			b[i+1] = '9'
			seal(b)
			return b
		}, "extra headers"},
		"v3 too long": {v3, func(b []byte) []byte { b[39] = 0xff; return b }, "too large"},
		"v3 short":    {v3, func(b []byte) []byte { return b[:len(b)-1] }, "cut off"},
		"nothing":     {nil, func(b []byte) []byte { return b }, "cut off"},
	} {
		b := c.do(bytes.Clone(c.from))
		rec, err := Parse(b)
		if err == nil {
			err = rec.Decode(new(Samples))
		}
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, not %q", name, err, c.want)
		}
		if err != nil && !errors.Is(err, treaty.ErrMalformed) && !errors.Is(err, ErrShort) &&
			!errors.Is(err, treaty.ErrTooLarge) {
			t.Errorf("%s: %v wraps none of the three", name, err)
		}
	}
}

// Would catch a header that is written although the format cannot represent it.
func TestWriteRefusals(t *testing.T) {
	for name, do := range map[string]func(h *Header, s *Samples, f *Format2){
		"length":     func(_ *Header, _ *Samples, f *Format2) { f.Length = 500 },
		"long":       func(_ *Header, _ *Samples, f *Format2) { f.Length = 1 << 17 },
		"station":    func(h *Header, _ *Samples, _ *Format2) { h.Source.Station = "TOOLONG" },
		"lower case": func(h *Header, _ *Samples, _ *Format2) { h.Source.Network = "xx" },
		"quality":    func(h *Header, _ *Samples, _ *Format2) { h.Quality = 0 },
		"sequence":   func(h *Header, _ *Samples, _ *Format2) { h.Sequence = 1e6 },
		"nanosecond": func(h *Header, _ *Samples, _ *Format2) { h.Start++ },
		"year": func(h *Header, _ *Samples, _ *Format2) {
			h.Start = treaty.TimeOf(time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC))
		},
		"rate":     func(h *Header, _ *Samples, _ *Format2) { h.Rate = math.NaN() },
		"timing":   func(h *Header, _ *Samples, _ *Format2) { h.TimingQuality = 101 },
		"none":     func(_ *Header, s *Samples, _ *Format2) { s.Ints = nil },
		"mixed":    func(_ *Header, s *Samples, _ *Format2) { s.Floats = []float32{1} },
		"encoding": func(h *Header, _ *Samples, _ *Format2) { h.Encoding = 30 },
		"step":     func(_ *Header, s *Samples, _ *Format2) { s.Ints = []int32{0, 1 << 29} },
		"int16":    func(h *Header, s *Samples, _ *Format2) { h.Encoding = Int16; s.Ints = []int32{1 << 15} },
	} {
		h, s, f := header(Steim2, 2), Samples{Ints: []int32{1, 2}}, Format2{}
		do(&h, &s, &f)
		if b, _, err := f.Append2([]byte("x"), h, s); err == nil || string(b) != "x" {
			t.Errorf("%s: %d bytes written, %v", name, len(b), err)
		}
	}
	h := header(Steim2, 3)
	h.Extra = json.RawMessage(`{"a":`)
	if _, _, err := Append3(nil, h, Samples{Ints: []int32{1}}, 64); err == nil {
		t.Error("extra headers that are not JSON were written")
	}
	if _, _, err := Append3(nil, header(Steim2, 3), Samples{Ints: []int32{1}}, MaxRecord); err == nil {
		t.Error("a record over MaxRecord was written")
	}
}

// Would catch a time correction that is applied twice or not at all, and padding that remains in the codes.
func TestHeader2(t *testing.T) {
	b, _, err := Format2{}.Append2(nil, header(Int32, 2), Samples{Ints: []int32{7}})
	if err != nil {
		t.Fatal(err)
	}
	want := header(Int32, 2).Start
	b[61] -= 100 // a negative microsecond offset, as some digitisers write
	if r, err := Parse(b); err != nil || r.Start != want-1e5 {
		t.Errorf("-44 us give %d, %v", r.Start-want, err)
	}
	b[61] += 100
	binary.BigEndian.PutUint32(b[40:], uint32(0xffffffff-9_999)) // -1 s
	if r, err := Parse(b); err != nil || r.Start != want-1e9 {
		t.Errorf("a correction of -1 s gives %d, %v", r.Start-want, err)
	}
	b[36] |= actTimeCorrected
	if r, err := Parse(b); err != nil || r.Start != want {
		t.Errorf("a correction that is applied already gives %d, %v", r.Start-want, err)
	}
	copy(b[8:20], "A    --LOG\x00\x00")
	if r, err := Parse(b); err != nil || r.Source != (SourceID{"", "A", "", "L", "O", "G"}) {
		t.Errorf("%v, %v", r.Source, err)
	}
	b[26] = 60 // a leap second
	if r, err := Parse(b); err != nil || r.Start != want+1e9 {
		t.Errorf("second 60: %d, %v", r.Start-want, err)
	}
	if _, err := ParseSourceID("FDSN:XX_A_B_C"); err == nil {
		t.Error("four codes")
	}
	if id, err := ParseSourceID(site.String()); err != nil || id != site || id.Channel() != "HHZ" {
		t.Errorf("%v, %v", id, err)
	}
}

// Would catch a failure to read a real instrument's recording (an infrasound channel, doubles, records of 4,096 bytes).
func TestRealRecording(t *testing.T) {
	f, err := os.Open(recordings.Path(t, "wire_samples/example_infrasound.mseed"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var s Samples
	records, samples := 0, 0
	for r := NewReader(f); ; {
		rec, err := r.Next()
		if err == io.EOF {
			break
		}
		if err == nil {
			err = rec.Decode(&s)
		}
		if err != nil {
			t.Fatal(err)
		}
		records, samples = records+1, samples+s.Len()
		if rec.Rate != 20 || rec.Encoding != Float64 || rec.Length != 4096 || slices.ContainsFunc(s.Doubles, func(v float64) bool {
			return !(math.Abs(v) < 1e7)
		}) {
			t.Fatalf("%+v", rec.Header)
		}
	}
	if records != 155 || samples != 78116 {
		t.Errorf("%d records, %d samples", records, samples)
	}
}

// Would catch input that causes a panic or an out-of-bounds read, or that changes when it is written and read again.
func FuzzParse(f *testing.F) {
	rng := rand.New(rand.NewPCG(3, 4))
	for _, e := range encodings {
		b, _, _ := Format2{Length: 256}.Append2(nil, header(e, 2), wave(rng, e, 40))
		f.Add(b)
		b, _, _ = Append3(nil, header(e, 3), wave(rng, e, 40), 128)
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if len(b) > header3 && b[0] == 'M' { // let the fuzzer past the CRC
			b = bytes.Clone(b)
			binary.LittleEndian.PutUint32(b[28:], crc3(b))
		}
		r, err := Parse(b)
		if err != nil {
			return
		}
		var s, again Samples
		if r.Decode(&s) != nil || s.Len() != r.Samples {
			if s.Len() > 0 {
				t.Fatalf("%d samples after an error, or not %d", s.Len(), r.Samples)
			}
			return
		}
		if s.Len() == 0 {
			return
		}
		out, n, err := Append3(nil, r.Header, s, r.Length*8)
		if err != nil {
			if r.Encoding == Steim2 || r.Length*8 > MaxRecord/2 {
				return // a difference overflows, or the samples do not fit
			}
			t.Fatal(err)
		}
		back, err := Parse(out)
		if err != nil || n != s.Len() || back.Decode(&again) != nil || fmt.Sprint(again) != fmt.Sprint(s) {
			t.Fatalf("%d samples became %d, %v", s.Len(), n, err)
		}
	})
}

func benchmark(b *testing.B, stream []byte) {
	var s Samples
	b.SetBytes(int64(len(stream)))
	b.ReportAllocs()
	for b.Loop() {
		for at := 0; at < len(stream); {
			r, err := Parse(stream[at:])
			if err != nil {
				b.Fatal(err)
			}
			if err := r.Decode(&s); err != nil {
				b.Fatal(err)
			}
			at += r.Length
		}
	}
}

// A day of a hundred channels is several gigabytes, so replays need at least 50 MB per second.
func BenchmarkDecode(b *testing.B) {
	rng := rand.New(rand.NewPCG(5, 6))
	for _, e := range encodings {
		for _, version := range []uint8{2, 3} {
			var stream []byte
			for range 100 {
				if version == 2 {
					stream, _, _ = Format2{}.Append2(stream, header(e, 2), wave(rng, e, 4000))
				} else {
					stream, _, _ = Append3(stream, header(e, 3), wave(rng, e, 4000), 448)
				}
			}
			b.Run(fmt.Sprintf("v%d/%s", version, e), func(b *testing.B) { benchmark(b, stream) })
		}
	}
}

func BenchmarkEncode(b *testing.B) {
	s := wave(rand.New(rand.NewPCG(5, 6)), Steim2, 400)
	buf := make([]byte, 0, 1024)
	b.SetBytes(512)
	for b.Loop() {
		if _, _, err := (Format2{}).Append2(buf[:0], header(Steim2, 2), s); err != nil {
			b.Fatal(err)
		}
	}
}
