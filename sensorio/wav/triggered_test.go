package wav

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"
	"time"

	"truceline/internal/localtime"
	"truceline/sensorio"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// quiet returns the marker for the given number of omitted blocks.
func quiet(blocks uint32) (b []byte) {
	for i := range 32 {
		digit := int16(-1)
		if blocks>>i&1 == 1 {
			digit = 1
		}
		b = le.AppendUint16(b, uint16(digit))
	}
	return append(b, make([]byte, omittedBlockSize-len(b))...)
}

func trigger() []byte { return chunk("LIST", []byte("by AudioMoth. Amplitude threshold was 512.")) }

type recorderFile struct {
	io.Reader
	name string
}

func (f recorderFile) Name() string { return f.name }

// Would catch the tail of a fade being mistaken for a marker, which would shift every later pulse.
func TestFadeIsNoMark(t *testing.T) {
	t.Parallel()
	const rate, start, unmoved = 8000, treaty.Time(1e18), 2032 * time.Millisecond
	for _, c := range []struct {
		name   string
		digits uint32
		want   time.Duration
	}{
		{"20270304_050607.WAV", 125, unmoved},
		{"20270304T050607_EAST.wav", 0xAAAAAAAA, unmoved},
		{"20270304_050607T.WAV", 0, unmoved},
		{"20270304_050607T.WAV", 1<<32 - 1, unmoved},
		{"20270304_050607T.WAV", 125, 6 * time.Second},
		{"20270304_050607t (1).wav", 125, 6 * time.Second},
	} {
		sound := slices.Concat(noise(rate, 0, 0), quiet(c.digits), noise(2*rate, 0, 0, rate))
		file := recorderFile{bytes.NewReader(riff(pcm(1, 1, rate, 16), chunk("data", sound))), c.name}
		var got time.Duration
		for _, m := range messages(t, file, Config{Start: start, Sensors: []picker.Sensor{microphone("a")}}) {
			if ds, _ := (Decoder{}).Decode(sensorio.Raw{Bytes: m}); ds[0].Arrival != nil {
				got = ds[0].Time.Value.Sub(start)
			}
		}
		if (got - c.want).Abs() > time.Millisecond {
			t.Errorf("%s, digits %x: pulse after %s, want %s", c.name, c.digits, got, c.want)
		}
	}
}

// Would catch a shot that is dated too early by the audio that a triggered recorder omitted, and omitted audio that is
// not reported as a gap.
func TestLeftOut(t *testing.T) {
	const rate = 8000
	start := treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC))
	for name, before := range map[string][]byte{"as recorded": make([]byte, 24), "moved by an editor": nil} {
		sound := append(before, noise(2*rate, 0, 0, rate)...)
		sound = append(sound, quiet(250)...) // 64,000 frames: 8 s
		sound = append(append(sound, quiet(125)...), noise(2*rate, 0, 0, 800)...)
		file := riff(pcm(1, 1, rate, 16), trigger(), chunk("data", sound), chunk("LIST", []byte("behind")))
		shots, gaps := []time.Duration{}, []treaty.Gap{}
		for _, m := range messages(t, bytes.NewReader(file), Config{
			Start:   start,
			Sensors: []picker.Sensor{microphone("a")},
		}) {
			ds, err := Decoder{}.Decode(sensorio.Raw{Bytes: m})
			if err != nil {
				t.Fatal(err)
			}
			if g := ds[0].Gap; g != nil {
				gaps = append(gaps, *g)
			} else {
				shots = append(shots, ds[0].Time.Value.Sub(start)-time.Duration(len(before)/2)*time.Second/rate)
			}
		}
		if len(shots) != 2 || (shots[0]-time.Second).Abs() > time.Millisecond ||
			(shots[1]-14100*time.Millisecond).Abs() > time.Millisecond {
			t.Errorf("%s: shots after %v, want 1s and 14.1s", name, shots)
		}
		if len(gaps) != 1 || gaps[0].End.Sub(gaps[0].Begin) != 12*time.Second || gaps[0].Lost != 96_000 {
			t.Errorf("%s: %+v, want the 12 s that were left out", name, gaps)
		}
	}
	// Test a marker with an implausible count, and a file that ends with a marker.
	for blocks, want := range map[uint32]error{1 << 31: treaty.ErrMalformed, 1: io.EOF} {
		c := Cut(bytes.NewReader(riff(pcm(1, 1, rate, 16), trigger(), chunk("data", quiet(blocks)))), Config{
			Start:   start,
			Sensors: []picker.Sensor{microphone("a")},
		})
		_, err := c.Next()
		if blocks == 1 {
			_, err = c.Next() // read past the gap
		}
		if !errors.Is(err, want) {
			t.Errorf("%d blocks: %v, not %v", blocks, err, want)
		}
	}
}

// Would catch a file whose metadata or markers cause a panic, an endless loop, or a message that the decoder rejects.
func FuzzFile(f *testing.F) {
	f.Add("20260512_081500T.WAV", riff(pcm(1, 1, 8000, 16), trigger(), chunk("data", append(noise(2000, 0, 0, 1000),
		quiet(250)...))))
	f.Add("20260512_081500_250.wav", riff(chunk("LIST",
		[]byte("Recorded at 08:15:00.2 12/05/2026 (UTC+2) by AudioMoth"))))
	f.Add("a.wav", riff(chunk("bext", make([]byte, 602)), pcm(1, 1, 8000, 16), chunk("data", make([]byte, 8))))
	f.Fuzz(func(t *testing.T, name string, b []byte) {
		_, _, _ = StartOf(name, bytes.NewReader(b), localtime.Fixed(0))
		guest := microphone("a")
		c := Cut(bytes.NewReader(b), Config{Start: 1e18, Guest: &guest})
		for {
			p, err := c.Next()
			if err != nil {
				return
			}
			if ds, err := (Decoder{}).Decode(sensorio.Raw{Bytes: p.Bytes}); err != nil || ds[0].Check() != nil {
				t.Fatalf("%s: %v", p.Bytes[:min(300, len(p.Bytes))], err)
			}
		}
	})
}
