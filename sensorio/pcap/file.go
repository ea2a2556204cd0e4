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
	// maxBlock bounds a packet with what is around it: tcpdump captures at most 262,144 bytes of one.
	maxBlock = 262_144 + 4096
	// maxInterfaces bounds those of one section.
	maxInterfaces = 1024
)

// Frame is one packet as it was captured.
type Frame struct {
	Number int         // in the file, from 1
	Time   treaty.Time // 0: the file does not say
	Link   int         // LINKTYPE, www.tcpdump.org/linktypes.html
	Bytes  []byte      // valid until the next one is read
	Whole  int         // its length on the wire
}

// face is an interface of a pcapng section, or that of a pcap file.
type face struct {
	link   int
	perSec uint64 // units of time in a second
	offset int64  // seconds to add
}

// frames reads a file of either form.
type frames struct {
	r     *bufio.Reader
	order binary.ByteOrder
	ng    bool
	faces []face
	buf   []byte
	read  int64
	n     int
}

// IsCapture reports whether a file that begins so is a capture.
func IsCapture(head []byte) bool {
	_, err := magicOf(head)
	return err == nil
}

const blockSection = 0x0a0d0d0a // reads the same in either order

// magicOf tells the form of a file; a pcapng section tells its byte order later.
func magicOf(head []byte) (f frames, err error) {
	if len(head) < 4 {
		return f, fmt.Errorf("%w: %d bytes are not a capture", treaty.ErrMalformed, len(head))
	}
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		switch order.Uint32(head) {
		case 0xa1b2c3d4:
			return frames{order: order, faces: []face{{perSec: 1e6}}}, nil
		case 0xa1b23c4d:
			return frames{order: order, faces: []face{{perSec: 1e9}}}, nil
		case blockSection:
			return frames{order: order, ng: true}, nil
		}
	}
	return f, fmt.Errorf("%w: it begins with %x: neither pcap nor pcapng", treaty.ErrMalformed, head[:4])
}

// openFrames reads the head of a file.
func openFrames(r io.Reader) (*frames, error) {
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
	if f.ng {
		return &f, nil
	}
	h, err := f.take(24)
	if err != nil {
		return nil, fmt.Errorf("%w: its head is cut off", treaty.ErrMalformed)
	}
	f.faces[0].link = int(f.order.Uint32(h[20:]) & 0xffff) // above it are flags of the frame check sequence
	return &f, nil
}

// take reads n bytes, which a caller has bounded; ErrTorn: the file has fewer.
func (f *frames) take(n int) ([]byte, error) {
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

// next is the next packet, or io.EOF.
func (f *frames) next() (Frame, error) {
	for {
		if _, err := f.r.Peek(1); err != nil {
			return Frame{}, err
		}
		var out Frame
		var err error
		if f.ng {
			out, err = f.block()
		} else {
			out, err = f.record()
		}
		if err != nil || out.Bytes != nil {
			return out, err
		}
	}
}

func (f *frames) bad(format string, args ...any) error {
	return fmt.Errorf("%w: behind packet %d: %s", treaty.ErrMalformed, f.n, fmt.Sprintf(format, args...))
}

// packet is a frame with the next number.
func (f *frames) packet(i face, units uint64, whole uint32, b []byte) Frame {
	f.n++
	return Frame{Number: f.n, Time: i.time(units), Link: i.link, Bytes: b, Whole: int(whole)}
}

// maxSeconds is the year 2242: times beyond do not fit treaty.Time.
const maxSeconds = 1 << 33

// time is 0 where it is beyond what a time can be.
func (i face) time(units uint64) treaty.Time {
	sec, rest := units/i.perSec, units%i.perSec
	if sec > maxSeconds || int64(sec)+i.offset < 0 || int64(sec)+i.offset > maxSeconds {
		return 0
	}
	high, low := bits.Mul64(rest, 1e9)
	ns, _ := bits.Div64(high, low, i.perSec) // rest is less than perSec
	return treaty.Time((int64(sec)+i.offset)*1e9 + int64(ns))
}

// record reads a packet of a pcap file.
func (f *frames) record() (Frame, error) {
	h, err := f.take(16)
	if err != nil {
		return Frame{}, err
	}
	sec, frac, size, whole := f.order.Uint32(h), f.order.Uint32(h[4:]), f.order.Uint32(h[8:]), f.order.Uint32(h[12:])
	if size > maxBlock {
		return Frame{}, f.bad("one of %d bytes, at most %d: the file is damaged", size, maxBlock)
	}
	b, err := f.take(int(size))
	if err != nil {
		return Frame{}, err
	}
	return f.packet(f.faces[0], uint64(sec)*f.faces[0].perSec+uint64(frac), whole, b), nil
}
