package yamltext

import (
	"fmt"
	"strings"
	"testing"
)

// Would catch a missing remedy for a file in a Windows code page, and the refusal of a valid UTF-16 file.
func TestCheck(t *testing.T) {
	var many strings.Builder
	many.WriteString("a: b\nc:\n")
	for i := range maxKeys + 1 {
		fmt.Fprintf(&many, "  k%d: 1\n", i)
	}
	for text, want := range map[string]string{
		"a: é\n":              "",
		"\xef\xbb\xbfa: b":    "",
		"\xff\xfea\x00:\x00":  "",
		"a: b\nc: caf\xe9\nd": "line 2",
		"":                    "empty",
		" \r\n":               "empty",
		many.String():         "line 3 begins a mapping of 5001 keys",

		strings.Repeat("- {a: 1, b: 2}\n", maxKeys): "",
	} {
		err := Check([]byte(text))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%.50q: %v, want %q", text, err, want)
		}
	}
}
