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
	maxTable   = 1024 // bounds a table section in bytes (ISO/IEC 13818-1, 2.4.4)
)

func isTransport(head []byte) bool {
	return len(head) > packetSize && head[0] == syncByte && head[packetSize] == syncByte
}

// A demuxer extracts the first stream of key-length-value (KLV) metadata from an MPEG transport stream (ISO/IEC
// 13818-1). MISB ST 1402 allows two forms: private data with the format identifier "KLVA", and synchronous metadata.
//
// The output may include MPEG headers between the metadata sets, which the splitter skips. The CRCs of the stream's
// tables are not checked, because each set has its own checksum.
type demuxer struct {
	r *bufio.Reader
	// tables holds the bytes received so far of each MPEG table, by packet identifier (PID). The table with PID 0 lists
	// the programs, and each program's table lists that program's streams.
	tables     map[uint16][]byte
	klvPID     uint16 // the packet identifier of the KLV stream; 0 until a program's table has named it
	continuity byte   // the last KLV packet's continuity counter, with bit 0x80 set to tell it from the initial 0
	out        []byte
}

// Read reads the next bytes of the KLV stream.
func (t *demuxer) Read(p []byte) (int, error) {
	for len(t.out) == 0 {
		if err := t.packet(); err != nil {
			return 0, err
		}
	}
	n := copy(p, t.out)
	t.out = t.out[n:]
	return n, nil
}

// packet processes the next MPEG transport packet (ISO/IEC 13818-1, 2.4.3.2).
func (t *demuxer) packet() error {
	for junk := 0; ; junk++ {
		b, err := t.r.Peek(1)
		if err == io.EOF && t.klvPID == 0 {
			return malformed("the transport stream has no KLV metadata: it is video alone, or not by STANAG 4609")
		}
		if err != nil {
			return err
		}
		if b[0] == syncByte {
			break
		}
		if junk == maxSkipped {
			return malformed("the transport stream has lost its packets: no sync byte was found")
		}
		_, _ = t.r.Discard(1)
	}
	var b [packetSize]byte
	if _, err := io.ReadFull(t.r, b[:]); err != nil {
		return io.EOF // the last packet is truncated, as when a recording is stopped
	}
	pid, starts, data := binary.BigEndian.Uint16(b[1:])&0x1fff, b[1]&0x40 != 0, b[4:]
	if b[1]&0x80 != 0 || b[3]&0x10 == 0 { // the packet is marked as corrupt, or has no payload
		return nil
	}
	if b[3]&0x20 != 0 { // skip the optional adaptation field, which precedes the payload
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
	if pid != t.klvPID || pid == 0 || count == t.continuity { // an unchanged counter marks a duplicate packet
		return nil
	}
	t.continuity = count
	// Skip the header of the packetized elementary stream (ISO/IEC 13818-1, 2.4.3.6). Its byte 8 holds its remaining
	// length.
	if starts {
		if len(data) < 9 || len(data) < 9+int(data[8]) {
			return nil
		}
		data = data[9+int(data[8]):]
	}
	t.out = append(t.out[:0], data...)
	return nil
}

// section accumulates one section (a self-contained part) of an MPEG table across packets, and parses the section once
// it is complete.
func (t *demuxer) section(pid uint16, starts bool, data []byte) {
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
	case 0: // program association table (ISO/IEC 13818-1, 2.4.4.3): each program's number and packet identifier
		for ; len(body) >= 4; body = body[4:] {
			p := binary.BigEndian.Uint16(body[2:]) & 0x1fff
			if _, known := t.tables[p]; !known && binary.BigEndian.Uint16(body) != 0 && len(t.tables) < 64 {
				t.tables[p] = nil
			}
		}
	case 2: // program map table (ISO/IEC 13818-1, 2.4.4.8): descriptors, then an entry for each stream
		skip := 4 + int(binary.BigEndian.Uint16(s[10:])&0x0fff)
		if skip > len(body) {
			return
		}
		for body = body[skip:]; len(body) >= 5; {
			size := 5 + int(binary.BigEndian.Uint16(body[3:])&0x0fff)
			if size > len(body) {
				return
			}
			if t.klvPID == 0 && isKLV(body[0], body[5:size]) {
				t.klvPID = binary.BigEndian.Uint16(body[1:]) & 0x1fff
			}
			body = body[size:]
		}
	}
}

// isKLV reports whether an MPEG stream of the given type and with these descriptors carries key-length-value metadata
// (MISB ST 1402, section 7). Two types can: metadata (0x15), and private data (6) whose registration descriptor (tag 5)
// reads "KLVA". Web video also uses type 0x15 for ID3 tags, so streams marked as ID3 are excluded.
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
