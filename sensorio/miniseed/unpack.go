package miniseed

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"
)

// unpackFixed appends n fixed-width samples from b to s. The caller has checked that b is long enough.
func unpackFixed(s *Samples, b []byte, e Encoding, n int, little bool) {
	order := binary.ByteOrder(binary.BigEndian)
	if little {
		order = binary.LittleEndian
	}
	switch e {
	case Int16:
		s.Ints = slices.Grow(s.Ints, n)
		for i := range n {
			s.Ints = append(s.Ints, int32(int16(order.Uint16(b[2*i:]))))
		}
	case Int32:
		s.Ints = slices.Grow(s.Ints, n)
		for i := range n {
			s.Ints = append(s.Ints, int32(order.Uint32(b[4*i:])))
		}
	case Float32:
		s.Floats = slices.Grow(s.Floats, n)
		for i := range n {
			s.Floats = append(s.Floats, math.Float32frombits(order.Uint32(b[4*i:])))
		}
	case Float64:
		s.Doubles = slices.Grow(s.Doubles, n)
		for i := range n {
			s.Doubles = append(s.Doubles, math.Float64frombits(order.Uint64(b[8*i:])))
		}
	}
}

// Steim compression stores the differences between consecutive samples in a sequence of frames (SEED manual, appendix
// B). A frame has 16 words of 4 bytes. Word 0 holds 16 two-bit codes, which give the layout of each word. Words 1 and 2
// of the first frame hold the first and the last sample. All other words hold differences.
const (
	frameSize  = 64
	frameWords = 16
)

// steimCapacity returns the most samples that n bytes of Steim-compressed data can hold, if each 32-bit word holds
// perWord differences between samples.
func steimCapacity(n, perWord int) int {
	frames := n / frameSize
	if frames == 0 {
		return 0
	}
	return (frames*(frameWords-1) - 2) * perWord
}

// unpackSteim decompresses n samples from b, which holds Steim frames of differences between samples, and appends them
// to dst.
func unpackSteim(dst []int32, b []byte, n int, little bool, e Encoding) ([]int32, error) {
	if n == 0 {
		return dst, nil
	}
	dst = slices.Grow(dst, n)
	base := len(dst)
	dst = dst[:base+n]
	out := dst[base:]
	var first, last, x int32
	var d [7]int32
	done := 0
	for f := 0; done < n; f++ {
		if len(b) < frameSize {
			return dst[:base], malformed("the frames end after %d of %d samples", done, n)
		}
		words := b[:frameSize:frameSize]
		b = b[frameSize:]
		codes, w := word(words, little), 1
		if f == 0 {
			first, last = int32(word(words[4:], little)), int32(word(words[8:], little))
			w = 3
		}
		for ; w < frameWords && done < n; w++ {
			code := codes >> (30 - 2*w) & 3
			if code == 0 {
				continue
			}
			v, k := word(words[4*w:], little), 0
			if little {
				v = swapLittleEndian(v, code, e)
			}
			if e == Steim1 {
				k = unpackSteim1(&d, code, v)
			} else {
				k = unpackSteim2(&d, code, v)
			}
			if k == 0 {
				return dst[:base], malformed("frame %d, word %d: no such division of a word", f, w)
			}
			// The first difference is relative to the previous record. Start x so that adding that difference gives the
			// stated first sample.
			if done == 0 {
				x = first - d[0]
			}
			for i := 0; i < k && done < n; i++ {
				x += d[i]
				out[done] = x
				done++
			}
		}
	}
	if x != last {
		return dst[:base], malformed("the last sample is %d, the first frame says %d", x, last)
	}
	return dst, nil
}

func word(b []byte, little bool) uint32 {
	if little {
		return binary.LittleEndian.Uint32(b)
	}
	return binary.BigEndian.Uint32(b)
}

// swapLittleEndian reorders the differences in a Steim-compressed word that was read as a little-endian number, so that
// the earliest is in the highest bits. The function is its own inverse.
//
// Only words of 8-bit differences, and of 16-bit differences in Steim 1, need this. For those, little-endian writers
// keep the differences in time order, and swap only the bytes within each difference.
func swapLittleEndian(v, code uint32, e Encoding) uint32 {
	switch {
	case code == 1:
		return bits.ReverseBytes32(v)
	case code == 2 && e == Steim1:
		return bits.RotateLeft32(v, 16)
	}
	return v
}

// unpackSteim1 stores in d the differences between samples that the compressed word w holds, and returns their number.
// Code 1 means four differences of 8 bits, code 2 means two of 16 bits, and code 3 means one of 32 bits.
func unpackSteim1(d *[7]int32, code, w uint32) int {
	switch code {
	case 1:
		d[0], d[1], d[2], d[3] = int32(w)>>24, int32(w<<8)>>24, int32(w<<16)>>24, int32(w<<24)>>24
		return 4
	case 2:
		d[0], d[1] = int32(w)>>16, int32(w<<16)>>16
		return 2
	}
	d[0] = int32(w)
	return 1
}

// unpackSteim2 stores the differences of word w in d, and returns their number, or 0 for an invalid layout. Code 1
// means four differences of 8 bits. Otherwise the word's two highest bits select the layout: 1 x 30, 2 x 15 or 3 x 10
// bits for code 2, and 5 x 6, 6 x 5 or 7 x 4 bits for code 3.
func unpackSteim2(d *[7]int32, code, w uint32) int {
	if code == 1 {
		return unpackSteim1(d, code, w)
	}
	switch code<<2 | w>>30 {
	case 2<<2 | 1:
		d[0] = int32(w<<2) >> 2
		return 1
	case 2<<2 | 2:
		d[0], d[1] = int32(w<<2)>>17, int32(w<<17)>>17
		return 2
	case 2<<2 | 3:
		d[0], d[1], d[2] = int32(w<<2)>>22, int32(w<<12)>>22, int32(w<<22)>>22
		return 3
	case 3 << 2:
		d[0], d[1], d[2], d[3], d[4] = int32(w<<2)>>26, int32(w<<8)>>26, int32(w<<14)>>26, int32(w<<20)>>26,
			int32(w<<26)>>26
		return 5
	case 3<<2 | 1:
		d[0], d[1], d[2] = int32(w<<2)>>27, int32(w<<7)>>27, int32(w<<12)>>27
		d[3], d[4], d[5] = int32(w<<17)>>27, int32(w<<22)>>27, int32(w<<27)>>27
		return 6
	case 3<<2 | 2:
		d[0], d[1], d[2], d[3] = int32(w<<4)>>28, int32(w<<8)>>28, int32(w<<12)>>28, int32(w<<16)>>28
		d[4], d[5], d[6] = int32(w<<20)>>28, int32(w<<24)>>28, int32(w<<28)>>28
		return 7
	}
	return 0
}
