package wav

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"strings"
	"testing"

	"truceline/sensorio/picker"
	"truceline/treaty"
)

var le = binary.LittleEndian

func chunk(id string, b []byte) []byte {
	out := le.AppendUint32([]byte(id), uint32(len(b)))
	out = append(out, b...)
	return append(out, make([]byte, len(b)%2)...)
}

func riff(chunks ...[]byte) []byte {
	body := append([]byte("WAVE"), bytes.Join(chunks, nil)...)
	return append(le.AppendUint32([]byte("RIFF"), uint32(len(body))), body...)
}

// pcm returns a format chunk.
func pcm(tag, channels, rate, bits int) []byte {
	b := le.AppendUint16(nil, uint16(tag))
	b = le.AppendUint16(b, uint16(channels))
	b = le.AppendUint32(b, uint32(rate))
	b = le.AppendUint32(b, uint32(rate*channels*bits/8))
	b = le.AppendUint16(b, uint16(channels*bits/8))
	return chunk("fmt ", le.AppendUint16(b, uint16(bits)))
}

// all reads every sample of r, by channel.
func all(r *Reader) (out [][]float64, err error) {
	out = make([][]float64, r.Channels)
	block := make([][]float64, r.Channels)
	for c := range block {
		block[c] = make([]float64, 3) // a small block, to exercise the boundaries between reads
	}
	for {
		n, err := r.Read(block)
		for c := range out {
			out[c] = append(out[c], block[c][:n]...)
		}
		if err != nil {
			return out, err
		}
	}
}

func equal(t *testing.T, name string, got [][]float64, want ...[]float64) {
	t.Helper()
	for c := range want {
		if len(got) != len(want) || len(got[c]) != len(want[c]) {
			t.Errorf("%s: %v, not %v", name, got, want)
			return
		}
		for i := range want[c] {
			if math.Abs(got[c][i]-want[c][i]) > 1e-6 {
				t.Errorf("%s: %v, not %v", name, got, want)
				return
			}
		}
	}
}

// Would catch a width, sign, byte order or channel order that is read wrongly.
func TestEncodings(t *testing.T) {
	fixed := func(vs ...int) (b []byte) { // encodes 16-bit samples
		for _, v := range vs {
			b = le.AppendUint16(b, uint16(v))
		}
		return b
	}
	floats := le.AppendUint32(le.AppendUint32(nil, math.Float32bits(0.5)), math.Float32bits(-2))
	doubles := le.AppendUint64(le.AppendUint64(nil, math.Float64bits(0.5)), math.Float64bits(-2))
	ext := append(bytes.Clone(pcm(0xfffe, 1, 8000, 16)[8:]), 22, 0, 16, 0, 0, 0, 0, 0, 1, 0)
	ext = chunk("fmt ", append(ext, extensible...))
	for name, c := range map[string]struct {
		file []byte
		want [][]float64
	}{
		"8 bits": {riff(pcm(1, 1, 8000, 8), chunk("data", []byte{0, 128, 192})), [][]float64{{-1, 0, 0.5}}},
		"16, stereo": {riff(chunk("LIST", []byte("odd")), pcm(1, 2, 8000, 16),
			chunk("data", fixed(16384, -32768, 0, 8192))), [][]float64{{0.5, 0}, {-1, 0.25}}},
		"24": {
			riff(pcm(1, 1, 8000, 24), chunk("data", []byte{0, 0, 0x40, 0, 0, 0x80, 1, 0, 0})),
			[][]float64{{0.5, -1, 1.0 / (1 << 23)}},
		},
		"32": {
			riff(pcm(1, 1, 8000, 32), chunk("data", []byte{0, 0, 0, 0x40, 0, 0, 0, 0x80})),
			[][]float64{{0.5, -1}},
		},
		"float":      {riff(pcm(3, 1, 8000, 32), chunk("data", floats)), [][]float64{{0.5, -2}}},
		"double":     {riff(pcm(3, 1, 8000, 64), chunk("data", doubles)), [][]float64{{0.5, -2}}},
		"extensible": {riff(ext, chunk("data", fixed(16384))), [][]float64{{0.5}}},
		"7 samples": {
			riff(pcm(1, 1, 8000, 16), chunk("data", fixed(0, 0, 0, 0, 0, 0, 8192))),
			[][]float64{{0, 0, 0, 0, 0, 0, 0.25}},
		},
	} {
		r, err := NewReader(bytes.NewReader(append(c.file, "trailing rubbish"...)))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		got, err := all(r)
		if err != io.EOF {
			t.Errorf("%s: %v", name, err)
		}
		equal(t, name, got, c.want...)
	}
	for name, b := range map[string][]byte{"little": {0, 0, 0x40, 0, 0, 0x80}, "big": {0x40, 0, 0, 0x80, 0, 0}} {
		r, err := NewRaw(bytes.NewReader(b), Format{Rate: 8000, Channels: 1, Encoding: Int24, BigEndian: name == "big"})
		if err != nil {
			t.Fatal(err)
		}
		got, err := all(r)
		if err != io.EOF {
			t.Errorf("raw, %s: %v", name, err)
		}
		equal(t, name, got, []float64{0.5, -1})
	}
}

