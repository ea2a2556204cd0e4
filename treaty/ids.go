package treaty

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"truceline/internal/rfc3339"
)

// Hash is a SHA-256 digest. Its zero value means "none".
type Hash [32]byte

// HashOf returns the SHA-256 of b.
func HashOf(b []byte) Hash { return sha256.Sum256(b) }

// IsZero reports whether h is the zero value.
func (h Hash) IsZero() bool { return h == Hash{} }

// String returns the digest as 64 lower-case hexadecimal characters.
func (h Hash) String() string { return hex.EncodeToString(h[:]) }

// Short returns the first 12 hexadecimal characters. Use it for display, never for comparison.
func (h Hash) Short() string { return hex.EncodeToString(h[:6]) }

// MarshalText returns the digest in hexadecimal.
func (h Hash) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText reads 64 hexadecimal characters.
func (h *Hash) UnmarshalText(b []byte) error {
	if len(b) != 2*len(h) {
		return fmt.Errorf("%w: a digest is %d hexadecimal characters, this has %d", ErrMalformed, 2*len(h), len(b))
	}
	if _, err := hex.Decode(h[:], b); err != nil {
		return fmt.Errorf("%w: digest: %v", ErrMalformed, err)
	}
	return nil
}

// ParseHash reads 64 hexadecimal characters.
func ParseHash(s string) (h Hash, err error) {
	err = h.UnmarshalText([]byte(s))
	return h, err
}

// Nation is the ISO 3166-1 alpha-3 code of a member, such as "POL". Each nation has one node and one vote.
type Nation string

// Valid reports whether n is three capital letters.
func (n Nation) Valid() bool {
	if len(n) != 3 {
		return false
	}
	for i := range len(n) {
		if n[i] < 'A' || n[i] > 'Z' {
			return false
		}
	}
	return true
}

// Party is the accord's short code, such as "A", for a side of the conflict that can be found responsible. The empty
// Party means nobody.
type Party string

// Time is a point in UTC, nanoseconds since 1970-01-01. Signed bytes carry no other kind of time.
type Time int64

// TimeOf converts a time.Time.
func TimeOf(t time.Time) Time { return Time(t.UnixNano()) }

// Std converts to the standard library's time, in UTC.
func (t Time) Std() time.Time { return time.Unix(0, int64(t)).UTC() }

// Add returns t+d.
func (t Time) Add(d time.Duration) Time { return t + Time(d) }

// Sub returns t-u.
func (t Time) Sub(u Time) time.Duration { return time.Duration(t - u) }

// String returns the time in RFC 3339, with nanoseconds.
func (t Time) String() string { return t.Std().Format(time.RFC3339Nano) }

// MarshalText returns the time in RFC 3339.
func (t Time) MarshalText() ([]byte, error) { return []byte(t.String()), nil }

// UnmarshalText reads RFC 3339, also with a space between date and time.
func (t *Time) UnmarshalText(b []byte) error {
	s, err := time.Parse(time.RFC3339Nano, rfc3339.Normalize(string(b)))
	if err != nil {
		return fmt.Errorf("%w: %.40q is not a time such as 2026-03-01T12:00:00Z: date, time, then Z for UTC or an offset such as +02:00", ErrMalformed, b)
	}
	if y := s.Year(); y < 1971 || y > 2200 {
		return fmt.Errorf("%w: time %s is outside the years 1971 to 2200", ErrMalformed, b)
	}
	*t = TimeOf(s)
	return nil
}

// UnmarshalJSON is like UnmarshalText, but also accepts years outside 1971 to 2200 if the text is exactly as
// MarshalText writes it. A nation can sign a record with any time, and one such record must not make a whole JSON
// response unreadable.
func (t *Time) UnmarshalJSON(b []byte) error {
	var text *string
	err := json.Unmarshal(b, &text)
	if err != nil || text == nil {
		return err
	}
	s, err := time.Parse(time.RFC3339Nano, *text)
	if err != nil || TimeOf(s).String() != *text {
		return t.UnmarshalText([]byte(*text))
	}
	*t = TimeOf(s)
	return nil
}

// PPM is a probability in millionths: 0 to 1,000,000.
type PPM uint32

// Certain is the PPM of probability one.
const Certain PPM = 1_000_000

// Float returns the probability from 0 to 1, for display and for computations that are not signed.
func (p PPM) Float() float64 { return float64(p) / float64(Certain) }
