package stationxml

import (
	"fmt"
	"math"
	"math/big"
	"regexp"
	"strings"
	"time"

	"truceline/internal/decimal"
	"truceline/treaty"
)

// numberPattern matches an XML floating-point number (xsd:double) of reasonable size. It bounds the exponent, because
// big.Rat would expand a large one into a huge integer.
var numberPattern = regexp.MustCompile(`^[+-]?[0-9]{1,20}(\.[0-9]{0,30})?([eE][+-]?[0-9]{1,2})?$`)

// fixed parses a decimal number and returns it as an integer multiple of `unit`, rounded half away from zero.
func fixed(name, text string, unit *big.Rat) (int64, error) {
	text = strings.TrimSpace(text)
	if !numberPattern.MatchString(text) {
		return 0, malformed("%s: %.40q is not a number", name, text)
	}
	v, ok := decimal.ParseIn(text, unit)
	if !ok || max(v, -v) > 1<<53 {
		return 0, malformed("%s: %s is too large", name, text)
	}
	return v, nil
}

// This package's integer units, expressed in the document's degrees and metres.
var (
	e7         = big.NewRat(1, 1e7)
	millimetre = big.NewRat(1, 1000)
	// One microradian is 180/pi * 1e-6 degree. With 14 digits, a full turn is accurate to 1e-7 microradian.
	microradian = big.NewRat(57295779513082, 1e18)
)

// text formats v multiplied by `unit` as a decimal of at most 12 places. It is the inverse of [fixed].
func text(v int64, unit *big.Rat) string {
	s := new(big.Rat).Mul(new(big.Rat).SetInt64(v), unit).FloatString(12)
	return strings.TrimRight(strings.TrimRight(s, "0"), ".")
}

// layouts lists the accepted forms of xsd:dateTime. A time without a zone is UTC, as the standard specifies.
var layouts = []string{"2006-01-02T15:04:05.999999999Z07:00", "2006-01-02T15:04:05.999999999", "2006-01-02"}

// A channel's period is unbounded if it starts before firstYear, or ends in the year openEnded or later. Documents
// write years such as 2599 or 9999 for "until further notice", and no recording that Truceline handles is older than
// 1970.
const (
	firstYear = 1970
	openEnded = 2200
)

// epoch parses the start and end dates of a channel. A result of 0 means unbounded.
func epoch(from, to string) (begin, end treaty.Time, err error) {
	b, err := timeOf("startDate", from)
	if err != nil {
		return 0, 0, err
	}
	e, err := timeOf("endDate", to)
	switch {
	case err != nil:
		return 0, 0, err
	case b.Year() >= openEnded:
		return 0, 0, malformed("it begins in %d", b.Year())
	case !e.IsZero() && e.Year() < firstYear:
		return 0, 0, malformed("it ended in %d, before 1970: no record here is that old", e.Year())
	case !e.IsZero() && !e.After(b):
		return 0, 0, malformed("it is valid from %s to %s", from, to)
	}
	return boundedTime(b), boundedTime(e), nil
}

// boundedTime converts t, or returns 0 (unbounded) if its year is before firstYear or from openEnded on.
func boundedTime(t time.Time) treaty.Time {
	if y := t.Year(); y < firstYear || y >= openEnded {
		return 0
	}
	return treaty.TimeOf(t)
}

// timeOf parses a time. It returns the zero time for empty text.
func timeOf(name, text string) (t time.Time, err error) {
	if text = strings.TrimSpace(text); text == "" {
		return t, nil
	}
	for _, layout := range layouts {
		if t, err = time.Parse(layout, text); err == nil {
			return t.UTC(), nil
		}
	}
	return t, malformed("%s: %.40q is not a time such as 2026-11-23T12:00:00Z", name, text)
}

// date formats t for a document, or returns "" if t is 0.
func date(t treaty.Time) string {
	if t == 0 {
		return ""
	}
	return time.Unix(0, int64(t)).UTC().Format(layouts[0])
}

// float parses a finite floating-point number.
func float(name, s string) (float64, error) {
	if s = strings.TrimSpace(s); !numberPattern.MatchString(s) {
		return 0, malformed("%s: %.40q is not a number", name, s)
	}
	r, ok := new(big.Rat).SetString(s)
	if !ok {
		return 0, malformed("%s: %.40q is not a number", name, s)
	}
	f, _ := r.Float64()
	if math.IsInf(f, 0) {
		return 0, malformed("%s: %s is too large", name, s)
	}
	return f, nil
}

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: StationXML: %s", treaty.ErrMalformed, fmt.Sprintf(format, args...))
}