// Would catch a recording that is rejected or truncated because its header has a placeholder size, as when it was
// written to a pipe, and metadata after the samples that is read as audio.
func TestUnknownLength(t *testing.T) {
	samples := []byte{0, 0x40, 0, 0x20, 0, 0x10}
	sized := func(file, data uint32, chunks ...[]byte) []byte {
		b := riff(append([][]byte{pcm(1, 1, 8000, 16), chunk("data", samples)}, chunks...)...)
		le.PutUint32(b[4:], file)
		le.PutUint32(b[40:], data)
		return b
	}
	open := rf64(0, samples)
	clear(open[20:48])
	for name, file := range map[string][]byte{
		"ffmpeg":        sized(math.MaxUint32, math.MaxUint32),
		"ffmpeg, RF64":  open,
		"sox":           sized(0x7ffff024, 0x7ffff000),
		"arecord":       sized(0x7fffff24, 0x7fffff00),
		"gstreamer":     sized(36, 0),
		"no power":      sized(0, 0),
		"half a sample": append(sized(math.MaxUint32, math.MaxUint32), 7),
		"file unknown":  sized(0, 6),
	} {
		r, err := NewReader(bytes.NewReader(file))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		got, err := all(r)
		if err != io.EOF {
			t.Errorf("%s: %v", name, err)
		}
		equal(t, name, got, []float64{0.5, 0.25, 0.125})
	}
	if r, err := NewReader(bytes.NewReader(riff(pcm(1, 1, 8000, 16), chunk("data", nil)))); err != nil {
		t.Error(err)
	} else if got, err := all(r); err != io.EOF || len(got[0]) != 0 {
		t.Errorf("nothing: %v, %v", got, err)
	}
	if _, err := NewReader(bytes.NewReader(riff(pcm(1, 1, 8000, 16), chunk("data", nil), chunk("LIST", samples)))); err == nil ||
		!strings.Contains(err.Error(), "no samples") {
		t.Errorf("no samples, but a comment: %v", err)
	}
}

// rf64 returns an RF64 file whose header claims size bytes of samples.
func rf64(size uint64, samples []byte) []byte {
	ds := le.AppendUint64(nil, size+1000)
	ds = le.AppendUint64(ds, size)
	ds = append(ds, make([]byte, 12)...)
	b := append([]byte("RF64\xff\xff\xff\xffWAVE"), chunk("ds64", ds)...)
	b = append(b, pcm(1, 1, 8000, 16)...)
	return append(append(b, "data\xff\xff\xff\xff"...), samples...)
}

// Would catch an RF64 size that is ignored, or that is trusted although the file is shorter.
func TestRF64(t *testing.T) {
	r, err := NewReader(bytes.NewReader(rf64(4, []byte{0, 0x40, 0, 0x20, 99, 99})))
	if err != nil {
		t.Fatal(err)
	}
	got, err := all(r)
	if err != io.EOF {
		t.Error(err)
	}
	equal(t, "RF64", got, []float64{0.5, 0.25})
	if r, err = NewReader(bytes.NewReader(rf64(1<<40, []byte{0, 0x40}))); err != nil { // a terabyte
		t.Fatal(err)
	}
	got, err = all(r)
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Error(err)
	}
	equal(t, "RF64, cut", got, []float64{0.5})
}

