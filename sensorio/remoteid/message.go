package remoteid

import (
	"errors"
	"fmt"
	"math"
	"strings"

	"truceline/treaty"
)

const (
	// Size is the size of one message in bytes.
	Size = 25
	// MaxPack bounds the number of messages in a pack, which sends several messages in one broadcast.
	MaxPack = 9
	// version is the protocol version of the standard ASTM F3411-22a. Drafts used 0,
	// and the edition F3411-19 used 1.
	version = 2
	// appCode is the first byte of a Bluetooth or Wi-Fi payload. A message counter follows it.
	appCode = 0x0D
)

// Unknown stands for a number that the sender does not know, or that the standard reserves.
const Unknown = math.MinInt32

// The message types, stored in the high four bits of the first byte.
const (
	typeBasicID, typeLocation, typeAuth, typeSelfID, typeSystem, typeOperatorID, typePack = 0, 1, 2, 3, 4, 5, 0xF
)

// Message is a BasicID, Location, AuthPage, SelfID, System or OperatorID.
type Message any

// maxMessages bounds the number of messages that one transmitter may send at a time. It allows for one message of each
// type, a second Basic ID message, and 16 pages of authentication data.
const maxMessages = 24

// Parse parses a sequence of messages, or a pack (several messages under one header). The input may begin with the
// two-byte prefix of a Bluetooth or Wi-Fi payload, which consists of appCode and a counter. Parse returns the valid
// messages together with the errors of the invalid ones.
func Parse(b []byte) (ms []Message, err error) {
	if len(b) > 2 && b[0] == appCode { // no message begins with this byte, which would mean protocol version 13
		b = b[2:]
	}
	if len(b) > 0 && b[0]>>4 == typePack {
		if len(b) < 3 || b[1] != Size || b[2] < 1 || b[2] > MaxPack || len(b) != 3+Size*int(b[2]) {
			return nil, fmt.Errorf(
				"%w: a Remote ID pack has 3 bytes and 1 to %d messages of %d; this is of %d bytes", treaty.ErrMalformed,
				MaxPack, Size, len(b),
			)
		}
		b = b[3:]
	}
	if len(b) == 0 || len(b)%Size != 0 || len(b) > maxMessages*Size {
		return nil, fmt.Errorf("%w: %d bytes are not Remote ID: 1 to %d messages of %d bytes", treaty.ErrMalformed,
			len(b), maxMessages, Size)
	}
	var errs []error
	for i := 0; i < len(b); i += Size {
		m, err := parse((*[Size]byte)(b[i:]))
		if err != nil {
			errs = append(errs, fmt.Errorf("%w: Remote ID message %d: %w", treaty.ErrMalformed, i/Size+1, err))
			continue
		}
		ms = append(ms, m)
	}
	return ms, errors.Join(errs...)
}

func parse(b *[Size]byte) (Message, error) {
	if v := b[0] & 0xF; v > version {
		return nil, fmt.Errorf("it is of protocol version %d, later than F3411-22a (%d)", v, version)
	}
	switch b[0] >> 4 {
	case typeBasicID:
		return parseBasicID(b), nil
	case typeLocation:
		return parseLocation(b), nil
	case typeAuth:
		return parseAuthPage(b)
	case typeSelfID:
		return SelfID{Type: b[1], Text: text(b[2:])}, nil
	case typeSystem:
		return parseSystem(b), nil
	case typeOperatorID:
		return OperatorID{Type: b[1], ID: text(b[2:22])}, nil
	case typePack:
		return nil, errors.New("a pack inside of something else")
	}
	return nil, fmt.Errorf("its type %d is reserved", b[0]>>4)
}

// definedOrZero returns v, or 0 if v exceeds `last`, the highest defined value of its enumeration. In each of the
// standard's enumerations, 0 means none or undeclared.
func definedOrZero(v, last byte) byte {
	if v > last {
		return 0
	}
	return v
}

// text returns b as a string without its trailing zero bytes.
func text(b []byte) string { return strings.TrimRight(string(b), "\x00") }

// IDType is the kind of identifier in a BasicID.
type IDType byte

// The kinds of identifier. Values from 5 are reserved.
const (
	IDNone         IDType = iota
	IDSerial              // a serial number in the format ANSI/CTA-2063-A
	IDRegistration        // issued by a civil aviation authority
	IDUTM                 // a UUID from an unmanned traffic management (UTM) service
	IDSession             // a binary session ID, whose first byte gives its scheme
)

// BasicID is the Basic ID message, which identifies an aircraft.
type BasicID struct {
	Type     IDType
	Aircraft byte   // 1 aeroplane, 2 helicopter or multirotor ... 15 other; 0: not declared
	ID       string // at most 20 bytes; binary for IDUTM and IDSession
}

func parseBasicID(b *[Size]byte) Message {
	return BasicID{Type: IDType(definedOrZero(b[1]>>4, byte(IDSession))), Aircraft: b[1] & 0xF, ID: text(b[2:22])}
}

// AuthPage is one page of authentication data.
type AuthPage struct {
	// Type is the kind of authentication: a signature of the drone's ID (1), of the operator's ID (2) or of the message
	// set (3), authentication by the network (4), a specific method (5), or private use (10 to 15).
	Type byte
	Page byte // 0 to 15
	// Last, Length and Seconds exist only on page 0. They are the last page's number, the total bytes of data on all
	// pages, and the time since 2019-01-01.
	Last, Length byte
	Seconds      uint32
	// Data is the page's payload: 17 bytes on page 0, and 23 on the others.
	Data string
}

const authFirstPageSize, authPageSize = 17, 23

func parseAuthPage(b *[Size]byte) (Message, error) {
	m := AuthPage{Type: b[1] >> 4, Page: b[1] & 0xF}
	if m.Page > 0 {
		m.Data = string(b[2:])
		return m, nil
	}
	m.Last, m.Length, m.Seconds, m.Data = b[2], b[3], le32(b[4:]), string(b[8:])
	return m, m.check()
}

func (m AuthPage) check() error {
	if room := authFirstPageSize + authPageSize*int(m.Last); m.Last > 0xF || int(m.Length) > room {
		return fmt.Errorf("authentication of %d bytes on pages 0 to %d: there is no room for it", m.Length, m.Last)
	}
	return nil
}

// SelfID is the Self ID message: the operator's free-text description of the flight.
type SelfID struct {
	Type byte   // 0 text, 1 emergency, 2 extended status; 201 and up private
	Text string // at most 23 bytes
}

// OperatorID is the operator's registration.
type OperatorID struct {
	Type byte   // 0 if issued by a civil aviation authority; values from 201 are private
	ID   string // at most 20 bytes
}
