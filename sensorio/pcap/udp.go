package pcap

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/netip"

	"truceline/treaty"
)

// Datagram is one of UDP.
type Datagram struct {
	Number   int         // of its packet in the file, from 1
	Time     treaty.Time // when it was captured; 0: the file does not say
	From, To netip.AddrPort
	Payload  []byte // valid until the next one is read
}

// PacketError is why one packet is not a datagram; the next may be one.
type PacketError struct {
	Number int
	err    error
}

func (e *PacketError) Error() string { return fmt.Sprintf("packet %d: %v", e.Number, e.err) }
func (e *PacketError) Unwrap() error { return e.err }

var (
	// ErrFragment: part of a datagram that was sent in several packets.
	ErrFragment = fmt.Errorf("%w: a fragment of a datagram: fragments are not reassembled; "+
		"let the sensor send smaller ones", treaty.ErrMalformed)
	// ErrCut: not all of it is in the file.
	ErrCut = fmt.Errorf("%w: it was cut off when it was captured: capture whole packets (tcpdump -s 0)",
		treaty.ErrMalformed)

	// ErrTorn: the file ends within its last packet, as tcpdump leaves it when a signal ends it. All before it is
	// whole.
	ErrTorn = fmt.Errorf("%w: the last packet is cut off: the capture was stopped while it was written, or is a copy of one that still runs",
		treaty.ErrMalformed)

	errOther = errors.New("not UDP")
)

// Reader reads a capture's datagrams.
type Reader struct {
	frames *frames
	other  int
}

// NewReader reads the head of a capture.
func NewReader(r io.Reader) (*Reader, error) {
	f, err := openFrames(r)
	if err != nil {
		return nil, err
	}
	return &Reader{frames: f}, nil
}

// Other is how many packets so far had something else in them.
func (r *Reader) Other() int { return r.other }

// Read is how many bytes of the file are read so far.
func (r *Reader) Read() int64 { return r.frames.read }

// Next is the next datagram. Errors: io.EOF; a *PacketError, after which there may be more; any other ends the file.
func (r *Reader) Next() (Datagram, error) {
	for {
		f, err := r.frames.next()
		if errors.Is(err, ErrTorn) {
			return Datagram{}, &PacketError{r.frames.n + 1, err}
		}
		if err != nil {
			return Datagram{}, err
		}
		d, err := f.datagram()
		switch {
		case errors.Is(err, errOther):
			r.other++
			continue
		case err != nil:
			return Datagram{}, &PacketError{f.Number, err}
		}
		return d, nil
	}
}

// The link types that are read, and what follows them (IEEE 802 numbers).
const (
	linkNull, linkEthernet, linkRawBSD, linkRaw, linkLoop   = 0, 1, 12, 101, 108
	linkCooked, linkIPv4, linkIPv6, linkCooked2             = 113, 228, 229, 276
	typeIPv4, typeIPv6, typeVLAN, typeService, typeOldStack = 0x0800, 0x86dd, 0x8100, 0x88a8, 0x9100
)

