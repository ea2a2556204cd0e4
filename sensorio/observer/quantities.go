package observer

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"truceline/treaty"
)

// compassPoints are the 16 points of the compass, clockwise from north.
var compassPoints = [16]string{
	"n", "nne", "ne", "ene", "e", "ese", "se", "sse", "s", "ssw", "sw", "wsw", "w", "wnw", "nw",
	"nnw",
}

const (
	uradPerDegree = 1e6 * math.Pi / 180
	pointWidthDeg = 22.5
	sigmaDegrees  = 5 // uncertainty of a bearing that an observer reads from a compass
)

// uniformSigma returns the standard deviation of a uniform distribution of the given width.
func uniformSigma(width float64) float64 { return width / math.Sqrt(12) }

var (
	letters = strings.NewReplacer("north", "n", "south", "s", "east", "e", "west", "w", "-", "", " ", "")
	lists   = strings.NewReplacer(" and ", ",", " to ", ",", "/", ",", ";", ",")
)

// compassPoint returns the index in compassPoints of a word such as "sse" or "south-east".
func compassPoint(word string) (index int, ok bool) {
	w := letters.Replace(word)
	for i, name := range compassPoints {
		if w == name {
			return i, true
		}
	}
	return 0, false
}

// direction parses a compass point, a list of neighbouring points, or degrees. It returns nil if s is empty or
// "unknown".
func direction(s string) (*treaty.Angle, error) {
	s = strings.ToLower(strings.TrimSpace(s))
	if s == "" || unknownWord(s) {
		return nil, nil
	}
	number := strings.TrimSpace(strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(s, "°"), "degrees"), "deg"))
	if v, err := plainNumber(number); err == nil {
		if v > 360 {
			return nil, fmt.Errorf("%q is over 360 degrees", s)
		}
		return angle(v, sigmaDegrees), nil
	}
	var hit [16]bool
	for word := range strings.SplitSeq(lists.Replace(s), ",") {
		if word = strings.TrimSpace(word); word == "" {
			continue
		}
		i, ok := compassPoint(word)
		if !ok {
			return nil, fmt.Errorf("%q is not one of the 16 winds (N, NNE, north-east ...) or a number of degrees", word)
		}
		hit[i] = true
	}
	return arc(hit, s)
}

// arc returns the centre and sigma of the shortest arc that covers all named compass points. It fails if the arc
// exceeds a half circle.
func arc(hit [16]bool, s string) (*treaty.Angle, error) {
	best, from := 17, 0
	for i, h := range hit {
		if !h {
			continue
		}
		n := 0 // number of compass points, clockwise from i, that cover all the points in the text
		for k := range 16 {
			if hit[(i+k)%16] {
				n = k + 1
			}
		}
		if n < best {
			best, from = n, i
		}
	}
	if best > 8 {
		return nil, fmt.Errorf("%q spans more than half of the compass: report each direction by itself", s)
	}
	middle := (float64(from) + float64(best-1)/2) * pointWidthDeg
	return angle(math.Mod(middle, 360), uniformSigma(pointWidthDeg*float64(best))), nil
}

func angle(degrees, sigma float64) *treaty.Angle {
	return &treaty.Angle{
		Urad:      int64(math.Round(degrees * uradPerDegree)),
		SigmaUrad: int64(math.Round(sigma * uradPerDegree)),
	}
}

// unknownWord reports whether s is a word for "unknown", such as "n/k".
func unknownWord(s string) bool {
	switch strings.ToLower(s) {
	case "n/k", "nk", "n/a", "-", "unknown", "undetermined", "not known":
		return true
	}
	return false
}

// plainNumber reads digits with at most one point or comma among them, as people write them: no sign, no exponent.
func plainNumber(s string) (float64, error) {
	if s == "" || len(s) > 12 || strings.Trim(s, "0123456789.,") != "" || strings.HasPrefix(s, ",") ||
		strings.HasSuffix(s, ",") {
		return 0, errors.New("not a plain number")
	}
	return strconv.ParseFloat(strings.Replace(s, ",", ".", 1), 64)
}

// thousands matches a number such as 1.500 or 1,500, whose separator may mark either decimals or thousands.
var thousands = regexp.MustCompile(`(^|[^0-9.,])[1-9][0-9]{0,2}[.,][0-9]{3}($|[^0-9.,])`)

// rough is an approximate quantity as a person wrote it: a range from lo to hi, qualifiers such as "about" or "at
// least", and the remaining text, such as a unit.
type rough struct {
	lo, hi  float64
	about   bool
	atLeast bool
	span    bool // the text gave both ends of the range
	rest    string
}

