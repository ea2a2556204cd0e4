package term

import (
	"slices"
	"testing"
	"unicode/utf8"
)

// Would catch a text that is wider than a terminal, or loses a character.
func TestFolded(t *testing.T) {
	for _, c := range []struct {
		text string
		want []string
	}{
		{"", nil},
		{"one two three", []string{"one", "two", "three"}},
		{"a b\nc\x1b", []string{"a b", "c\uFFFD"}},
		{"äöüäöüä b", []string{"äöüäö", "üä b"}},
	} {
		got := Folded(c.text, 5)
		if !slices.Equal(got, c.want) || slices.ContainsFunc(got, func(l string) bool {
			return utf8.RuneCountInString(l) > 5
		}) {
			t.Errorf("%q: %q, want %q", c.text, got, c.want)
		}
	}
}