// datagram looks into a packet.
func (f Frame) datagram() (Datagram, error) {
	b, skip, kind := f.Bytes, 0, 0
	switch f.Link {
	case linkEthernet:
		skip, kind = 14, 12
	case linkCooked:
		skip, kind = 16, 14
	case linkCooked2:
		skip, kind = 20, 0
	case linkNull, linkLoop:
		skip, kind = 4, -1
	case linkRaw, linkRawBSD, linkIPv4, linkIPv6:
		kind = -1
	default:
		return Datagram{}, fmt.Errorf("%w: link type %d is not read here: capture on an Ethernet interface, or on any",
			treaty.ErrMalformed, f.Link)
	}
	if len(b) < skip {
		return Datagram{}, f.short()
	}
	if kind >= 0 {
		is := binary.BigEndian.Uint16(b[kind:])
		for b = b[skip:]; is == typeVLAN || is == typeService || is == typeOldStack; b = b[4:] {
			if len(b) < 4 {
				return Datagram{}, f.short()
			}
			is = binary.BigEndian.Uint16(b[2:])
		}
		if is != typeIPv4 && is != typeIPv6 {
			return Datagram{}, errOther
		}
	} else {
		b = b[skip:]
	}
	from, to, b, err := f.ip(b)
	if err != nil {
		return Datagram{}, err
	}
	if len(b) < 8 {
		return Datagram{}, fmt.Errorf("%w: too short for UDP", treaty.ErrMalformed)
	}
	n := int(binary.BigEndian.Uint16(b[4:]))
	if n < 8 || n > len(b) {
		return Datagram{}, fmt.Errorf("%w: UDP says %d bytes, IP says %d", treaty.ErrMalformed, n, len(b))
	}
	return Datagram{
		Number: f.Number, Time: f.Time, Payload: b[8:n],
		From: netip.AddrPortFrom(from, binary.BigEndian.Uint16(b)),
		To:   netip.AddrPortFrom(to, binary.BigEndian.Uint16(b[2:])),
	}, nil
}

// short says why bytes are missing: because of the capture, or of the sender.
func (f Frame) short() error {
	if len(f.Bytes) < f.Whole {
		return ErrCut
	}
	return fmt.Errorf("%w: it is shorter than its headers say", treaty.ErrMalformed)
}

// ip reads an IP header of either version, and returns what UDP there is (RFC 791, 8200).
func (f Frame) ip(b []byte) (from, to netip.Addr, udp []byte, err error) {
	const udpProtocol = 17
	switch {
	case len(b) >= 20 && b[0]>>4 == 4:
		head, size := int(b[0]&15)*4, int(binary.BigEndian.Uint16(b[2:]))
		switch {
		case b[9] != udpProtocol:
			return from, to, nil, errOther
		case binary.BigEndian.Uint16(b[6:])&0x3fff != 0: // more to come, or not the first
			return from, to, nil, ErrFragment
		case size > len(b):
			return from, to, nil, f.short()
		case head < 20 || size < head:
			return from, to, nil, fmt.Errorf("%w: IPv4 of %d bytes with a head of %d", treaty.ErrMalformed, size, head)
		}
		return netip.AddrFrom4([4]byte(b[12:16])), netip.AddrFrom4([4]byte(b[16:20])), b[head:size], nil
	case len(b) >= 40 && b[0]>>4 == 6:
		from, to = netip.AddrFrom16([16]byte(b[8:24])), netip.AddrFrom16([16]byte(b[24:40]))
		next, size := b[6], int(binary.BigEndian.Uint16(b[4:]))
		if b = b[40:]; size > len(b) {
			return from, to, nil, f.short()
		}
		udp, err = extensions(next, b[:size])
		return from, to, udp, err
	case len(b) == 0 || b[0]>>4 == 4 || b[0]>>4 == 6:
		return from, to, nil, f.short()
	}
	return from, to, nil, errOther
}

// extensions passes over IPv6's extension headers; each is at least 8 bytes long, so this ends.
func extensions(next byte, b []byte) ([]byte, error) {
	for {
		size := 0
		switch next {
		case 17:
			return b, nil
		case 0, 43, 60: // hop by hop, routing, destination
			if len(b) >= 8 {
				size = 8 + 8*int(b[1])
			}
		case 44: // fragment; one that is whole is not a fragment (RFC 6946)
			if size = 8; len(b) >= 8 && binary.BigEndian.Uint16(b[2:])&^6 != 0 {
				if b[0] != 17 {
					return nil, errOther
				}
				return nil, ErrFragment
			}
		default:
			return nil, errOther
		}
		if size == 0 || size > len(b) {
			return nil, fmt.Errorf("%w: an IPv6 extension header that is longer than its packet", treaty.ErrMalformed)
		}
		next, b = b[0], b[size:]
	}
}
