package sac

import (
	"encoding/binary"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/recordings"
	"truceline/treaty"
)

// realFile returns a third-party recording: 20 minutes at 100 Hz from an infrasound element in Utah.
func realFile(t testing.TB) []byte {
	b, err := os.ReadFile(recordings.Path(t, "infrasound_hrr5/YJ.BRP1..EDF.SAC"))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// turned returns the same file in the opposite byte order.
func turned(b []byte) []byte {
	b = slices.Clone(b)
	for i := 0; i+4 <= len(b); i += 4 {
		if i < stringsAt || i >= headerBytes {
			slices.Reverse(b[i : i+4])
		}
	}
	return b
}

// Would catch a real file that is read with a wrong channel, start time or samples.
func TestReal(t *testing.T) {
	b := realFile(t)
	for name, b := range map[string][]byte{"little endian": b, "big endian": turned(b)} {
		got, err := Decode(b)
		if err != nil || !Begins(b) {
			t.Fatal(name, err)
		}
		start := treaty.TimeOf(time.Date(2012, 4, 9, 18, 0, 0, 8_300_000, time.UTC))
		if got.Channel.String() != "FDSN:YJ_BRP1__E_D_F" || got.Rate != 100 || len(got.Samples) != 120_000 ||
			got.Start != start {
			t.Errorf("%s: %s at %v Hz, %d samples from %s", name, got.Channel, got.Rate, len(got.Samples), got.Start)
		}
		low, high := slices.Min(got.Samples), slices.Max(got.Samples)
		if float64(low) != -32800 || float64(high) != 60082 { // the extremes stated in the file's header
			t.Errorf("%s: samples from %v to %v", name, low, high)
		}
	}
}

// Would catch a file that is accepted although it is truncated, is a spectrum, or lacks a time or a channel name.
func TestRefused(t *testing.T) {
	good := realFile(t)
	le := binary.LittleEndian
	for want, change := range map[string]func(b []byte) []byte{
		"no header":         func(b []byte) []byte { return b[:headerBytes-1] },
		"there is room for": func(b []byte) []byte { return b[:len(b)-1] },
		"no evenly sampled": func(b []byte) []byte { le.PutUint32(b[integersAt+4*15:], 2); return b },
		"the start time is missing": func(b []byte) []byte {
			le.PutUint32(b[integersAt:],
				uint32(math.MaxUint32-12344))
			return b
		},
		"do not name":        func(b []byte) []byte { copy(b[stringsAt+8*20:], unknown+"  "); return b },
		"samples, and there": func(b []byte) []byte { le.PutUint32(b[integersAt+4*9:], math.MaxInt32); return b },
	} {
		if _, err := Decode(change(slices.Clone(good))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, not %q", err, want)
		}
	}
}

// Would catch a panic on arbitrary input.
func FuzzDecode(f *testing.F) {
	b := make([]byte, headerBytes+8)
	le := binary.LittleEndian
	le.PutUint32(b, math.Float32bits(0.01))
	for i, v := range map[int]uint32{0: 2026, 1: 175, 6: 6, 9: 2, 15: 1, 35: 1} {
		le.PutUint32(b[integersAt+4*i:], v)
	}
	copy(b[stringsAt:], "AAA     ")
	copy(b[stringsAt+8*20:], "HHZ     UA      ")
	if _, err := Decode(b); err != nil {
		f.Fatal(err)
	}
	f.Add(b)
	f.Add(turned(b))
	f.Fuzz(func(t *testing.T, b []byte) {
		got, err := Decode(b)
		if err == nil && (len(got.Samples) == 0 || !(got.Rate >= 0)) {
			t.Errorf("%+v", got)
		}
	})
}
