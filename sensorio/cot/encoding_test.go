package cot

import (
	"strings"
	"testing"
)

// Would catch a declared encoding that is rejected, and a detail that is extracted at wrong offsets after conversion.
func TestDeclaredEncodings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ encoding, sent, want string }{
		{"US-ASCII", "Pisky", "Pisky"},
		{"windows-1251", "\xcf\xb3\xf1\xea\xe8", "Піски"},
		{"windows-1251", "Піски", "Піски"},
		{"latin1", "H\xf6he", "Höhe"},
		{"cp850", "H\x94he", "Höhe"},
		{"utf-8", "H\xf6he", ""},
		{"unheard-of", "H\xf6he", ""},
	} {
		text := strings.NewReplacer("UTF-8", c.encoding, "</detail>", "<a>"+c.sent+"</a></detail>").Replace(shot)
		e, err := Parse([]byte(text))
		if (err != nil) != (c.want == "") || err == nil && !strings.HasSuffix(e.Detail, "<a>"+c.want+"</a>") {
			t.Errorf("%s: %q, %v", c.encoding, e.Detail, err)
		}
	}
}
