package raftnet

import (
	"io"

	"github.com/klauspost/compress/zstd"
	"github.com/libp2p/go-libp2p/core/protocol"
)

// The leader sends every nation's attestation to every other nation, which under heavy fire would fill its link.
// Attestations of one incident cite the same detections, but arrive seconds apart and in different entries. So the
// append stream is compressed as a whole, and not entry by entry. The frames inside it, their limits, and the entries
// that Raft stores are the same as on a plain stream, so no compressor's version can change the ledger.
const (
	// compressedSuffix ends the protocol ID of a stream whose requests are one Zstandard stream (RFC 8878). Replies are
	// too short to gain.
	compressedSuffix = "/zstd"
	// compressionWindow is how far back the compressor looks. It bounds the memory of both ends: a reader ends a stream
	// that asks for more.
	compressionWindow = 1 << 20
)

// protocol returns the protocol ID for a class of stream. It includes the accord's digest and the version of the wire
// format.
func (t *Transport) protocol(c class) protocol.ID {
	id := protocol.ID(t.prefix + c.String() + "/3")
	if c == classAppend {
		id += compressedSuffix
	}
	return id
}

// requestWriter returns the writer for the requests of an outgoing stream.
func requestWriter(s io.Writer, c class) (io.Writer, error) {
	if c != classAppend {
		return s, nil
	}
	// What does not repeat is mostly hashes and signatures, so entropy coding would cost time and gain nothing.
	e, err := zstd.NewWriter(s, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(compressionWindow),
		zstd.WithEncoderConcurrency(1), zstd.WithEncoderCRC(false), zstd.WithLowerEncoderMem(true),
		zstd.WithNoEntropyCompression(true))
	return flushWriter{e}, err
}

// flushWriter sends each write at once, because the caller awaits a reply.
type flushWriter struct{ e *zstd.Encoder }

func (w flushWriter) Write(b []byte) (int, error) {
	n, err := w.e.Write(b)
	if err != nil {
		return n, err
	}
	return n, w.e.Flush()
}

// requestReader returns the reader for the requests of an incoming stream. With a concurrency of 1 the decoder starts
// no goroutine, and needs no closing.
func requestReader(s io.Reader, c class) (io.Reader, error) {
	if c != classAppend {
		return s, nil
	}
	return zstd.NewReader(s, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(compressionWindow))
}
