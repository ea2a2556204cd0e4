package miniseed

import (
	"encoding/binary"
	"fmt"
	"math"

	"truceline/treaty"
)

// packFixed writes as many samples of a fixed width as fit into b and returns how many.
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

// division is one way to divide a Steim word: count differences of width bits each, under code in the frame's first
// word and, for Steim 2, sub in the two highest bits of the word itself.
type division struct {
	count, width int
	code, sub    uint32
	inWord       bool
}

// The divisions from the densest on, as unpackSteim1 and unpackSteim2 read them.
var (
	steim1Divisions = []division{{4, 8, 1, 0, false}, {2, 16, 2, 0, false}, {1, 32, 3, 0, false}}
	steim2Divisions = []division{
		{7, 4, 3, 2, true},
		{6, 5, 3, 1, true},
		{5, 6, 3, 0, true},
		{4, 8, 1, 0, false},
		{3, 10, 2, 3, true},
		{2, 15, 2, 2, true},
		{1, 30, 2, 1, true},
	}
)

// packSteim writes as many samples as fit into the frames of b, and returns how many samples and how many bytes.
func packSteim(b []byte, x []int32, e Encoding, little bool) (samples, size int, err error) {
	divisions := steim1Divisions
	if e == Steim2 {
		divisions = steim2Divisions
	}
	put := binary.BigEndian.PutUint32
	if little {
		put = binary.LittleEndian.PutUint32
	}
	for ; samples < len(x) && size+frame <= len(b); size += frame {
		f := b[size : size+frame]
		clear(f)
		codes, w := uint32(0), 1
		if size == 0 {
			w = 3
		}
		for ; w < frameWords && samples < len(x); w++ {
			d, ok := divide(x, samples, divisions)
			if !ok {
				return 0, 0, fmt.Errorf("miniSEED: the step to sample %d does not fit 30 bits, the most that steim2 holds: use int32 or steim1", samples)
			}
			v := uint32(0)
			for range d.count {
				v = v<<d.width | uint32(step(x, samples))&uint32(1<<d.width-1)
				samples++
			}
			if d.inWord {
				v |= d.sub << 30
			}
			if little {
				v = inOrder(v, d.code, e)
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

// step is the difference before sample i; the one before the first is not known here and written as 0, which no reader
// uses.
func step(x []int32, i int) int32 {
	if i == 0 {
		return 0
	}
	return x[i] - x[i-1]
}

// divide is the densest division that the steps from sample i on fit into.
func divide(x []int32, i int, divisions []division) (division, bool) {
next:
	for _, d := range divisions {
		if d.count > len(x)-i {
			continue
		}
		for k := range d.count {
			if v := step(x, i+k); v != v<<(32-d.width)>>(32-d.width) {
				continue next
			}
		}
		return d, true
	}
	return division{}, false
}

// pack writes samples in the header's encoding into b and returns how many, and how many bytes they take.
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

// check reports whether the samples are of the encoding's kind.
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
		return fmt.Errorf("miniSEED: %s is not written here", e)
	}
	if have == 0 || have != s.Len() {
		return fmt.Errorf("%w: miniSEED: samples of the kind that %s packs, and no others, are needed",
			treaty.ErrMalformed, e)
	}
	return nil
}
