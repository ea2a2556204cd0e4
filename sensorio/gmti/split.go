package gmti

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"truceline/sensorio"
	"truceline/treaty"
)

// maxFlights bounds the cached mission segments (a flight's date), and separately the cached job definitions (a radar
// task's accuracy). A full cache is cleared, which is harmless because aircraft resend both within minutes.
const maxFlights = 256

// maxCachedSegment bounds the size in bytes of a packet's segment that is cached for later packets. The two cached
// kinds, the mission segment and the job definition, are smaller than this if they are valid.
const maxCachedSegment = 128

// A segmentCache holds the segments that aircraft send only occasionally, in encoded form: each flight's latest mission
// segment, which has the date, and each radar task's latest job definition, which has the accuracy.
type segmentCache struct{ missions, jobs map[flightKey][]byte }

type flightKey struct {
	platform     [10]byte
	mission, job uint32
}

func cacheSegment(in *map[flightKey][]byte, f flightKey, segment []byte) {
	if len(segment) > maxCachedSegment {
		return // the segment is malformed, and caching it would inflate every later packet
	}
	if *in == nil || len(*in) >= maxFlights {
		*in = map[flightKey][]byte{}
	}
	(*in)[f] = bytes.Clone(segment)
}

// join makes a message decodable on its own. Target reports (dwells) and statuses need a mission segment for their date
// and a job definition for their accuracy. If the message lacks either, join prepends an extra packet with the cached
// segment.
//
// It examines only the message's first packet. A malformed message is returned unchanged, for the decoder to report.
func (m *segmentCache) join(message []byte) []byte {
	n, err := packetSize(message)
	if err != nil || n > len(message) {
		return message
	}
	f := flightKey{platform: [10]byte(message[14:24]), mission: binary.BigEndian.Uint32(message[24:])}
	job := f
	job.job = binary.BigEndian.Uint32(message[28:])
	// needsContext is set once a segment with target reports or a status has been seen. hasMission and hasJob are set
	// if the packet has a mission segment or a job definition of its own before that segment.
	var needsContext, hasMission, hasJob bool
	for w := (wire{b: message[headerSize:n]}); len(w.b) > 0; {
		at := w.b
		kind, body, err := nextSegment(&w)
		if err != nil {
			return message
		}
		switch {
		case kind == 1:
			hasMission = hasMission || !needsContext
			cacheSegment(&m.missions, f, at[:segmentHeaderSize+len(body)])
		case kind == 5 && len(body) >= 4:
			hasJob = hasJob || !needsContext
			cacheSegment(&m.jobs, flightKey{f.platform, f.mission, binary.BigEndian.Uint32(body)},
				at[:segmentHeaderSize+len(body)])
		case kind == 2 || kind == 10:
			needsContext = true
		}
	}
	var first []byte
	if needsContext && !hasMission {
		first = append(first, m.missions[f]...)
	}
	if needsContext && !hasJob {
		first = append(first, m.jobs[job]...)
	}
	if first == nil {
		return message
	}
	out := slices.Concat(message[:headerSize], first, message)
	binary.BigEndian.PutUint32(out[2:], uint32(headerSize+len(first)))
	return out
}

type splitter struct {
	r     *bufio.Reader
	read  int64
	cache segmentCache
}

// Cut returns a Splitter that yields one message for each packet. So that each message decodes on its own, it is
// prefixed with the earlier segments that give its date (mission segment) and accuracy (job definition). An invalid
// header ends the input, because the next packet cannot be located.
func Cut(r io.Reader) sensorio.Splitter { return &splitter{r: bufio.NewReaderSize(r, 64<<10)} }

// Next returns the next message.
func (c *splitter) Next() (sensorio.Piece, error) {
	head, err := c.r.Peek(headerSize)
	if len(head) == 0 && errors.Is(err, io.EOF) {
		return sensorio.Piece{}, io.EOF
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return sensorio.Piece{}, err
	}
	n, err := packetSize(head)
	if err != nil {
		return sensorio.Piece{}, fmt.Errorf("at byte %d: %w", c.read, err)
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(c.r, b); err != nil {
		return sensorio.Piece{}, fmt.Errorf("%w: at byte %d the last packet is truncated: %w",
			treaty.ErrMalformed, c.read,
			err)
	}
	c.read += int64(n)
	return sensorio.Piece{Bytes: c.cache.join(b), Read: c.read}, nil
}

// Join wraps the live source s so that each packet decodes on its own. It prefixes a packet with the earlier segments
// that give its date (mission segment) and accuracy (job definition), if the packet lacks them. Cut does the same for a
// file.
func Join(s sensorio.Source) sensorio.Source { return sensorio.Rewrite(s, new(segmentCache).join) }

// Sniff reports whether a file begins with a packet.
func Sniff(head []byte) bool {
	n, err := packetSize(head)
	return err == nil && n > headerSize+segmentHeaderSize && len(head) > headerSize && head[headerSize] > 0 &&
		head[headerSize] < 103
}
