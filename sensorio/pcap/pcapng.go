package pcap

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
)

// The pcapng block types and interface options that this package reads.
const (
	blockInterface = 1
	blockOldPacket = 2
	blockSimple    = 3
	blockPacket    = 6

	optionEnd     = 0
	optionUnits   = 9  // if_tsresol
	optionSeconds = 14 // if_tsoffset
)

// block reads one pcapng block. If the block is not a packet, the returned Frame has nil Bytes.
func (f *frameReader) block() (out Frame, err error) {
	h, err := f.take(8)
	if err != nil {
		return out, err
	}
	kind := f.order.Uint32(h)
	if kind == blockSection {
		return out, f.section([4]byte(h[4:8]))
	}
	size := f.order.Uint32(h[4:])
	if size < 12 || size%4 != 0 {
		return out, f.malformed("a block of %d bytes: the file is damaged", size)
	}
	switch kind {
	case blockInterface, blockOldPacket, blockSimple, blockPacket:
	default: // skip other blocks, such as names, statistics and keys, whatever their size
		n, err := io.CopyN(io.Discard, f.r, int64(size)-8)
		f.read += n
		if errors.Is(err, io.EOF) {
			err = ErrTorn
		}
		return out, err
	}
	if size > maxBlock {
		return out, f.malformed("a block of %d bytes, at most %d", size, maxBlock)
	}
	b, err := f.take(int(size) - 8)
	if err != nil {
		return out, err
	}
	if f.order.Uint32(b[len(b)-4:]) != size {
		return out, f.malformed("a block whose two lengths differ: the file is damaged")
	}
	if b = b[:len(b)-4]; kind == blockInterface {
		return out, f.addInterface(b)
	}
	return f.packetBlock(kind, b)
}

// section reads the rest of a section header block, which sets the byte order and resets the interfaces.
func (f *frameReader) section(size [4]byte) error {
	b, err := f.take(4)
	if err != nil {
		return err
	}
	switch uint32(0x1a2b3c4d) {
	case binary.LittleEndian.Uint32(b):
		f.order = binary.LittleEndian
	case binary.BigEndian.Uint32(b):
		f.order = binary.BigEndian
	default:
		return f.malformed("a section without a byte order")
	}
	n := f.order.Uint32(size[:])
	if n < 28 || n%4 != 0 || n > maxBlock {
		return f.malformed("a section header of %d bytes is invalid", n)
	}
	if b, err = f.take(int(n) - 12); err != nil {
		return err
	}
	if major := f.order.Uint16(b); major != 1 {
		return f.malformed("version %d of pcapng, only 1 is known", major)
	}
	f.interfaces = f.interfaces[:0]
	return nil
}

// addInterface parses an interface description block.
func (f *frameReader) addInterface(b []byte) error {
	if len(b) < 8 || len(f.interfaces) == maxInterfaces {
		return f.malformed("an interface without a description, or more than %d of them", maxInterfaces)
	}
	i := captureInterface{link: int(f.order.Uint16(b)), perSec: 1e6}
	for b = b[8:]; len(b) >= 4; {
		code, n := f.order.Uint16(b), int(f.order.Uint16(b[2:]))
		if b = b[4:]; code == optionEnd {
			break
		}
		if n > len(b) {
			return f.malformed("an option of an interface that is longer than its block")
		}
		switch v := b[:n]; {
		case code == optionUnits && n == 1:
			per := math.Pow10(int(v[0]))
			if v[0]&0x80 != 0 {
				per = math.Exp2(float64(v[0] & 0x7f))
			}
			if per > 1e18 {
				return f.malformed("an interface that counts 1/%g s: the resolution is too fine", per)
			}
			i.perSec = uint64(per)
		case code == optionSeconds && n == 8:
			i.offset = int64(f.order.Uint64(v))
			if i.offset < -maxSeconds || i.offset > maxSeconds {
				return f.malformed("an interface whose times begin %d s off", i.offset)
			}
		}
		b = b[min(len(b), (n+3)&^3):]
	}
	f.interfaces = append(f.interfaces, i)
	return nil
}

// packetBlock parses an enhanced, simple or obsolete packet block.
func (f *frameReader) packetBlock(kind uint32, b []byte) (Frame, error) {
	head, number := 20, uint32(0)
	if kind == blockSimple {
		head = 4
	}
	if len(b) < head {
		return Frame{}, f.malformed("a packet's block is too short")
	}
	switch kind {
	case blockPacket:
		number = f.order.Uint32(b)
	case blockOldPacket:
		number = uint32(f.order.Uint16(b))
	}
	if int64(number) >= int64(len(f.interfaces)) {
		return Frame{}, f.malformed("a packet of interface %d, which is not described", number)
	}
	i := f.interfaces[number]
	if kind == blockSimple { // a simple packet block has no timestamp
		whole := f.order.Uint32(b)
		out := f.packet(i, 0, whole, b[4:4+min(int64(whole), int64(len(b)-4))])
		out.Time = 0
		return out, nil
	}
	units := uint64(f.order.Uint32(b[4:]))<<32 | uint64(f.order.Uint32(b[8:]))
	size, whole := f.order.Uint32(b[12:]), f.order.Uint32(b[16:])
	if int64(size) > int64(len(b)-head) {
		return Frame{}, f.malformed("a packet that is longer than its block")
	}
	return f.packet(i, units, whole, b[head:head+int(size)]), nil
}
