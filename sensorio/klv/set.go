package klv

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"truceline/treaty"
)

// universalKey is the 16-byte key that begins every metadata set, the "UAS Datalink Local Set" of MISB ST 0601 (section
// 6.2).
var universalKey = []byte{0x06, 0x0e, 0x2b, 0x34, 0x02, 0x0b, 0x01, 0x01, 0x0e, 0x01, 0x03, 0x01, 0x01, 0, 0, 0}

const (
	// MaxSet bounds the metadata of one video frame, in bytes. The largest sets in use list a few hundred moving
	// targets in 20 KiB.
	MaxSet   = 256 << 10
	maxItems = 1024 // ST 0601.19 defines 142 items, and only a few may repeat
)

// An Item is a tag with its encoded value. An empty value means unknown.
type Item struct {
	Tag   Tag
	Value []byte
}

// Set is the metadata of one video frame, without its checksum. MISB ST 0601 calls it a local set.
type Set []Item

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: MISB ST 0601: %s", treaty.ErrMalformed, fmt.Sprintf(format, args...))
}

var errTruncated = errors.New("cut off")

// berLength parses a length in the Basic Encoding Rules of ASN.1 (see SMPTE ST 336). A first byte below 128 is the
// length itself. Otherwise the low bits of that byte give the number of bytes that follow and hold the length.
func berLength(b []byte) (n int, rest []byte, err error) {
	if len(b) == 0 {
		return 0, nil, errTruncated
	}
	if b[0] < 0x80 {
		return int(b[0]), b[1:], nil
	}
	size := int(b[0] & 0x7f)
	if size == 0 || size > 4 {
		return 0, nil, malformed("a length of %d bytes", size)
	}
	if len(b) <= size {
		return 0, nil, errTruncated
	}
	for _, c := range b[1 : 1+size] {
		n = n<<8 | int(c)
	}
	if n > MaxSet {
		return 0, nil, fmt.Errorf("%w: MISB ST 0601: a length of %d bytes, at most %d", treaty.ErrTooLarge, n, MaxSet)
	}
	return n, b[1+size:], nil
}

func appendLength(to []byte, n int) []byte {
	switch {
	case n < 0x80:
		return append(to, byte(n))
	case n < 0x100:
		return append(to, 0x81, byte(n))
	case n < 0x10000:
		return append(to, 0x82, byte(n>>8), byte(n))
	}
	return append(to, 0x83, byte(n>>16), byte(n>>8), byte(n))
}

// checksum returns the sum of b as big-endian 16-bit words (ST 0601, item 1).
func checksum(b []byte) (sum uint16) {
	for i, c := range b {
		sum += uint16(c) << (8 * ((i + 1) % 2))
	}
	return sum
}

// Parse parses the metadata set at the start of b, and also returns the bytes after it. The items' values point into b.
func Parse(b []byte) (s Set, rest []byte, err error) {
	if !bytes.HasPrefix(b, universalKey) {
		return nil, nil, malformed("it does not begin with the key of a UAS Datalink Local Set")
	}
	n, value, err := berLength(b[len(universalKey):])
	if err != nil || n > len(value) {
		return nil, nil, errors.Join(malformed("the set is cut off"), err)
	}
	value, rest = value[:n], value[n:]
	whole := b[:len(b)-len(rest)]
	if n < 4 || !bytes.Equal(value[n-4:n-2], []byte{1, 2}) ||
		checksum(whole[:len(whole)-2]) != binary.BigEndian.Uint16(value[n-2:]) {
		return nil, nil, malformed("the checksum is wrong or not the last item: bytes were lost on the way")
	}
	s, err = parseItems(value[:n-4])
	return s, rest, err
}

func parseItems(value []byte) (s Set, err error) {
	for len(value) > 0 {
		var it Item
		if it, value, err = parseItem(value); err != nil {
			return nil, err
		}
		if f, known := fields[it.Tag]; known && (len(it.Value) != f.size && len(it.Value) != 0 || s.has(it.Tag)) {
			return nil, malformed("item %d has %d bytes, not %d, or comes twice", it.Tag, len(it.Value), f.size)
		}
		if len(s) == maxItems {
			return nil, malformed("more than %d items", maxItems)
		}
		s = append(s, it)
	}
	return s, nil
}

// amended returns s with the items of its post-flight corrections (amendments, item 101) in front, so that lookups find
// the corrected values first.
func (s Set) amended() (Set, error) {
	var out Set
	for _, it := range s {
		if it.Tag == Amendment {
			better, err := parseItems(it.Value)
			if err != nil {
				return nil, fmt.Errorf("item %d: %w", Amendment, err)
			}
			out = append(better, out...) // the latest amendment takes precedence
		}
	}
	if out == nil {
		return s, nil
	}
	return append(out, s...), nil
}

// parseItem parses the item at the start of b: a tag of variable length with seven bits per byte (BER-OID), a length
// and a value.
func parseItem(b []byte) (it Item, rest []byte, err error) {
	for i, c := range b {
		it.Tag = it.Tag<<7 | Tag(c&0x7f)
		if i == 3 {
			return it, nil, malformed("a tag of more than 3 bytes")
		}
		if c >= 0x80 {
			continue
		}
		n, value, err := berLength(b[i+1:])
		if err == nil && n <= len(value) {
			it.Value = value[:n]
			return it, value[n:], nil
		}
		break
	}
	return it, nil, malformed("item %d is cut off", it.Tag)
}

// Append appends the encoding of s, with its checksum, to `to`.
func Append(to []byte, s Set) []byte {
	var value []byte
	for _, it := range s {
		if it.Tag >= 0x80 {
			value = append(value, 0x80|byte(it.Tag>>7))
		}
		value = append(appendLength(append(value, byte(it.Tag&0x7f)), len(it.Value)), it.Value...)
	}
	at := len(to)
	to = appendLength(append(to, universalKey...), len(value)+4)
	to = append(append(to, value...), 1, 2)
	return binary.BigEndian.AppendUint16(to, checksum(to[at:]))
}

func (s Set) has(t Tag) bool {
	for i := range s {
		if s[i].Tag == t {
			return true
		}
	}
	return false
}

// Bytes returns the value of item t, or nil if the item is absent or empty.
func (s Set) Bytes(t Tag) []byte {
	for i := range s {
		if s[i].Tag != t {
			continue
		}
		if len(s[i].Value) == 0 {
			return nil
		}
		return s[i].Value
	}
	return nil
}
