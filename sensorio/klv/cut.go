package klv

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"truceline/sensorio"
	"truceline/treaty"
)

// memory holds the items that a set may leave out.
type memory map[Tag]remembered

type remembered struct {
	value []byte
	sent  int64 // item 2 of its set, microseconds
}

var (
	// lasting items are sent now and then, and hold until they change.
	lasting = []Tag{OperationalMode, LeapSeconds, CorrectionOffset}
	// onChange items hold for onChangeUs after they were sent (MISB ST 0107, report on change).
	onChange = []Tag{
		SensorLatitude, SensorLongitude, SensorAltitude, SensorHeight, SensorHeightHigh, Flags,
		TargetLatitude, TargetLongitude, TargetElevation, TargetCE90, TargetLE90,
	}
)

const onChangeUs = 30_000_000

// join puts before a set the items that it leaves out. A malformed set is left as it is, for the decoder to report.
func (m memory) join(set []byte) []byte {
	s, rest, err := Parse(set)
	if err != nil || len(rest) > 0 { // or it has one before it already
		return set
	}
	const most = 8 // bytes of an item: longer ones are malformed, and would be copied before each set
	now := raw(s.Bytes(TimeStamp), false)
	var before Set
	for _, t := range slices.Concat(lasting, onChange) {
		b, last, lasts := s.Bytes(t), m[t], slices.Contains(lasting, t)
		switch {
		case len(b) > most:
		case b != nil || s.has(t) && !lasts: // an empty item means unknown
			m[t] = remembered{bytes.Clone(b), now}
		case last.value != nil && (lasts || now >= last.sent && now-last.sent <= onChangeUs):
			before = append(before, Item{t, last.value})
		}
	}
	if before == nil {
		return set
	}
	return append(Append(nil, before), set...)
}

// Join puts before each set of a source what it needs from earlier ones, as Cut does.
func Join(s sensorio.Source) sensorio.Source { return sensorio.Rewrite(s, memory{}.join) }

// maxJunk bounds what is passed over in search of a set, or of a packet.
const maxJunk = 1 << 20

type cutter struct {
	file   *counter
	r      *bufio.Reader // of sets, and perhaps of something between them
	before memory
}

type counter struct {
	io.Reader
	n int64
}

func (c *counter) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.n += int64(n)
	return n, err
}

// Cut cuts an MPEG transport stream, or a stream of sets alone, into sets.
func Cut(r io.Reader) sensorio.Cutter { return &cutter{file: &counter{Reader: r}, before: memory{}} }

// Next returns the next set.
func (c *cutter) Next() (sensorio.Piece, error) {
	if c.r == nil {
		c.r = bufio.NewReaderSize(c.file, 64<<10)
		if head, _ := c.r.Peek(packetSize + 1); isTransport(head) {
			c.r = bufio.NewReader(&transport{r: c.r, tables: map[uint16][]byte{0: nil}})
		}
	}
	for junk := 0; ; junk++ {
		head, err := c.r.Peek(len(key))
		if bytes.Equal(head, key) {
			break
		}
		if err != nil {
			return sensorio.Piece{}, err
		}
		if junk == maxJunk {
			return sensorio.Piece{}, bad("no local set in %d bytes: it is another format", maxJunk)
		}
		_, _ = c.r.Discard(1) // it is there
	}
	head, err := c.r.Peek(len(key) + 5)
	if err != nil && !errors.Is(err, io.EOF) {
		return sensorio.Piece{}, err
	}
	n, rest, err := berLength(head[len(key):])
	if err != nil {
		return sensorio.Piece{}, fmt.Errorf("at byte %d: %w", c.file.n, errors.Join(bad("a set without an end"), err))
	}
	b := make([]byte, len(head)-len(rest)+n)
	if _, err := io.ReadFull(c.r, b); err != nil {
		return sensorio.Piece{}, fmt.Errorf("%w: the last set is torn: %w", treaty.ErrMalformed, err)
	}
	return sensorio.Piece{Bytes: c.before.join(b), Read: c.file.n}, nil
}

// Sniff reports whether a file begins with a set or with packets of a transport stream.
func Sniff(head []byte) bool { return bytes.HasPrefix(head, key) || isTransport(head) }
