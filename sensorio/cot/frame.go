package cot

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"truceline/sensorio/textio"
	"truceline/treaty"
)

// ErrControl is returned for a control message of the Team Awareness Kit (TAK) protocol, which carries no CoT event.
var ErrControl = errors.New("a control message without an event")

// takMagic is the first byte of a protobuf message in the Team Awareness Kit (TAK) protocol. On a stream, the length
// and the payload follow it. In a datagram, the version, another takMagic and the payload follow.
const takMagic = 0xbf

var (
	eventEnd = []byte("</event>")
	utf8BOM  = []byte("\xef\xbb\xbf") // .NET clients write it before each event
)

// ReadFrame reads the next CoT event from a stream, either as XML up to its end tag or as a protobuf frame. It skips
// any bytes between events, as other clients do, because some servers write a newline or a zero byte after each event.
// After an error the stream is unusable, because the next event cannot be located.
func ReadFrame(r *bufio.Reader) ([]byte, error) {
	for {
		c, err := r.ReadByte()
		if err != nil {
			return nil, err
		}
		switch c {
		case utf8BOM[0]:
			// Skip a whole byte-order mark: its last byte equals takMagic, and would be mistaken for the start of a
			// protobuf frame.
			if next, _ := r.Peek(2); bytes.Equal(next, utf8BOM[1:]) {
				_, _ = r.Discard(2)
			}
		case takMagic:
			return readProto(r)
		case '<':
			return readXML(r)
		}
	}
}

func readProto(r *bufio.Reader) ([]byte, error) {
	n, err := binary.ReadUvarint(r)
	if err != nil {
		return nil, fmt.Errorf("read the length of a TAK message: %w", err)
	}
	if n > MaxEvent {
		return nil, fmt.Errorf("%w: a TAK message of %d bytes, at most %d", treaty.ErrTooLarge, n, MaxEvent)
	}
	b := binary.AppendUvarint([]byte{takMagic}, n)
	head := len(b)
	b = append(b, make([]byte, n)...)
	if _, err := io.ReadFull(r, b[head:]); err != nil {
		return nil, fmt.Errorf("a TAK message is cut off: %w", err)
	}
	return b, nil
}

func readXML(r *bufio.Reader) ([]byte, error) {
	b := []byte{'<'}
	for !bytes.HasSuffix(b, eventEnd) {
		part, err := r.ReadSlice('>')
		if len(b)+len(part) > MaxEvent {
			return nil, fmt.Errorf("%w: an event of more than %d bytes", treaty.ErrTooLarge, MaxEvent)
		}
		b = append(b, part...)
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return nil, fmt.Errorf("an event is cut off: %w", err)
		}
	}
	return b, nil
}

// Parse reads one event in any form: XML, a stream's protobuf frame, or a datagram.
func Parse(b []byte) (Event, error) {
	if len(b) == 0 || b[0] != takMagic {
		if len(b) > 1 && (b[0] == 0 || b[0] >= utf8.RuneSelf) && len(b) <= MaxEvent { // an ASCII event keeps its line endings
			var err error
			if b, err = textio.DecodeMessage(b, ""); err != nil {
				return Event{}, err
			}
		}
		return ParseXML(b)
	}
	if len(b) >= 3 && b[2] == takMagic && b[1] <= 1 && !isStreamFrame(b) {
		if b[1] == 0 {
			return ParseXML(b[3:])
		}
		return ParseProto(b[3:])
	}
	if !isStreamFrame(b) {
		return Event{}, malformed("the length of a TAK message does not match its header")
	}
	_, k := binary.Uvarint(b[1:])
	return ParseProto(b[1+k:])
}

// Sniff reports whether head begins like a TAK datagram or an XML event.
func Sniff(head []byte) bool {
	if len(head) >= 3 && head[0] == takMagic {
		return head[1] <= 1 && head[2] == takMagic
	}
	head = bytes.TrimSpace(head)
	return bytes.HasPrefix(head, []byte("<event")) ||
		bytes.HasPrefix(head, []byte("<?xml")) && bytes.Contains(head, []byte("<event"))
}

// isStreamFrame reports whether b is exactly one length-prefixed protobuf message, as sent on a stream. A datagram is
// never mistaken for such a frame: its version byte, 0 or 1, would be read as the length, and no message is that short.
func isStreamFrame(b []byte) bool {
	n, k := binary.Uvarint(b[1:])
	return k > 0 && n == uint64(len(b)-1-k)
}

// AppendFrame appends e to b as a protobuf stream frame.
func AppendFrame(b []byte, e *Event) []byte {
	m := AppendProto(nil, e)
	return append(binary.AppendUvarint(append(b, takMagic), uint64(len(m))), m...)
}
