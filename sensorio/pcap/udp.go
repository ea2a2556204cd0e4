package pcap

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/netip"

	"truceline/treaty"
)

// A Datagram is a captured UDP datagram.
type Datagram struct {
	Number   int         // the packet's number in the file, from 1
	Time     treaty.Time // the capture time, or 0 if the file gives none
	From, To netip.AddrPort
	Payload  []byte // valid until the next datagram is read
}

// A PacketError reports why one packet could not be read as a datagram. Reading can continue with the next packet.
type PacketError struct {
	Number int
	err    error
}

func (e *PacketError) Error() string { return fmt.Sprintf("packet %d: %v", e.Number, e.err) }
func (e *PacketError) Unwrap() error { return e.err }

var (
	// ErrFragment is returned for an IP fragment of a datagram.
	ErrFragment = fmt.Errorf("%w: a fragment of a datagram: fragments are not reassembled; "+
		"let the sensor send smaller ones", treaty.ErrMalformed)
	// ErrCut is returned for a packet that was truncated because it exceeded the capture's size limit (snapshot
	// length).
	ErrCut = fmt.Errorf("%w: it was cut off when it was captured: capture whole packets (tcpdump -s 0)",
		treaty.ErrMalformed)

	// ErrTorn is returned if the file ends inside its last packet, as when a signal stops tcpdump. All earlier packets
	// are intact.
	ErrTorn = fmt.Errorf("%w: the last packet is cut off: the capture was stopped while it was written, or is a copy of one that still runs",
		treaty.ErrMalformed)

	errNotUDP = errors.New("not UDP")
)

// Reader reads a capture's datagrams.
type Reader struct {
	frames *frameReader
	other  int
}

// NewReader reads the file header of a capture, and returns a Reader for its datagrams.
func NewReader(r io.Reader) (*Reader, error) {
	f, err := openFrames(r)
	if err != nil {
		return nil, err
	}
	return &Reader{frames: f}, nil
}

// Other returns the number of packets skipped so far because they were not UDP.
func (r *Reader) Other() int { return r.other }

// Read returns the number of bytes consumed so far.
func (r *Reader) Read() int64 { return r.frames.read }

// Next returns the next datagram, or io.EOF at the end. Reading can continue after a *PacketError, but not after any
// other error.
func (r *Reader) Next() (Datagram, error) {
	for {
		f, err := r.frames.next()
		if errors.Is(err, ErrTorn) {
			return Datagram{}, &PacketError{r.frames.packets + 1, err}
		}
		if err != nil {
			return Datagram{}, err
		}
		d, err := f.datagram()
		switch {
		case errors.Is(err, errNotUDP):
			r.other++
			continue
		case err != nil:
			return Datagram{}, &PacketError{f.Number, err}
		}
		return d, nil
	}
}

// The supported link types (LINKTYPE values), and the EtherTypes of IP and of VLAN tags.
const (
	linkNull, linkEthernet, linkRawBSD, linkRaw, linkLoop   = 0, 1, 12, 101, 108
	linkCooked, linkIPv4, linkIPv6, linkCooked2             = 113, 228, 229, 276
	typeIPv4, typeIPv6, typeVLAN, typeService, typeOldStack = 0x0800, 0x86dd, 0x8100, 0x88a8, 0x9100
)

