package klv

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
)

const (
	packetSize = 188
	syncByte   = 0x47
	maxTable   = 1024 // bytes of a section (ISO/IEC 13818-1, 2.4.4)
)

func isTransport(head []byte) bool {
	return len(head) > packetSize && head[0] == syncByte && head[packetSize] == syncByte
}

// transport reads the first KLV stream out of an MPEG transport stream (ISO/IEC 13818-1) as ST 1402 carries it: private
// data with the registration KLVA, or synchronous metadata. What stands before a set there (the header of its access
// unit) is left to whoever looks for the sets. The tables' CRC is not checked: sets have a checksum of their own.
type transport struct {
	r      *bufio.Reader
	tables map[uint16][]byte // sections as far as they have come, by PID: 0 lists the programs, and they their streams
	klv    uint16            // 0: not known yet
	count  byte              // the latest packet's continuity counter, and 0x80
	out    []byte
}

// Read returns the next bytes of the stream.
func (t *transport) Read(p []byte) (int, error) {
	for len(t.out) == 0 {
		if err := t.packet(); err != nil {
			return 0, err
		}
	}
	n := copy(p, t.out)
	t.out = t.out[n:]
	return n, nil
}

// packet reads the next one (2.4.3.2).
func (t *transport) packet() error {
	for junk := 0; ; junk++ {
		b, err := t.r.Peek(1)
		if err == io.EOF && t.klv == 0 {
			return bad("the transport stream has no KLV metadata: it is video alone, or not by STANAG 4609")
		}
		if err != nil {
			return err
		}
		if b[0] == syncByte {
			break
		}
		if junk == maxJunk {
			return bad("the transport stream has lost its packets")
		}
		_, _ = t.r.Discard(1)
	}
	var b [packetSize]byte
	if _, err := io.ReadFull(t.r, b[:]); err != nil {
		return io.EOF // the last packet is torn: a recording that was stopped
	}
	pid, starts, data := binary.BigEndian.Uint16(b[1:])&0x1fff, b[1]&0x40 != 0, b[4:]
	if b[1]&0x80 != 0 || b[3]&0x10 == 0 { // broken on the way, or without data
		return nil
	}
	if b[3]&0x20 != 0 { // an adaptation field comes first
		if int(data[0]) >= len(data) {
			return nil
		}
		data = data[1+int(data[0]):]
	}
	if _, table := t.tables[pid]; table {
		t.section(pid, starts, data)
		return nil
	}
	count := b[3]&0x0f | 0x80
	if pid != t.klv || pid == 0 || count == t.count { // a packet may be sent twice
		return nil
	}
	t.count = count
	if starts { // the head of a PES packet (2.4.3.6): its own size is in byte 8
		if len(data) < 9 || len(data) < 9+int(data[8]) {
			return nil
		}
		data = data[9+int(data[8]):]
	}
	t.out = append(t.out[:0], data...)
	return nil
}

// section gathers a table's, and reads it when it is whole.
func (t *transport) section(pid uint16, starts bool, data []byte) {
	if starts {
		if len(data) == 0 || int(data[0]) >= len(data) {
			return
		}
		t.tables[pid], data = nil, data[1+int(data[0]):]
	}
	s := append(t.tables[pid], data...)
	if t.tables[pid] = s; len(s) < 3 {
		return
	}
	n := 3 + int(binary.BigEndian.Uint16(s[1:])&0x0fff)
	if n > maxTable || len(s) < n {
		if len(s) > maxTable {
			t.tables[pid] = nil
		}
		return
	}
	t.tables[pid] = nil
	if n < 12 {
		return
	}
	switch body := s[8 : n-4]; s[0] {
	case 0: // programs (2.4.4.3): number and PID
		for ; len(body) >= 4; body = body[4:] {
			p := binary.BigEndian.Uint16(body[2:]) & 0x1fff
			if _, known := t.tables[p]; !known && binary.BigEndian.Uint16(body) != 0 && len(t.tables) < 64 {
				t.tables[p] = nil
			}
		}
	case 2: // streams (2.4.4.8): after the program's descriptors type, PID and descriptors of each
		skip := 4 + int(binary.BigEndian.Uint16(s[10:])&0x0fff)
		if skip > len(body) {
			return
		}
		for body = body[skip:]; len(body) >= 5; {
			size := 5 + int(binary.BigEndian.Uint16(body[3:])&0x0fff)
			if size > len(body) {
				return
			}
			if t.klv == 0 && isKLV(body[0], body[5:size]) {
				t.klv = binary.BigEndian.Uint16(body[1:]) & 0x1fff
			}
			body = body[size:]
		}
	}
}

// isKLV reports whether a stream of this type and with these descriptors is KLV: metadata in PES packets (0x15), or
// private data (6) with a registration descriptor (5) of KLVA (ST 1402, 7). Web video has timed ID3 tags in streams of
// type 0x15.
func isKLV(kind byte, descriptors []byte) bool {
	if kind == 0x15 {
		return !bytes.Contains(descriptors, []byte("ID3 "))
	}
	for d := descriptors; kind == 6 && len(d) >= 2 && len(d) >= 2+int(d[1]); d = d[2+int(d[1]):] {
		if d[0] == 5 && d[1] >= 4 && string(d[2:6]) == "KLVA" {
			return true
		}
	}
	return false
}
