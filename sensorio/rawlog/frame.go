package rawlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"truceline/treaty"
)

// A Position is a byte offset in the log. Positions only grow, and are never reused.
type Position uint64

// Raw is one message of a source, byte for byte, with its sender and arrival time.
type Raw struct {
	// SourceID names the source in the node's configuration.
	SourceID string
	// Peer identifies the sender, as far as the transport knows it.
	Peer string
	// Recv is the arrival time on the sensor clock.
	Recv treaty.Time
	// MediaType is the format of Bytes, such as "application/x-ndjson".
	MediaType string
	Bytes     []byte
}

const (
	// MaxRaw bounds one message, in bytes. It is far above a line of NDJSON, and leaves room for an excerpt of
	// waveform.
	MaxRaw = 1 << 20
	// maxWord bounds each string in a frame, in bytes.
	maxWord = 1024
	// maxDone bounds the length of Letter.Done. No message decodes to more than this many detections.
	maxDone = 4096
	// maxPayload bounds a frame's payload. It allows for the message, the ids in Letter.Done and all strings, with a
	// margin.
	maxPayload = MaxRaw + maxDone*32 + 8*maxWord

	frameHead   = 8
	segmentHead = 16
)

var magic = [8]byte{'T', 'L', 'R', 'A', 'W', '0', '1', '\n'}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// errTorn reports an incomplete or corrupt frame. At the end of the last segment, such a frame results from an
// interrupted write. Anywhere else it means that stored data was damaged.
var errTorn = errors.New("not a whole frame")

func appendFrame(b []byte, payload []byte) []byte {
	at := len(b)
	b = binary.BigEndian.AppendUint32(b, uint32(len(payload)))
	crc := crc32.Update(crc32.Checksum(b[at:at+4], castagnoli), castagnoli, payload)
	b = binary.BigEndian.AppendUint32(b, crc)
	return append(b, payload...)
}

// frameSize reads the size of the payload that follows a frame's head.
func frameSize(head []byte) (int, error) {
	if len(head) < frameHead {
		return 0, errTorn
	}
	n := binary.BigEndian.Uint32(head)
	if n == 0 || n > maxPayload {
		return 0, errTorn
	}
	return int(n), nil
}

// checkFrame checks head and payload against the head's CRC.
func checkFrame(head, payload []byte) error {
	crc := crc32.Update(crc32.Checksum(head[:4], castagnoli), castagnoli, payload)
	if crc != binary.BigEndian.Uint32(head[4:]) {
		return errTorn
	}
	return nil
}

// The kinds of frame.
const (
	kindRaw byte = iota + 1
	kindLetter
	kindResolved
	// kindRedriven marks a dead letter's message that Log.Redrive appended to the log to be decoded again. The frame
	// holds the letter's position, the ids of the detections that were decoded the first time (Letter.Done), and the
	// message.
	kindRedriven
	// kindIntent notes that Redrive is about to append a dead letter's message. The frame holds the letter's position
	// and the current end of the log.
	kindIntent
)

// In a payload, each string is preceded by its length in two bytes, and the message by its length in four bytes.

func appendWord(b []byte, s string) []byte {
	s = s[:min(len(s), maxWord)]
	return append(binary.BigEndian.AppendUint16(b, uint16(len(s))), s...)
}

func appendRaw(b []byte, r *Raw) []byte {
	b = binary.BigEndian.AppendUint64(b, uint64(r.Recv))
	b = appendWord(b, r.SourceID)
	b = appendWord(b, r.Peer)
	b = appendWord(b, r.MediaType)
	b = binary.BigEndian.AppendUint32(b, uint32(len(r.Bytes)))
	return append(b, r.Bytes...)
}

// cursor reads a payload sequentially. After the first error, `bad` stays true and all reads return zero values.
type cursor struct {
	b   []byte
	bad bool
}

func (c *cursor) take(n int) []byte {
	if c.bad || n > len(c.b) {
		c.bad = true
		return nil
	}
	out := c.b[:n:n]
	c.b = c.b[n:]
	return out
}

func (c *cursor) uint(n int) (v uint64) {
	for _, x := range c.take(n) {
		v = v<<8 | uint64(x)
	}
	return v
}

func (c *cursor) word() string { return string(c.take(int(c.uint(2)))) }

func appendHashes(b []byte, hs []treaty.Hash) []byte {
	hs = hs[:min(len(hs), maxDone)]
	b = binary.BigEndian.AppendUint16(b, uint16(len(hs)))
	for _, h := range hs {
		b = append(b, h[:]...)
	}
	return b
}

func (c *cursor) hashes() []treaty.Hash {
	n := int(c.uint(2))
	if n > maxDone {
		c.bad = true
		return nil
	}
	var out []treaty.Hash
	for range n {
		var h treaty.Hash
		copy(h[:], c.take(len(h)))
		out = append(out, h)
	}
	return out
}

func (c *cursor) raw() (r Raw) {
	r.Recv = treaty.Time(c.uint(8))
	r.SourceID, r.Peer, r.MediaType = c.word(), c.word(), c.word()
	n := c.uint(4)
	if n > MaxRaw {
		c.bad = true
		return r
	}
	r.Bytes = append([]byte(nil), c.take(int(n))...)
	return r
}

// end returns ErrDamaged if a read failed, or if the payload has bytes left over.
func (c *cursor) end(what string) error {
	if c.bad || len(c.b) > 0 {
		return fmt.Errorf("%w: %s: the payload is malformed", ErrDamaged, what)
	}
	return nil
}
