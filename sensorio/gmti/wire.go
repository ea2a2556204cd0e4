package gmti

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"

	"truceline/treaty"
)

// The standard's binary angles, which are integer fractions of a turn (AEDP-7 annex C). The range of a signed angle
// (SA) is -90 to 90 degrees, in two's complement. The range of an unsigned angle (BA) is 0 to 360 degrees.
type (
	SA16 int16
	BA16 uint16
	SA32 int32
	BA32 uint32
)

// Degrees returns the angle in degrees, in [-90, 90).
func (a SA16) Degrees() float64 { return float64(a) * 180 / (1 << 16) }

// Degrees returns the angle in degrees, in [0, 360).
func (a BA16) Degrees() float64 { return float64(a) * 360 / (1 << 16) }

// E7 returns the angle as a latitude in 1e-7 degree.
func (a SA32) E7() int64 { return shift32(int64(a) * 180e7) }

// E7 returns the angle as a longitude in 1e-7 degree, between -180 and 180 degrees.
func (a BA32) E7() int64 { return shift32(int64(int32(a)) * 360e7) }

// Latitude returns the binary angle nearest to a latitude in 1e-7 degree.
func Latitude(e7 int64) SA32 { return SA32(min(math.Round(float64(e7)*(1<<32)/180e7), math.MaxInt32)) }

// Longitude returns the binary angle nearest to a longitude in 1e-7 degree.
func Longitude(e7 int64) BA32 { return BA32(int64(math.Round(float64(e7) * (1 << 32) / 360e7))) }

// shift32 divides by 2^32 and rounds.
func shift32(v int64) int64 { return (v + 1<<31) >> 32 }

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: STANAG 4607: %s", treaty.ErrMalformed, fmt.Sprintf(format, args...))
}

// A wire decodes fields from b or, if `write` is set, encodes them and appends them to b. Each segment of a packet
// lists its fields once for both directions, so that reading and writing cannot disagree.
type wire struct {
	b         []byte
	write     bool
	truncated bool // a read went past the end of b
}

// A fixedText is a text field of n bytes, padded with spaces.
type fixedText struct {
	s *string
	n int
}

// take consumes and returns the next n bytes. If fewer remain, it sets w.truncated and returns zeros.
func (w *wire) take(n int) []byte {
	if len(w.b) < n {
		w.b, w.truncated = nil, true
		return make([]byte, n)
	}
	b := w.b[:n]
	w.b = w.b[n:]
	return b
}

// all reads or writes each field. A field is a pointer to an integer, which is encoded big-endian, or a fixedText.
func (w *wire) all(fields ...any) {
	for _, f := range fields {
		w.one(f)
	}
}

func (w *wire) one(field any) {
	switch f := field.(type) {
	case *uint8:
		num(w, f, 1)
	case *int8:
		num(w, f, 1)
	case *uint16:
		num(w, f, 2)
	case *int16:
		num(w, f, 2)
	case *SA16:
		num(w, f, 2)
	case *BA16:
		num(w, f, 2)
	case *uint32:
		num(w, f, 4)
	case *int32:
		num(w, f, 4)
	case *SA32:
		num(w, f, 4)
	case *BA32:
		num(w, f, 4)
	case *Mask:
		num(w, f, 8)
	case fixedText:
		if w.write {
			w.b = append(w.b, (*f.s + strings.Repeat(" ", f.n))[:f.n]...)
			return
		}
		*f.s = strings.TrimRight(string(w.take(f.n)), " \x00")
	default:
		panic(fmt.Sprintf("gmti: unsupported field type %T", field))
	}
}

func num[T ~uint8 | ~int8 | ~uint16 | ~int16 | ~uint32 | ~int32 | ~uint64](w *wire, v *T, size int) {
	var b [8]byte
	if w.write {
		binary.BigEndian.PutUint64(b[:], uint64(*v))
		w.b = append(w.b, b[8-size:]...)
		return
	}
	copy(b[8-size:], w.take(size))
	*v = T(binary.BigEndian.Uint64(b[:]))
}
