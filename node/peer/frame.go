package peer

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// frameHeader is the size of a frame's header: the length of the body (4 bytes, big-endian) and the type (1 byte).
const frameHeader = 5

// errFrame marks a framing error. Unlike a broken connection, it is a violation by the peer.
var errFrame = errors.New("bad frame")

// appendFrame adds one frame to b.
func appendFrame(b []byte, kind uint8, body []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(len(body)))
	b = append(b, kind)
	return append(b, body...)
}

// maxPrealloc bounds the memory that is allocated in advance for the length that a frame's header declares. The buffer
// of a longer body grows as its bytes arrive.
const maxPrealloc = 64 << 10

// readHeader reads a frame's header, and checks the body's length. `limit` returns the maximum length for a frame type,
// or a negative number for an unknown type.
func readHeader(r io.Reader, limit func(kind uint8) int) (kind uint8, size int, err error) {
	var h [frameHeader]byte
	if _, err := io.ReadFull(r, h[:]); err != nil {
		return 0, 0, err
	}
	kind = h[4]
	n := binary.BigEndian.Uint32(h[:4])
	max := limit(kind)
	if max < 0 {
		return kind, 0, fmt.Errorf("%w: unknown type %d", errFrame, kind)
	}
	if uint64(n) > uint64(max) {
		return kind, 0, fmt.Errorf("%w: type %d with %d bytes, at most %d", errFrame, kind, n, max)
	}
	return kind, int(n), nil
}

// readBody reads `size` bytes. The caller has checked `size` against a limit.
func readBody(r io.Reader, size int) ([]byte, error) {
	if size <= maxPrealloc {
		b := make([]byte, size)
		_, err := io.ReadFull(r, b)
		return b, err
	}
	var b bytes.Buffer
	b.Grow(maxPrealloc)
	if _, err := io.CopyN(&b, r, int64(size)); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}
