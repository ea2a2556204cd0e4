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

// maxFlights bounds the missions, and the jobs, that are remembered at once. When there are more, all are forgotten:
// they come again within minutes.
const maxFlights = 256

// maxRemembered bounds one of their segments in bytes: both kinds have fixed sizes below it.
const maxRemembered = 128

// memory holds the latest mission segment of each flight, and the latest definition of each of its jobs, as they came.
type memory struct{ plans, jobs map[flight][]byte }

type flight struct {
	platform     [10]byte
	mission, job uint32
}

func remember(in *map[flight][]byte, f flight, segment []byte) {
	if len(segment) > maxRemembered {
		return // it is malformed, and would be copied before each packet
	}
	if *in == nil || len(*in) >= maxFlights {
		*in = map[flight][]byte{}
	}
	(*in)[f] = bytes.Clone(segment)
}

// join puts before a packet what its dwells and statuses need from earlier ones, in a packet of its own. What is
// malformed is left as it is, for the decoder to say so; and so is what follows the first packet of a message.
func (m *memory) join(message []byte) []byte {
	n, err := size(message)
	if err != nil || n > len(message) {
		return message
	}
	f := flight{platform: [10]byte(message[14:24]), mission: binary.BigEndian.Uint32(message[24:])}
	job := f
	job.job = binary.BigEndian.Uint32(message[28:])
	var needs, plan, task bool // plan and task: it has its own, before what needs them
	for w := (wire{b: message[headerSize:n]}); len(w.b) > 0; {
		at := w.b
		kind, body, err := segment(&w)
		if err != nil {
			return message
		}
		switch {
		case kind == 1:
			plan = plan || !needs
			remember(&m.plans, f, at[:segmentHead+len(body)])
		case kind == 5 && len(body) >= 4:
			task = task || !needs
			remember(&m.jobs, flight{f.platform, f.mission, binary.BigEndian.Uint32(body)}, at[:segmentHead+len(body)])
		case kind == 2 || kind == 10:
			needs = true
		}
	}
	var first []byte
	if needs && !plan {
		first = append(first, m.plans[f]...)
	}
	if needs && !task {
		first = append(first, m.jobs[job]...)
	}
	if first == nil {
		return message
	}
	out := slices.Concat(message[:headerSize], first, message)
	binary.BigEndian.PutUint32(out[2:], uint32(headerSize+len(first)))
	return out
}

type cutter struct {
	r      *bufio.Reader
	read   int64
	before memory
}

// Cut cuts a file or stream into packets, each after what it needs from earlier ones. A header that cannot be ends it:
// what follows cannot be found.
func Cut(r io.Reader) sensorio.Cutter { return &cutter{r: bufio.NewReaderSize(r, 64<<10)} }

// Next returns the next message.
func (c *cutter) Next() (sensorio.Piece, error) {
	head, err := c.r.Peek(headerSize)
	if len(head) == 0 && errors.Is(err, io.EOF) {
		return sensorio.Piece{}, io.EOF
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return sensorio.Piece{}, err
	}
	n, err := size(head)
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
	return sensorio.Piece{Bytes: c.before.join(b), Read: c.read}, nil
}

// Join puts before each packet of a source what it needs from earlier ones, as Cut does; what has it is left as it is.
func Join(s sensorio.Source) sensorio.Source { return sensorio.Rewrite(s, new(memory).join) }

// Sniff reports whether a file begins with a packet.
func Sniff(head []byte) bool {
	n, err := size(head)
	return err == nil && n > headerSize+segmentHead && len(head) > headerSize && head[headerSize] > 0 &&
		head[headerSize] < 103
}