// datagram extracts the UDP datagram from a packet, or returns errNotUDP.
func (f Frame) datagram() (Datagram, error) {
	b, headerSize, etherTypeAt := f.Bytes, 0, 0
	switch f.Link {
	case linkEthernet:
		headerSize, etherTypeAt = 14, 12
	case linkCooked:
		headerSize, etherTypeAt = 16, 14
	case linkCooked2:
		headerSize, etherTypeAt = 20, 0
	case linkNull, linkLoop:
		headerSize, etherTypeAt = 4, -1
	case linkRaw, linkRawBSD, linkIPv4, linkIPv6:
		etherTypeAt = -1
	default:
		return Datagram{}, fmt.Errorf("%w: link type %d is not read here: capture on an Ethernet interface, or on any",
			treaty.ErrMalformed, f.Link)
	}
	if len(b) < headerSize {
		return Datagram{}, f.truncationError()
	}
	if etherTypeAt >= 0 {
		etherType := binary.BigEndian.Uint16(b[etherTypeAt:])
		for b = b[headerSize:]; etherType == typeVLAN || etherType == typeService ||
			etherType == typeOldStack; b = b[4:] {
			if len(b) < 4 {
				return Datagram{}, f.truncationError()
			}
			etherType = binary.BigEndian.Uint16(b[2:])
		}
		if etherType != typeIPv4 && etherType != typeIPv6 {
			return Datagram{}, errNotUDP
		}
	} else {
		b = b[headerSize:]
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

// truncationError returns the error for a packet with missing bytes. It is ErrCut if the capture truncated the packet.
func (f Frame) truncationError() error {
	if len(f.Bytes) < f.Whole {
		return ErrCut
	}
	return fmt.Errorf("%w: it is shorter than its headers say", treaty.ErrMalformed)
}

// ip parses an IPv4 or IPv6 header (RFC 791, 8200), and returns the addresses and the UDP header with its payload.
func (f Frame) ip(b []byte) (from, to netip.Addr, udp []byte, err error) {
	const udpProtocol = 17
	switch {
	case len(b) >= 20 && b[0]>>4 == 4:
		head, size := int(b[0]&15)*4, int(binary.BigEndian.Uint16(b[2:]))
		switch {
		case b[9] != udpProtocol:
			return from, to, nil, errNotUDP
		case binary.BigEndian.Uint16(b[6:])&0x3fff != 0: // "more fragments" is set, or the offset is not 0
			return from, to, nil, ErrFragment
		case size > len(b):
			return from, to, nil, f.truncationError()
		case head < 20 || size < head:
			return from, to, nil, fmt.Errorf("%w: IPv4 of %d bytes with a header of %d", treaty.ErrMalformed, size, head)
		}
		return netip.AddrFrom4([4]byte(b[12:16])), netip.AddrFrom4([4]byte(b[16:20])), b[head:size], nil
	case len(b) >= 40 && b[0]>>4 == 6:
		from, to = netip.AddrFrom16([16]byte(b[8:24])), netip.AddrFrom16([16]byte(b[24:40]))
		next, size := b[6], int(binary.BigEndian.Uint16(b[4:]))
		if b = b[40:]; size > len(b) {
			return from, to, nil, f.truncationError()
		}
		udp, err = skipExtensionHeaders(next, b[:size])
		return from, to, udp, err
	case len(b) == 0 || b[0]>>4 == 4 || b[0]>>4 == 6:
		return from, to, nil, f.truncationError()
	}
	return from, to, nil, errNotUDP
}

// skipExtensionHeaders returns the UDP data after the IPv6 extension headers. The loop ends because each header
// consumes at least 8 bytes.
func skipExtensionHeaders(next byte, b []byte) ([]byte, error) {
	for {
		size := 0
		switch next {
		case 17:
			return b, nil
		case 0, 43, 60: // the extension headers for hop-by-hop options, routing and destination options
			if len(b) >= 8 {
				size = 8 + 8*int(b[1])
			}
		case 44: // fragment header; a first fragment with no more to follow is a whole datagram (RFC 6946)
			if size = 8; len(b) >= 8 && binary.BigEndian.Uint16(b[2:])&^6 != 0 {
				if b[0] != 17 {
					return nil, errNotUDP
				}
				return nil, ErrFragment
			}
		default:
			return nil, errNotUDP
		}
		if size == 0 || size > len(b) {
			return nil, fmt.Errorf("%w: an IPv6 extension header that is longer than its packet", treaty.ErrMalformed)
		}
		next, b = b[0], b[size:]
	}
}
