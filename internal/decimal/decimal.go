// Package decimal converts between decimal text and fixed-point integers.
//
// The results become part of digitally signed data, so no conversion uses floating point, and all conversions round
// half away from zero. A number has an optional sign, digits with an optional point, and an optional exponent. The
// parameter `places` is the integer's number of decimal places: with 3 places, "1.5" is 1500.
package decimal

import (
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
)

// maxExponent limits the exponent, so that a short text such as 1e999999999 cannot cause much work.
const maxExponent = 999

// A number is the parsed form of a decimal text. Its magnitude is `whole`.`fraction` times 10^`exponent`.
type number struct {
	negative        bool
	whole, fraction string
	exponent        int
	plain           bool // true if there is no plus sign or exponent, and any point has digits on both sides
}

func scan(s string) (n number, ok bool) {
	var plus, point bool
	s, n.negative = strings.CutPrefix(s, "-")
	if !n.negative {
		s, plus = strings.CutPrefix(s, "+")
	}
	n.whole, s = cutDigits(s)
	s, point = strings.CutPrefix(s, ".")
	n.fraction, s = cutDigits(s)
	n.plain = !plus && s == "" && n.whole != "" && point == (n.fraction != "")
	if s != "" {
		exponent, err := strconv.Atoi(s[1:])
		if s[0] != 'e' && s[0] != 'E' || err != nil || exponent < -maxExponent || exponent > maxExponent {
			return n, false
		}
		n.exponent = exponent
	}
	return n, n.whole != "" || n.fraction != ""
}

func cutDigits(s string) (digits, rest string) {
	i := 0
	for i < len(s) && '0' <= s[i] && s[i] <= '9' {
		i++
	}
	return s[:i], s[i:]
}

// digit returns the i-th digit from the left, or 0 outside the written digits.
func (n *number) digit(i int) int64 {
	switch {
	case i < 0 || i >= len(n.whole)+len(n.fraction):
		return 0
	case i < len(n.whole):
		return int64(n.whole[i] - '0')
	}
	return int64(n.fraction[i-len(n.whole)] - '0')
}

func (n *number) round(places int) (v int64, ok bool) {
	kept := len(n.whole) + n.exponent + places
	for i := range kept {
		d := n.digit(i)
		if v > (math.MaxInt64-1-d)/10 { // leaves room for rounding up
			return 0, false
		}
		v = v*10 + d
	}
	if n.digit(kept) >= 5 {
		v++
	}
	if n.negative {
		v = -v
	}
	return v, true
}

// Parse returns the number s times 10^places, rounded to an integer. It reports false if s is not a number, or is too
// large.
func Parse(s string, places int) (v int64, ok bool) {
	n, ok := scan(s)
	if !ok {
		return 0, false
	}
	return n.round(places)
}

// ParsePlain is like Parse, but accepts only plain forms such as -48 and 48.0123, and returns an error with the reason.
func ParsePlain(s string, places int) (int64, error) {
	n, _ := scan(s)
	if !n.plain {
		return 0, fmt.Errorf("%q is not a plain decimal number such as 48.0123", s)
	}
	v, ok := n.round(places)
	if !ok {
		return 0, fmt.Errorf("%q is too large", s)
	}
	return v, nil
}

// ParseExact is like ParsePlain, but refuses a number that it would have to round.
func ParseExact(s string, places int) (int64, error) {
	n, _ := scan(s)
	if n.plain && len(strings.TrimRight(n.fraction, "0")) > places {
		return 0, fmt.Errorf("%q has more than %d decimal places", s, places)
	}
	return ParsePlain(s, places)
}

// ParseIn is like Parse for a unit that need not be a power of ten. The caller must bound the length of s.
func ParseIn(s string, unit *big.Rat) (v int64, ok bool) {
	if _, ok := scan(s); !ok {
		return 0, false
	}
	r, ok := new(big.Rat).SetString(s)
	if !ok {
		return 0, false
	}
	return Parse(r.Quo(r, unit).FloatString(0), 0) // FloatString rounds half away from zero too
}

// Format returns v divided by 10^places as the shortest decimal text without an exponent.
func Format(v int64, places int) string { return string(Append(nil, v, places)) }

// Append appends the result of Format to b.
func Append(b []byte, v int64, places int) []byte {
	u := uint64(v)
	if v < 0 {
		b, u = append(b, '-'), -u
	}
	s := strconv.FormatUint(u, 10)
	if len(s) <= places {
		s = strings.Repeat("0", places-len(s)+1) + s
	}
	b = append(b, s[:len(s)-places]...)
	if fraction := strings.TrimRight(s[len(s)-places:], "0"); fraction != "" {
		b = append(append(b, '.'), fraction...)
	}
	return b
}