// Would catch a header that is accepted although it contradicts the file.
func TestRefusals(t *testing.T) {
	data := chunk("data", []byte{1, 2, 3, 4})
	good := riff(pcm(1, 1, 8000, 16), data)
	edit := func(at int, v byte) []byte {
		b := bytes.Clone(good)
		b[at] = v
		return b
	}
	noDS := bytes.Clone(good)
	copy(noDS, "RF64")
	for want, b := range map[string][]byte{
		"its header":                    good[:11],
		"not RIFF":                      edit(0, 'X'),
		"and WAVE":                      edit(8, 'X'),
		"its chunks":                    good[:36],
		"chunk fmt":                     good[:25],
		"a second":                      riff(pcm(1, 1, 8000, 16), pcm(1, 1, 8000, 16), data),
		"overlong chunk":                riff(chunk("fmt ", make([]byte, 300)), data),
		"misplaced":                     riff(chunk("ds64", make([]byte, 28)), pcm(1, 1, 8000, 16), data),
		"at least 16":                   riff(chunk("fmt ", make([]byte, 14)), data),
		"format 2 with":                 riff(pcm(2, 1, 8000, 16), data),
		"with 12 bits":                  riff(pcm(1, 1, 8000, 12), data),
		"extensible format":             riff(pcm(0xfffe, 1, 8000, 16), data),
		"0 channels":                    riff(pcm(1, 0, 8000, 16), data),
		"65 channels":                   riff(pcm(1, 65, 8000, 16), data),
		"at 0 Hz":                       riff(pcm(1, 1, 0, 16), data),
		"a rate of":                     riff(pcm(1, 1, 300000, 16), data),
		"block size":                    edit(32, 4),
		"samples before any":            riff(data),
		"not whole frames":              riff(pcm(1, 1, 8000, 16), chunk("data", []byte{1, 2, 3})),
		"bytes of samples in a file of": edit(42, 99),
		"without its chunk ds64":        noDS,
		"more than 16777216 bytes":      riff(append([]byte("junk"), 0, 0, 0, 0x7f)),
		"more than 1000 chunks":         riff(pcm(1, 1, 8000, 16), bytes.Repeat(chunk("junk", nil), 1000), data),
	} {
		_, err := NewReader(bytes.NewReader(b))
		if err == nil || !strings.Contains(err.Error(), want) ||
			!errors.Is(err, treaty.ErrMalformed) && !errors.Is(err, treaty.ErrTooLarge) {
			t.Errorf("%v, not %q", err, want)
		}
	}
	if _, err := NewRaw(nil, Format{Rate: 8000, Channels: 1}); err == nil {
		t.Error("raw PCM of no encoding")
	}
	r, err := NewReader(bytes.NewReader(good[:46]))
	if err != nil {
		t.Fatal(err)
	}
	got, err := all(r)
	if !errors.Is(err, io.ErrUnexpectedEOF) || len(got[0]) != 1 {
		t.Errorf("cut off: %v, %v", got, err)
	}
}

// Would catch bytes that make the reader panic or read without end.
func FuzzReader(f *testing.F) {
	f.Add(riff(pcm(1, 2, 8000, 16), chunk("data", make([]byte, 64))))
	f.Add(rf64(8, make([]byte, 8)))
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := NewReader(bytes.NewReader(b))
		if err != nil {
			return
		}
		got, err := all(r)
		if err == nil || len(got)*len(got[0]) > len(b) {
			t.Fatalf("%d samples from %d bytes, %v", len(got)*len(got[0]), len(b), err)
		}
	})
}

func BenchmarkPulses(b *testing.B) {
	file := riff(pcm(1, 1, 12000, 16), chunk("data", make([]byte, 240000)))
	for i := 44; i < len(file); i++ {
		file[i] = byte(i * i >> 3)
	}
	b.SetBytes(int64(len(file)))
	for b.Loop() {
		r, err := NewReader(bytes.NewReader(file))
		if err != nil {
			b.Fatal(err)
		}
		p, err := NewPulses(r, 1, picker.Acoustic(12000))
		if err != nil {
			b.Fatal(err)
		}
		if err := p.All(func(int, picker.Pick) {}); err != nil {
			b.Fatal(err)
		}
	}
}
