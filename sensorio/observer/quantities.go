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

// winds are the 16 points of the compass, from north, clockwise.
var winds = [16]string{
	"n", "nne", "ne", "ene", "e", "ese", "se", "sse", "s", "ssw", "sw", "wsw", "w", "wnw", "nw",
	"nnw",
}

const (
	uradPerDegree = 1e6 * math.Pi / 180
	windWidth     = 22.5 // degrees
	sigmaDegrees  = 5    // of a number that a person read off a compass
)

// uniform is the 1 sigma of a quantity of which only an interval of this width is known.
func uniform(width float64) float64 { return width / math.Sqrt(12) }

var (
	letters = strings.NewReplacer("north", "n", "south", "s", "east", "e", "west", "w", "-", "", " ", "")
	lists   = strings.NewReplacer(" and ", ",", " to ", ",", "/", ",", ";", ",")
)

// wind finds a compass word: N, SSE, south-east, south-south-east.
func wind(word string) (index int, ok bool) {
	w := letters.Replace(word)
	for i, name := range winds {
		if w == name {
			return i, true
		}
	}
	return 0, false
}

// direction reads a compass word, several that lie side by side, or degrees.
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
		i, ok := wind(word)
		if !ok {
			return nil, fmt.Errorf("%q is not one of the 16 winds (N, NNE, north-east ...) or a number of degrees", word)
		}
		hit[i] = true
	}
	return arc(hit, s)
}

// arc is the shortest arc over all winds that were named. Over a half circle they say nothing together.
func arc(hit [16]bool, s string) (*treaty.Angle, error) {
	best, from := 17, 0
	for i, h := range hit {
		if !h {
			continue
		}
		n := 0 // winds from i on that cover all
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
	middle := (float64(from) + float64(best-1)/2) * windWidth
	return angle(math.Mod(middle, 360), uniform(windWidth*float64(best))), nil
}

func angle(degrees, sigma float64) *treaty.Angle {
	return &treaty.Angle{
		Urad:      int64(math.Round(degrees * uradPerDegree)),
		SigmaUrad: int64(math.Round(sigma * uradPerDegree)),
	}
}

// unknownWord reports whether a cell says that nothing is known.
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

// thousands finds a number that is a thousand times another one elsewhere: 1.500 and 1,500.
var thousands = regexp.MustCompile(`(^|[^0-9.,])[1-9][0-9]{0,2}[.,][0-9]{3}($|[^0-9.,])`)

// rough is a quantity in words: from, to, and how it was qualified.
type rough struct {
	lo, hi  float64
	about   bool
	atLeast bool
	span    bool // two numbers
	rest    string
}

// about are the words before a number that is not exact; least those before one that is a lower bound.
var (
	about = []string{"approximately ", "approx. ", "approx ", "about ", "around ", "circa ", "ca. ", "c. ", "~"}
	least = []string{"at least ", "no less than ", "not less than ", "more than ", "over ", ">=", "≥", ">"}
)

// quantity reads "5-6km", "about 500 m", "at least 15", "1.4–1.6 km".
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

// maxDistanceMm: nobody hears or sees further.
const maxDistanceMm = 200_000_000

// distance reads metres and kilometres, as an interval in millimetres; 0, 0 where none was given.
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
	if unit == 1e3 && thousands.MatchString(s) { // as kilometres only one of the two can be heard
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

// maxCount bounds the number of one report: the busiest days of 2017 had some thousands.
const maxCount = 100_000

// numerals are numbers as reports write them, from one.
var numerals = []string{
	"one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve", "thirteen",
	"fourteen",
	"fifteen", "sixteen", "seventeen", "eighteen", "nineteen", "twenty",
}

// count reads how many; one where the cell is empty.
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
