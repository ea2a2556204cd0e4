package pcap

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
)

// The blocks of pcapng that are read, and the options.
const (
	blockInterface = 1
	blockOldPacket = 2
	blockSimple    = 3
	blockPacket    = 6

	optionEnd     = 0
	optionUnits   = 9  // if_tsresol
	optionSeconds = 14 // if_tsoffset
)

// block reads one block; a frame without bytes where it was none of a packet.
func (f *frames) block() (out Frame, err error) {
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
		return out, f.bad("a block of %d bytes: the file is damaged", size)
	}
	switch kind {
	case blockInterface, blockOldPacket, blockSimple, blockPacket:
	default: // names, statistics, keys: of any size
		n, err := io.CopyN(io.Discard, f.r, int64(size)-8)
		f.read += n
		if errors.Is(err, io.EOF) {
			err = ErrTorn
		}
		return out, err
	}
	if size > maxBlock {
		return out, f.bad("a block of %d bytes, at most %d", size, maxBlock)
	}
	b, err := f.take(int(size) - 8)
	if err != nil {
		return out, err
	}
	if f.order.Uint32(b[len(b)-4:]) != size {
		return out, f.bad("a block whose two lengths differ: the file is damaged")
	}
	if b = b[:len(b)-4]; kind == blockInterface {
		return out, f.addFace(b)
	}
	return f.packetBlock(kind, b)
}

// section begins again, perhaps in the other byte order.
func (f *frames) section(size [4]byte) error {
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
		return f.bad("a section without a byte order")
	}
	n := f.order.Uint32(size[:])
	if n < 28 || n%4 != 0 || n > maxBlock {
		return f.bad("a section's head of %d bytes", n)
	}
	if b, err = f.take(int(n) - 12); err != nil {
		return err
	}
	if major := f.order.Uint16(b); major != 1 {
		return f.bad("version %d of pcapng, only 1 is known", major)
	}
	f.faces = f.faces[:0]
	return nil
}

// addFace reads an interface description.
func (f *frames) addFace(b []byte) error {
	if len(b) < 8 || len(f.faces) == maxInterfaces {
		return f.bad("an interface without a description, or more than %d of them", maxInterfaces)
	}
	i := face{link: int(f.order.Uint16(b)), perSec: 1e6}
	for b = b[8:]; len(b) >= 4; {
		code, n := f.order.Uint16(b), int(f.order.Uint16(b[2:]))
		if b = b[4:]; code == optionEnd {
			break
		}
		if n > len(b) {
			return f.bad("an option of an interface that is longer than its block")
		}
		switch v := b[:n]; {
		case code == optionUnits && n == 1:
			per := math.Pow10(int(v[0]))
			if v[0]&0x80 != 0 {
				per = math.Exp2(float64(v[0] & 0x7f))
			}
			if per > 1e18 {
				return f.bad("an interface that counts 1/%g s", per)
			}
			i.perSec = uint64(per)
		case code == optionSeconds && n == 8:
			i.offset = int64(f.order.Uint64(v))
			if i.offset < -maxSeconds || i.offset > maxSeconds {
				return f.bad("an interface whose times begin %d s off", i.offset)
			}
		}
		b = b[min(len(b), (n+3)&^3):]
	}
	f.faces = append(f.faces, i)
	return nil
}

// packetBlock reads the three kinds of packet.
func (f *frames) packetBlock(kind uint32, b []byte) (Frame, error) {
	head, number := 20, uint32(0)
	if kind == blockSimple {
		head = 4
	}
	if len(b) < head {
		return Frame{}, f.bad("a packet's block is too short")
	}
	switch kind {
	case blockPacket:
		number = f.order.Uint32(b)
	case blockOldPacket:
		number = uint32(f.order.Uint16(b))
	}
	if int64(number) >= int64(len(f.faces)) {
		return Frame{}, f.bad("a packet of interface %d, which is not described", number)
	}
	i := f.faces[number]
	if kind == blockSimple { // it has no time
		whole := f.order.Uint32(b)
		out := f.packet(i, 0, whole, b[4:4+min(int64(whole), int64(len(b)-4))])
		out.Time = 0
		return out, nil
	}
	units := uint64(f.order.Uint32(b[4:]))<<32 | uint64(f.order.Uint32(b[8:]))
	size, whole := f.order.Uint32(b[12:]), f.order.Uint32(b[16:])
	if int64(size) > int64(len(b)-head) {
		return Frame{}, f.bad("a packet that is longer than its block")
	}
	return f.packet(i, units, whole, b[head:head+int(size)]), nil
}
