package seedlink

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// A packet is one SeedLink packet from the server.
type packet struct {
	station string // the network and station codes, joined by "_"
	seq     uint64
	record  []byte // nil if the payload is not a miniSEED record, as in a reply to the command INFO
}

const (
	record3  = 512
	header3  = 8
	header4  = 17
	fixedID3 = 20 // the offset in a version 2 record at which its network code ends
	// maxPayload bounds the payload of a packet. A larger length indicates a corrupt stream.
	maxPayload = 64 << 20
)

var (
	errServer = errors.New("the server reports an error and ends the stream")
	errEnd    = errors.New("the server ends the stream")
)

// readPacket reads a packet of either protocol version, which it identifies by the first two bytes.
func readPacket(r *bufio.Reader) (packet, error) {
	b, err := r.Peek(2)
	if err != nil {
		return packet{}, err
	}
	switch string(b) {
	case "SL":
		return readPacket3(r)
	case "SE":
		return readPacket4(r)
	case "ER":
		return packet{}, errServer
	case "EN":
		return packet{}, errEnd
	}
	return packet{}, fmt.Errorf("%w: a packet begins with %q, not SL or SE", treaty.ErrMalformed, b)
}

// readPacket3 reads a version 3 packet: "SL", a sequence number of six hexadecimal digits, and a miniSEED record of 512
// bytes. In a reply to the command INFO, the text "INFO" and two more characters replace the number.
func readPacket3(r *bufio.Reader) (packet, error) {
	b := make([]byte, header3+record3)
	if _, err := io.ReadFull(r, b); err != nil {
		return packet{}, err
	}
	if string(b[2:6]) == "INFO" {
		return packet{}, nil
	}
	seq, err := strconv.ParseUint(string(b[2:header3]), 16, 24)
	if err != nil {
		return packet{}, fmt.Errorf("%w: sequence number %q is not six hexadecimal digits", treaty.ErrMalformed,
			b[2:header3])
	}
	b = b[header3:]
	text := func(from, to int) string { return strings.TrimRight(string(b[from:to]), " \x00") }
	return packet{text(18, fixedID3) + "_" + text(8, 13), seq, b}, nil
}

// readPacket4 reads a version 4 packet: "SE", format, subformat, payload length, sequence number, station and payload
// (specification, "Data Transfer").
func readPacket4(r *bufio.Reader) (packet, error) {
	var b [header4]byte
	if _, err := io.ReadFull(r, b[:]); err != nil {
		return packet{}, err
	}
	le := binary.LittleEndian
	length, n := int64(le.Uint32(b[4:])), int(b[16])
	if length > maxPayload {
		return packet{}, fmt.Errorf("%w: a packet of %d bytes, at most %d", treaty.ErrTooLarge, length, maxPayload)
	}
	id := make([]byte, n)
	if _, err := io.ReadFull(r, id); err != nil {
		return packet{}, err
	}
	p := packet{station: string(id), seq: le.Uint64(b[8:])}
	keep := min(length, rawlog.MaxRaw)
	if b[2] != '2' && b[2] != '3' {
		keep = 0 // discard other formats, such as the JSON replies to INFO
	} else {
		p.record = make([]byte, keep)
		if _, err := io.ReadFull(r, p.record); err != nil {
			return packet{}, err
		}
	}
	// Discard the part of a record that exceeds the raw log's size limit, so that the next packet can be located. The
	// decoder reports the truncated record.
	_, err := io.CopyN(io.Discard, r, length-keep)
	return p, err
}
