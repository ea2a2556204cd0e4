package exhibit

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
	"slices"
)

// readTIFFNumbers returns the wanted numeric tags of the first image in a TIFF or BigTIFF file. It exists because the
// library imagemeta reads neither BigTIFF nor long tags.
func readTIFFNumbers(r *io.SectionReader, wanted ...uint16) (map[uint16][]float64, error) {
	f := &tiffFile{r: r, order: binary.LittleEndian, offsetSize: 4}
	if string(f.bytes(0, 2)) == "MM" {
		f.order = binary.BigEndian
	}
	const bigTIFF = 43
	countSize := uint64(2)
	if f.unsigned(2, 2) == bigTIFF {
		countSize, f.offsetSize = 8, 8
	}
	directory := f.unsigned(f.offsetSize, f.offsetSize)
	tags := map[uint16][]float64{}
	for i := range min(f.unsigned(directory, countSize), math.MaxUint16) {
		entry := directory + countSize + i*(4+2*f.offsetSize)
		if tag := uint16(f.unsigned(entry, 2)); slices.Contains(wanted, tag) && tags[tag] == nil {
			tags[tag] = f.numbers(entry)
		}
	}
	return tags, f.err
}

// A tiffFile reads numbers from a TIFF file. After its first error, all reads return zeros.
type tiffFile struct {
	r          *io.SectionReader
	order      binary.ByteOrder
	offsetSize uint64
	err        error
}

func (f *tiffFile) bytes(at, size uint64) []byte {
	b := make([]byte, size)
	if f.err != nil {
		return b
	}
	if n, _ := f.r.ReadAt(b, int64(at)); n < len(b) {
		f.err = errors.New("the file is truncated")
	}
	return b
}

func (f *tiffFile) unsigned(at, size uint64) uint64 {
	switch b := f.bytes(at, size); size {
	case 1:
		return uint64(b[0])
	case 2:
		return uint64(f.order.Uint16(b))
	case 4:
		return uint64(f.order.Uint32(b))
	default:
		return f.order.Uint64(b)
	}
}

// numbers returns the values of a directory's entry, the bytes of a text, or nil for any other type.
func (f *tiffFile) numbers(entry uint64) (values []float64) {
	const ascii, short, long, double, long8 = 2, 3, 4, 12, 16
	kind, count := f.unsigned(entry+2, 2), f.unsigned(entry+4, f.offsetSize)
	size := map[uint64]uint64{ascii: 1, short: 2, long: 4, double: 8, long8: 8}[kind]
	if size == 0 || count > 6*maxVertices {
		return nil
	}
	at := entry + 4 + f.offsetSize
	if count*size > f.offsetSize {
		at = f.unsigned(at, f.offsetSize)
	}
	for i := range count {
		if bits := f.unsigned(at+i*size, size); kind == double {
			values = append(values, math.Float64frombits(bits))
		} else {
			values = append(values, float64(bits))
		}
	}
	return values
}
