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

// ErrControl: a message of the protocol itself, without an event.
var ErrControl = errors.New("a control message without an event")

// start begins a TAK protobuf message: on a stream 0xbf, length, payload; in a datagram 0xbf, version, 0xbf, payload.
const start = 0xbf

var (
	eventEnd = []byte("</event>")
	mark     = []byte("\xef\xbb\xbf") // the byte-order mark that .NET clients write before each event
)

// ReadFrame reads the bytes of one event from a stream: XML up to its end tag, or a protobuf frame, whichever begins.
// What begins neither is passed over, as TAK clients do: some servers write a newline or a zero byte behind each event.
// Any error ends the stream, for where the next event begins is not known then.
func ReadFrame(r *bufio.Reader) ([]byte, error) {
	for {
		c, err := r.ReadByte()
		if err != nil {
			return nil, err
		}
		switch c {
		case mark[0]:
			// its last byte would pass for the start of a TAK message
			if next, _ := r.Peek(2); bytes.Equal(next, mark[1:]) {
				_, _ = r.Discard(2)
			}
		case start:
			return readProto(r)
		case '<':
			return readXML(r)
		}
	}
}

func readProto(r *bufio.Reader) ([]byte, error) {
	n, err := binary.ReadUvarint(r)
	if err != nil {
		return nil, fmt.Errorf("the length of a TAK message: %w", err)
	}
	if n > MaxEvent {
		return nil, fmt.Errorf("%w: a TAK message of %d bytes, at most %d", treaty.ErrTooLarge, n, MaxEvent)
	}
	b := binary.AppendUvarint([]byte{start}, n)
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
	if len(b) == 0 || b[0] != start {
		if len(b) > 1 && (b[0] == 0 || b[0] >= utf8.RuneSelf) && len(b) <= MaxEvent { // a byte-order mark, or UTF-16
			var err error
			if b, err = textio.Decode(b, ""); err != nil {
				return Event{}, err
			}
		}
		return ParseXML(b)
	}
	if len(b) >= 3 && b[2] == start && b[1] <= 1 && !framed(b) {
		if b[1] == 0 {
			return ParseXML(b[3:])
		}
		return ParseProto(b[3:])
	}
	if !framed(b) {
		return Event{}, bad("the length of a TAK message does not match its header")
	}
	_, k := binary.Uvarint(b[1:])
	return ParseProto(b[1+k:])
}

// Sniff reports whether a message begins as an event does: a datagram of TAK, or XML.
func Sniff(head []byte) bool {
	if len(head) >= 3 && head[0] == start {
		return head[1] <= 1 && head[2] == start
	}
	head = bytes.TrimSpace(head)
	return bytes.HasPrefix(head, []byte("<event")) ||
		bytes.HasPrefix(head, []byte("<?xml")) && bytes.Contains(head, []byte("<event"))
}

// framed reports whether b is exactly one frame of a stream. A datagram's version is 0 or 1, and no message has one byte.
func framed(b []byte) bool {
	n, k := binary.Uvarint(b[1:])
	return k > 0 && n == uint64(len(b)-1-k)
}

// AppendFrame writes e for a stream, as protobuf.
func AppendFrame(b []byte, e *Event) []byte {
	m := AppendProto(nil, e)
	return append(binary.AppendUvarint(append(b, start), uint64(len(m))), m...)
}

// AppendDatagram writes e for UDP.
func AppendDatagram(b []byte, e *Event) []byte { return AppendProto(append(b, start, 1, start), e) }
