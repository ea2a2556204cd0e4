package pcap

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"

	"truceline/treaty"
)

const (
	// maxBlock bounds a packet with its framing, in bytes. tcpdump captures at most 262,144 bytes of a packet.
	maxBlock = 262_144 + 4096
	// maxInterfaces bounds the interfaces of one pcapng section.
	maxInterfaces = 1024
)

// A Frame is one captured packet.
type Frame struct {
	Number int         // the packet's number in the file, from 1
	Time   treaty.Time // 0 if the file gives no time
	Link   int         // the link-layer type: see www.tcpdump.org/linktypes.html
	Bytes  []byte      // valid until the next frame is read
	Whole  int         // the packet's original length, which exceeds len(Bytes) if it was truncated
}

// A captureInterface describes an interface of a pcapng section, or the only interface of a pcap file.
type captureInterface struct {
	link   int
	perSec uint64 // timestamp units per second
	offset int64  // seconds to add to each timestamp
}

// A frameReader reads the packets of a pcap or pcapng file.
type frameReader struct {
	r          *bufio.Reader
	order      binary.ByteOrder
	pcapng     bool
	interfaces []captureInterface
	buf        []byte
	read       int64
	packets    int
}

// IsCapture reports whether head begins with the magic number of pcap or pcapng.
func IsCapture(head []byte) bool {
	_, err := magicOf(head)
	return err == nil
}

const blockSection = 0x0a0d0d0a // the type of a pcapng section header; the same in both byte orders

// magicOf returns a frameReader for the format that the magic number in head identifies. For pcapng, the section header
// sets the byte order later.
func magicOf(head []byte) (f frameReader, err error) {
	if len(head) < 4 {
		return f, fmt.Errorf("%w: %d bytes are not a capture", treaty.ErrMalformed, len(head))
	}
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		switch order.Uint32(head) {
		case 0xa1b2c3d4:
			return frameReader{order: order, interfaces: []captureInterface{{perSec: 1e6}}}, nil
		case 0xa1b23c4d:
			return frameReader{order: order, interfaces: []captureInterface{{perSec: 1e9}}}, nil
		case blockSection:
			return frameReader{order: order, pcapng: true}, nil
		}
	}
	return f, fmt.Errorf("%w: it begins with %x: neither pcap nor pcapng", treaty.ErrMalformed, head[:4])
}

// openFrames identifies the format of r, and reads the file header if it is pcap.
func openFrames(r io.Reader) (*frameReader, error) {
	br := bufio.NewReaderSize(r, 64<<10)
	head, err := br.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	f, err := magicOf(head)
	if err != nil {
		return nil, err
	}
	f.r = br
	if f.pcapng {
		return &f, nil
	}
	h, err := f.take(24)
	if err != nil {
		return nil, fmt.Errorf("%w: the file header is cut off", treaty.ErrMalformed)
	}
	f.interfaces[0].link = int(f.order.Uint32(h[20:]) & 0xffff) // the upper bits describe the link layer's checksum
	return &f, nil
}

// take reads exactly n bytes, or returns ErrTorn if the file ends first. The caller must bound n.
func (f *frameReader) take(n int) ([]byte, error) {
	if cap(f.buf) < n {
		f.buf = make([]byte, n)
	}
	b := f.buf[:n]
	got, err := io.ReadFull(f.r, b)
	f.read += int64(got)
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF) && n > 0 {
		return nil, ErrTorn
	}
	return b, err
}

// next returns the next packet, or io.EOF.
func (f *frameReader) next() (Frame, error) {
	for {
		if _, err := f.r.Peek(1); err != nil {
			return Frame{}, err
		}
		var out Frame
		var err error
		if f.pcapng {
			out, err = f.block()
		} else {
			out, err = f.record()
		}
		if err != nil || out.Bytes != nil {
			return out, err
		}
	}
}

func (f *frameReader) malformed(format string, args ...any) error {
	return fmt.Errorf("%w: after packet %d: %s", treaty.ErrMalformed, f.packets, fmt.Sprintf(format, args...))
}

// packet counts a packet and returns its Frame. `units` is the packet's timestamp, in the resolution of the capture
// interface i.
func (f *frameReader) packet(i captureInterface, units uint64, whole uint32, b []byte) Frame {
	f.packets++
	return Frame{Number: f.packets, Time: i.time(units), Link: i.link, Bytes: b, Whole: int(whole)}
}

// maxSeconds is a Unix time in the year 2242. It keeps timestamps within the range of treaty.Time.
const maxSeconds = 1 << 33

// time converts a timestamp in the interface's units. It returns 0 if the result is out of range.
func (i captureInterface) time(units uint64) treaty.Time {
	sec, rest := units/i.perSec, units%i.perSec
	if sec > maxSeconds || int64(sec)+i.offset < 0 || int64(sec)+i.offset > maxSeconds {
		return 0
	}
	high, low := bits.Mul64(rest, 1e9)
	ns, _ := bits.Div64(high, low, i.perSec) // cannot overflow, because rest < perSec
	return treaty.Time((int64(sec)+i.offset)*1e9 + int64(ns))
}

// record reads one packet record of a pcap file.
func (f *frameReader) record() (Frame, error) {
	h, err := f.take(16)
	if err != nil {
		return Frame{}, err
	}
	sec, frac, size, whole := f.order.Uint32(h), f.order.Uint32(h[4:]), f.order.Uint32(h[8:]), f.order.Uint32(h[12:])
	if size > maxBlock {
		return Frame{}, f.malformed("a packet of %d bytes, at most %d: the file is damaged", size, maxBlock)
	}
	b, err := f.take(int(size))
	if err != nil {
		return Frame{}, err
	}
	return f.packet(f.interfaces[0], uint64(sec)*f.interfaces[0].perSec+uint64(frac), whole, b), nil
}
