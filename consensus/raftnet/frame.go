package raftnet

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// frameType identifies the content of a frame. A frame is length (4 bytes, of type and body) | type (1) | body. The
// length is checked against the type's limit before the body is read.
type frameType byte

const (
	frameAppend        frameType = 1
	frameAppendReply   frameType = 2
	frameSnapshot      frameType = 7
	frameSnapshotReply frameType = 8
	frameFailure       frameType = 9
)

const (
	// maxAppendFrame fits eight entries of the largest size. A longer AppendEntries is split.
	maxAppendFrame = 4<<20 + 64<<10
	// appendHeaderRoom is the part of maxAppendFrame that is reserved for the request's header.
	appendHeaderRoom = 1024
	// MaxSnapshot bounds the size of a snapshot, which here is one encoded certificate.
	MaxSnapshot       = 8 << 10
	maxConfig         = 8 << 10
	maxSnapshotHeader = 256
	maxReply          = 32
)

// maxBody returns the largest body that a frame of this type may have, or -1 for an unknown type.
func (t frameType) maxBody() int {
	switch t {
	case frameAppend:
		return maxAppendFrame
	case frameSnapshot:
		return MaxSnapshot + maxConfig + maxSnapshotHeader
	case frameAppendReply, frameSnapshotReply:
		return maxReply
	case frameFailure:
		return 1
	default:
		return -1
	}
}

// class is the kind of traffic on a stream. Each class has its own stream, so that a long append does not delay a
// heartbeat.
type class byte

const (
	classHeartbeat class = iota
	classAppend
	classSnapshot
	classes
)

func (c class) String() string { return [classes]string{"heartbeat", "append", "snapshot"}[c] }

// carries reports whether a request of type t is allowed on a stream of this class.
func (c class) carries(t frameType) bool {
	return c == classSnapshot && t == frameSnapshot || c != classSnapshot && t == frameAppend
}

// errFrame means that a peer sent bytes that are not a valid frame.
var errFrame = errors.New("malformed frame")

const frameHead = 5

// startFrame resets dst to an empty frame header, to which the caller appends the body.
func startFrame(dst []byte) []byte { return append(dst[:0], 0, 0, 0, 0, 0) }

// endFrame writes the length and type into the header that startFrame reserved.
func endFrame(b []byte, t frameType) ([]byte, error) {
	if n := len(b) - frameHead; n > t.maxBody() {
		return nil, fmt.Errorf("raft frame type %d: %d bytes, the limit is %d", t, n, t.maxBody())
	}
	binary.BigEndian.PutUint32(b, uint32(len(b)-frameHead+1))
	b[4] = byte(t)
	return b, nil
}

// readHead reads and validates a frame's header, and returns the frame's type and the length of its body.
func readHead(r io.Reader) (frameType, int, error) {
	var h [frameHead]byte
	if _, err := io.ReadFull(r, h[:]); err != nil {
		return 0, 0, err
	}
	n, t := binary.BigEndian.Uint32(h[:]), frameType(h[4])
	if limit := t.maxBody(); limit < 0 || n < 1 || uint64(n-1) > uint64(limit) {
		return 0, 0, fmt.Errorf("%w: type %d with %d bytes", errFrame, t, n)
	}
	return t, int(n) - 1, nil
}
