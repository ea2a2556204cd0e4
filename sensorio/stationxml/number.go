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

// plain is an xsd:double that a document has reason to hold: the exponent is bounded before big.Rat sees it.
var plain = regexp.MustCompile(`^[+-]?[0-9]{1,20}(\.[0-9]{0,30})?([eE][+-]?[0-9]{1,2})?$`)

// fixed returns a number as a count of unit, rounded half away from zero.
func fixed(name, text string, unit *big.Rat) (int64, error) {
	text = strings.TrimSpace(text)
	if !plain.MatchString(text) {
		return 0, malformed("%s: %.40q is not a number", name, text)
	}
	v, ok := decimal.ParseIn(text, unit)
	if !ok || max(v, -v) > 1<<53 {
		return 0, malformed("%s: %s is too large", name, text)
	}
	return v, nil
}

// Units: a 1e-7 degree, a millimetre, and a microradian of degrees.
var (
	e7         = big.NewRat(1, 1e7)
	millimetre = big.NewRat(1, 1000)
	// 180 / pi e-6 degrees to 14 digits: 360 degrees are right to 1e-7 microradian.
	microradian = big.NewRat(57295779513082, 1e18)
)

// text is a count of unit as a decimal of at most 12 places that fixed reads back.
func text(v int64, unit *big.Rat) string {
	s := new(big.Rat).Mul(new(big.Rat).SetInt64(v), unit).FloatString(12)
	return strings.TrimRight(strings.TrimRight(s, "0"), ".")
}

// layouts of times: xsd:dateTime; without a zone it is UTC, as the standard says.
var layouts = []string{"2006-01-02T15:04:05.999999999Z07:00", "2006-01-02T15:04:05.999999999", "2006-01-02"}

// Documents write 2599 or 9999 for "until further notice". Records are of 1970 or later, so what began before has
// always been so.
const (
	firstYear = 1970
	openEnded = 2200
)

// epoch reads from when to when a channel is valid; 0 is open.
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
	return kept(b), kept(e), nil
}

// kept is a time as it is kept here, 0 for one beyond all records.
func kept(t time.Time) treaty.Time {
	if y := t.Year(); y < firstYear || y >= openEnded {
		return 0
	}
	return treaty.TimeOf(t)
}

// timeOf reads a time, the zero one for none.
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

// date is a time as epoch reads it, "" for 0.
func date(t treaty.Time) string {
	if t == 0 {
		return ""
	}
	return time.Unix(0, int64(t)).UTC().Format(layouts[0])
}

// float reads a number that is used as one.
func float(name, s string) (float64, error) {
	if s = strings.TrimSpace(s); !plain.MatchString(s) {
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
