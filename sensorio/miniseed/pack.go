package miniseed

import (
	"encoding/binary"
	"fmt"
	"math"

	"truceline/treaty"
)

// packFixed writes as many fixed-width samples as fit into b, and returns their number.
func packFixed(b []byte, e Encoding, s Samples, little bool) (int, error) {
	order := binary.ByteOrder(binary.BigEndian)
	if little {
		order = binary.LittleEndian
	}
	n := min(e.capacity(len(b)), s.Len())
	for i := range n {
		switch e {
		case Int16:
			if v := s.Ints[i]; v != int32(int16(v)) {
				return 0, fmt.Errorf("miniSEED: sample %d is %d, which does not fit int16: use int32 or steim2", i, v)
			}
			order.PutUint16(b[2*i:], uint16(s.Ints[i]))
		case Int32:
			order.PutUint32(b[4*i:], uint32(s.Ints[i]))
		case Float32:
			order.PutUint32(b[4*i:], math.Float32bits(s.Floats[i]))
		case Float64:
			order.PutUint64(b[8*i:], math.Float64bits(s.Doubles[i]))
		}
	}
	return n, nil
}

// A wordLayout is one way in which Steim compression packs differences between samples into a 32-bit word. The word
// holds `count` differences of `width` bits each. `code` is the layout's two-bit code, which is stored in the first
// word of each 64-byte frame.
//
// In Steim 2 several layouts share a code. For those layouts hasDnib is set, and the word's own two highest bits hold a
// second code, `dnib` ("decode nibble"), which tells the layouts apart.
type wordLayout struct {
	count, width int
	code, dnib   uint32
	hasDnib      bool
}

// The ways in which Steim 1 and Steim 2 compression pack differences into a word, densest first. They match
// unpackSteim1 and unpackSteim2.
var (
	steim1Layouts = []wordLayout{{4, 8, 1, 0, false}, {2, 16, 2, 0, false}, {1, 32, 3, 0, false}}
	steim2Layouts = []wordLayout{
		{7, 4, 3, 2, true},
		{6, 5, 3, 1, true},
		{5, 6, 3, 0, true},
		{4, 8, 1, 0, false},
		{3, 10, 2, 3, true},
		{2, 15, 2, 2, true},
		{1, 30, 2, 1, true},
	}
)

// packSteim compresses as many samples as fit into b, as Steim frames of differences. It returns the numbers of samples
// and bytes written.
func packSteim(b []byte, x []int32, e Encoding, little bool) (samples, size int, err error) {
	divisions := steim1Layouts
	if e == Steim2 {
		divisions = steim2Layouts
	}
	put := binary.BigEndian.PutUint32
	if little {
		put = binary.LittleEndian.PutUint32
	}
	for ; samples < len(x) && size+frameSize <= len(b); size += frameSize {
		f := b[size : size+frameSize]
		clear(f)
		codes, w := uint32(0), 1
		if size == 0 {
			w = 3
		}
		for ; w < frameWords && samples < len(x); w++ {
			d, ok := densestLayout(x, samples, divisions)
			if !ok {
				return 0, 0, fmt.Errorf("miniSEED: the difference to sample %d does not fit 30 bits, "+
					"the most that steim2 holds: use int32 or steim1", samples)
			}
			v := uint32(0)
			for range d.count {
				v = v<<d.width | uint32(difference(x, samples))&uint32(1<<d.width-1)
				samples++
			}
			if d.hasDnib {
				v |= d.dnib << 30
			}
			if little {
				v = swapLittleEndian(v, d.code, e)
			}
			put(f[4*w:], v)
			codes |= d.code << (30 - 2*w)
		}
		put(f, codes)
	}
	if samples > 0 {
		put(b[4:], uint32(x[0]))
		put(b[8:], uint32(x[samples-1]))
	}
	return samples, size, nil
}

// difference returns x[i] - x[i-1]. For the first sample it returns 0, because its predecessor is unknown; readers
// ignore that difference.
func difference(x []int32, i int) int32 {
	if i == 0 {
		return 0
	}
	return x[i] - x[i-1]
}

// densestLayout returns the layout that packs the most differences into one word, starting at sample i. The result is
// false if no layout can hold the next difference.
func densestLayout(x []int32, i int, divisions []wordLayout) (wordLayout, bool) {
next:
	for _, d := range divisions {
		if d.count > len(x)-i {
			continue
		}
		for k := range d.count {
			if v := difference(x, i+k); v != v<<(32-d.width)>>(32-d.width) {
				continue next
			}
		}
		return d, true
	}
	return wordLayout{}, false
}

// pack writes as many samples as fit into b in encoding e, and returns the numbers of samples and bytes written.
func pack(b []byte, e Encoding, s Samples, little bool) (n, size int, err error) {
	if err := s.check(e); err != nil {
		return 0, 0, err
	}
	switch e {
	case Steim1, Steim2:
		return packSteim(b, s.Ints, e, little)
	}
	n, err = packFixed(b, e, s, little)
	return n, n * e.width(), err
}

func (e Encoding) width() int {
	switch e {
	case Int16:
		return 2
	case Float64:
		return 8
	}
	return 4
}

// check returns an error unless s is not empty and holds only the sample type that e encodes.
func (s Samples) check(e Encoding) error {
	var have int
	switch e {
	case Float32:
		have = len(s.Floats)
	case Float64:
		have = len(s.Doubles)
	case Int16, Int32, Steim1, Steim2:
		have = len(s.Ints)
	default:
		return fmt.Errorf("miniSEED: %s is not supported for writing", e)
	}
	if have == 0 || have != s.Len() {
		return fmt.Errorf("%w: miniSEED: the samples are empty, or not all of the kind that %s packs",
			treaty.ErrMalformed, e)
	}
	return nil
}
