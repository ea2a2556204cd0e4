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

// An itemCache holds the latest values of the metadata items that a camera need not repeat in every set (the metadata
// of one video frame).
type itemCache map[Tag]cachedItem

type cachedItem struct {
	value  []byte
	sentUs int64 // the time stamp (item 2) of the set that carried the item
}

var (
	// persistentTags are the items that are sent only occasionally, and stay valid until they change.
	persistentTags = []Tag{OperationalMode, LeapSeconds, CorrectionOffset}
	// onChangeTags are the items that a camera may omit while they are unchanged (MISB ST 0107, "report on change").
	// Each stays valid for onChangeUs microseconds after it was sent.
	onChangeTags = []Tag{
		SensorLatitude, SensorLongitude, SensorAltitude, SensorHeight, SensorHeightHigh, Flags,
		TargetLatitude, TargetLongitude, TargetElevation, TargetCE90, TargetLE90,
	}
)

const onChangeUs = 30_000_000

// join makes a set (the metadata of one video frame) decodable on its own. If the set omits items whose cached values
// are still valid, join prepends an extra set with those values. A malformed set is returned unchanged, for the decoder
// to report.
func (m itemCache) join(set []byte) []byte {
	s, rest, err := Parse(set)
	if err != nil || len(rest) > 0 { // if a second set follows, the cached items have already been prepended
		return set
	}
	// An item longer than maxItemSize bytes is malformed, and caching it would inflate every later message.
	const maxItemSize = 8
	now := integer(s.Bytes(TimeStamp), false)
	var before Set
	for _, t := range slices.Concat(persistentTags, onChangeTags) {
		b, last, lasts := s.Bytes(t), m[t], slices.Contains(persistentTags, t)
		switch {
		case len(b) > maxItemSize:
		case b != nil || s.has(t) && !lasts: // a metadata item that is present but empty means "unknown"
			m[t] = cachedItem{bytes.Clone(b), now}
		case last.value != nil && (lasts || now >= last.sentUs && now-last.sentUs <= onChangeUs):
			before = append(before, Item{t, last.value})
		}
	}
	if before == nil {
		return set
	}
	return append(Append(nil, before), set...)
}

// Join wraps the live source s so that each set (the metadata of one video frame) decodes on its own. It prefixes a set
// with the earlier values of the items that the set omits. Cut does the same for a file.
func Join(s sensorio.Source) sensorio.Source { return sensorio.Rewrite(s, itemCache{}.join) }

// maxSkipped bounds the bytes that are skipped in search of the next metadata set or MPEG transport packet.
const maxSkipped = 1 << 20

type splitter struct {
	file  *countingReader
	r     *bufio.Reader // the KLV stream, which may have other data between its sets
	cache itemCache
}

type countingReader struct {
	io.Reader
	n int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	c.n += int64(n)
	return n, err
}

// Cut returns a Splitter that yields one message for each set (the metadata of one video frame). The input is an MPEG
// transport stream, or plain key-length-value (KLV) data.
func Cut(r io.Reader) sensorio.Splitter {
	return &splitter{file: &countingReader{Reader: r}, cache: itemCache{}}
}

// Next returns the metadata set of the next video frame.
func (c *splitter) Next() (sensorio.Piece, error) {
	if c.r == nil {
		c.r = bufio.NewReaderSize(c.file, 64<<10)
		if head, _ := c.r.Peek(packetSize + 1); isTransport(head) {
			c.r = bufio.NewReader(&demuxer{r: c.r, tables: map[uint16][]byte{0: nil}})
		}
	}
	for junk := 0; ; junk++ {
		head, err := c.r.Peek(len(universalKey))
		if bytes.Equal(head, universalKey) {
			break
		}
		if err != nil {
			return sensorio.Piece{}, err
		}
		if junk == maxSkipped {
			return sensorio.Piece{}, malformed("no local set in %d bytes: it is another format", maxSkipped)
		}
		_, _ = c.r.Discard(1) // cannot fail after the Peek
	}
	head, err := c.r.Peek(len(universalKey) + 5)
	if err != nil && !errors.Is(err, io.EOF) {
		return sensorio.Piece{}, err
	}
	n, rest, err := berLength(head[len(universalKey):])
	if err != nil {
		return sensorio.Piece{}, fmt.Errorf("at byte %d: %w", c.file.n,
			errors.Join(malformed("a set has an invalid length"), err))
	}
	b := make([]byte, len(head)-len(rest)+n)
	if _, err := io.ReadFull(c.r, b); err != nil {
		return sensorio.Piece{}, fmt.Errorf("%w: the last set is torn: %w", treaty.ErrMalformed, err)
	}
	return sensorio.Piece{Bytes: c.cache.join(b), Read: c.file.n}, nil
}

// Sniff reports whether a file begins with a KLV metadata set or with packets of an MPEG transport stream.
func Sniff(head []byte) bool { return bytes.HasPrefix(head, universalKey) || isTransport(head) }