// `about` lists the words that mark a number as approximate. `least` lists the words that mark a number as a lower
// bound.
var (
	about = []string{"approximately ", "approx. ", "approx ", "about ", "around ", "circa ", "ca. ", "c. ", "~"}
	least = []string{"at least ", "no less than ", "not less than ", "more than ", "over ", ">=", "≥", ">"}
)

// quantity parses a number or a range as people write it, such as "5-6km", "about 500 m" or "at least 15".
func quantity(s string) (r rough, err error) {
	s = strings.ToLower(strings.TrimSpace(s))
	cut := func(words []string) bool {
		for _, w := range words {
			if rest, ok := strings.CutPrefix(s, w); ok {
				s = strings.TrimSpace(rest)
				return true
			}
		}
		return false
	}
	r.about, r.atLeast = cut(about), cut(least)
	number := func() (float64, error) {
		n := strings.IndexFunc(s, func(c rune) bool { return !unicode.IsDigit(c) && c != '.' && c != ',' })
		if n < 0 {
			n = len(s)
		}
		v, err := plainNumber(s[:n])
		s = strings.TrimSpace(s[n:])
		return v, err
	}
	if r.lo, err = number(); err != nil {
		return r, err
	}
	r.hi = r.lo
	if rest, ok := strings.CutPrefix(s, "+"); ok {
		r.atLeast, s = true, strings.TrimSpace(rest)
	}
	for _, dash := range []string{"-", "–", "—", "to "} {
		rest, ok := strings.CutPrefix(s, dash)
		if !ok {
			continue
		}
		s = strings.TrimSpace(rest)
		if r.hi, err = number(); err != nil {
			return r, err
		}
		r.span = true
		break
	}
	r.rest = s
	if r.hi < r.lo {
		return r, errors.New("the second number is below the first")
	}
	return r, nil
}

// maxDistanceMm is the limit of an observer's hearing or sight: 200 km.
const maxDistanceMm = 200_000_000

// distance parses a distance in metres or kilometres into an interval in millimetres. It returns 0, 0 if none is given.
func distance(s string) (lo, hi int64, err error) {
	if s = strings.TrimSpace(s); s == "" || unknownWord(s) {
		return 0, 0, nil
	}
	r, err := quantity(s)
	unit := map[string]float64{
		"m": 1e3, "metres": 1e3, "meters": 1e3, "km": 1e6, "kilometres": 1e6,
		"kilometers": 1e6, "м": 1e3, "км": 1e6,
	}[r.rest]
	if err != nil || unit == 0 || r.atLeast || r.hi == 0 {
		return 0, 0, fmt.Errorf("%q is not a distance: write it as 500 m, about 500 m, 5-6 km", s)
	}
	// "1,500 m" may mean 1.5 m or 1500 m. "1,500 km" is not ambiguous, because 1500 km would be out of range.
	if unit == 1e3 && thousands.MatchString(s) {
		return 0, 0, fmt.Errorf("%q may be metres or thousands of them: write it as 1500 m or 1.5 km", s)
	}
	spread := 0.25
	if r.about {
		spread = 0.5
	}
	if r.span {
		spread = 0
	}
	lo, hi = int64(math.Round(r.lo*(1-spread)*unit)), int64(math.Round(r.hi*(1+spread)*unit))
	if hi > maxDistanceMm || hi < 1 {
		return 0, 0, fmt.Errorf("%q is beyond the range of hearing or sight", s)
	}
	return lo, hi, nil
}

// maxCount bounds the count of events in one report. On the busiest days of 2017, observers counted some thousands.
const maxCount = 100_000

// numerals are the English words for the numbers 1 to 20.
var numerals = []string{
	"one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve", "thirteen",
	"fourteen",
	"fifteen", "sixteen", "seventeen", "eighteen", "nineteen", "twenty",
}

// count parses a number of events into a range. An empty cell means one.
func count(s string) (lo, hi uint32, err error) {
	if s = strings.TrimSpace(s); s == "" {
		return 1, 1, nil
	}
	if i := slices.Index(numerals, strings.ToLower(s)); i >= 0 {
		return uint32(i + 1), uint32(i + 1), nil
	}
	r, err := quantity(s)
	if err != nil || r.rest != "" || thousands.MatchString(s) || r.lo != math.Trunc(r.lo) || r.hi != math.Trunc(r.hi) ||
		r.hi < 1 || r.hi > maxCount {
		return 0, 0, fmt.Errorf("%q is not a count: write it as 15, about 15, 10-15, at least 15 (at most %d)", s,
			maxCount)
	}
	a, b := r.lo, r.hi
	if r.about {
		a, b = math.Floor(0.75*a), math.Ceil(1.25*b)
	}
	if r.atLeast {
		b *= 10
	}
	return uint32(max(a, 0)), uint32(b), nil
}
