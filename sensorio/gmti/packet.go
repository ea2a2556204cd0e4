package gmti

import (
	"encoding/binary"
	"slices"

	"truceline/treaty"
)

const (
	// MaxPacket bounds a packet in bytes. A packet of this size holds 20,000 targets with every field. The limit is
	// below rawlog.MaxRaw, to leave room for the earlier segments that Cut and Join prepend to a packet.
	MaxPacket         = 1<<20 - 1024
	maxSegments       = 1024
	headerSize        = 32
	segmentHeaderSize = 5
)

// versions lists the supported values of the version field: editions 2, 3 and 4 (AEDP-4607 edition A).
var versions = []string{"20", "21", "30", "31", "40", "41"}

// A Header is a packet header, without the packet size. STANAG 4607 numbers its fields P1 to P10.
type Header struct {
	Version     string // the standard's edition and version, such as "31" (header field P1)
	Nationality string // a country code of two letters (header field P3)
	// Classification, System and Codes are the security markings (header fields P4 to P6).
	Classification uint8
	System         string
	Codes          uint16
	Exercise       Exercise // header field P7
	Platform       string   // the aircraft's tail number, up to 10 characters (header field P8)
	Mission        uint32   // the flight's ID (header field P9)
	Job            uint32   // the radar task's ID (header field P10)
}

// Exercise is the packet header's exercise indicator (field P7). It distinguishes operations from exercises, and real
// from simulated data.
type Exercise uint8

// The values of the exercise indicator.
const (
	OperationReal        Exercise = 0
	OperationSimulated   Exercise = 1
	OperationSynthesized Exercise = 2
	ExerciseReal         Exercise = 128
	ExerciseSimulated    Exercise = 129
	ExerciseSynthesized  Exercise = 130
)

// Mode returns the mode that the indicator states. A reserved value is an error, so that it is never treated as real.
func (e Exercise) Mode() (treaty.Mode, error) {
	switch e {
	case OperationReal:
		return treaty.ModeReal, nil
	case ExerciseReal:
		return treaty.ModeExercise, nil
	case OperationSimulated, OperationSynthesized, ExerciseSimulated, ExerciseSynthesized:
		return treaty.ModeSimulated, nil
	}
	return 0, malformed("exercise indicator %d is not one of 0-2 and 128-130: not treated as real", e)
}

func (h *Header) fields(w *wire, size *uint32) {
	e := uint8(h.Exercise)
	w.all(fixedText{&h.Version, 2}, size, fixedText{&h.Nationality, 2}, &h.Classification, fixedText{&h.System, 2},
		&h.Codes, &e, fixedText{&h.Platform, 10}, &h.Mission, &h.Job)
	h.Exercise = Exercise(e)
}

// A Packet is a STANAG 4607 packet: a header and its segments.
type Packet struct {
	Header
	Segments []Segment
}

// Segment is one of *Mission, *Dwell, *JobDefinition, *FreeText, *TestStatus, *PlatformLocation and *Other.
type Segment interface {
	// Type returns the segment type number.
	Type() uint8
	fields(*wire) error
}

// newSegment returns an empty segment of the given type.
func newSegment(kind uint8) Segment {
	switch kind {
	case 1:
		return new(Mission)
	case 2:
		return new(Dwell)
	case 5:
		return new(JobDefinition)
	case 6:
		return new(FreeText)
	case 10:
		return new(TestStatus)
	case 13:
		return new(PlatformLocation)
	}
	return &Other{Kind: kind}
}

// packetSize validates the packet header at the start of b, and returns the packet size that it states.
func packetSize(b []byte) (int, error) {
	if len(b) < headerSize {
		return 0, malformed("a packet has a header of %d bytes, but only %d are present", headerSize, len(b))
	}
	if v := string(b[:2]); !slices.Contains(versions, v) {
		return 0, malformed("version %q is not one of %q: it is another format, or an edition that is not read here", v,
			versions)
	}
	n := binary.BigEndian.Uint32(b[2:])
	if n < headerSize || n > MaxPacket {
		return 0, malformed("a packet of %d bytes, must be %d to %d", n, headerSize, MaxPacket)
	}
	return int(n), nil
}

// Parse reads the packet that b begins with, and returns what follows it.
func Parse(b []byte) (p Packet, rest []byte, err error) {
	n, err := packetSize(b)
	if err != nil {
		return p, nil, err
	}
	if n > len(b) {
		return p, nil, malformed("a packet of %d bytes is cut off after %d", n, len(b))
	}
	var statedSize uint32
	w := wire{b: b[:n]}
	p.fields(&w, &statedSize)
	for len(w.b) > 0 {
		kind, body, err := nextSegment(&w)
		if err != nil {
			return p, nil, err
		}
		if len(p.Segments) == maxSegments {
			return p, nil, malformed("a packet of more than %d segments", maxSegments)
		}
		s, sw := newSegment(kind), wire{b: body}
		if err := s.fields(&sw); err != nil {
			return p, nil, err
		}
		if sw.truncated || len(sw.b) > 0 {
			return p, nil, malformed("segment %d (type %d) of %d bytes does not end with its fields",
				len(p.Segments)+1, kind, len(body)+segmentHeaderSize)
		}
		p.Segments = append(p.Segments, s)
	}
	return p, b[n:], nil
}

// nextSegment consumes one segment from w, and returns its type and its body without the segment header.
func nextSegment(w *wire) (kind uint8, body []byte, err error) {
	var n uint32
	left := len(w.b)
	w.all(&kind, &n)
	if w.truncated || n < segmentHeaderSize || int64(n) > int64(left) {
		return 0, nil, malformed("a segment of type %d says that it has %d bytes: %d are left of the packet",
			kind, n, left)
	}
	return kind, w.take(int(n) - segmentHeaderSize), nil
}

// Append appends the encoding of p to `to`.
func Append(to []byte, p *Packet) ([]byte, error) {
	var n uint32
	w := wire{write: true, b: to}
	p.fields(&w, &n)
	for _, s := range p.Segments {
		kind, at := s.Type(), len(w.b)
		w.all(&kind, &n)
		if err := s.fields(&w); err != nil {
			return to, err
		}
		binary.BigEndian.PutUint32(w.b[at+1:], uint32(len(w.b)-at))
	}
	total := len(w.b) - len(to)
	binary.BigEndian.PutUint32(w.b[len(to)+2:], uint32(total))
	if _, err := packetSize(w.b[len(to):]); err != nil {
		return to, err
	}
	return w.b, nil
}
