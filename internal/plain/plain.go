// Package plain formats untrusted values and measurements as one line of plain text. The result cannot move a
// terminal's cursor, reorder the surrounding text or start a new line. It is not escaped for HTML or XML.
package plain

import (
	"fmt"
	"strings"
	"unicode"
)

// Text makes untrusted text safe to print on one line. It replaces newlines and tabs by spaces, and other unprintable
// characters by U+FFFD.
func Text(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return ' '
		case unicode.IsPrint(r):
			return r
		}
		return '\uFFFD'
	}, s)
}

// List applies Text to each word, and joins the results with commas.
func List[T ~string](words []T) string {
	out := make([]string, len(words))
	for i, w := range words {
		out[i] = Text(string(w))
	}
	return strings.Join(out, ", ")
}

// Metres formats a length in millimetres as m or km.
func Metres(mm int64) string {
	if mm >= 1_000_000 {
		return fmt.Sprintf("%g km", float64(mm)/1e6)
	}
	return fmt.Sprintf("%g m", float64(mm)/1e3)
}

// Percent formats parts per million as a percentage.
func Percent[T ~uint32](ppm T) string { return fmt.Sprintf("%g%%", float64(ppm)/1e4) }

// Finding returns a finding as one phrase. For a breach, the phrase also names the party and, if one is given, the
// clause.
func Finding[P, C ~string](finding fmt.Stringer, party P, clause C) string {
	phrase := finding.String()
	if phrase != "BREACH" {
		return phrase
	}
	phrase += " by " + Text(string(party))
	if clause != "" {
		phrase += " of clause " + Text(string(clause))
	}
	return phrase
}
