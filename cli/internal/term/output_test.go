package term

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Would catch a file from Windows that is misread, or refused without its cause.
func TestReadText(t *testing.T) {
	const declaration = `<?xml version="1.0" encoding="windows-1251"?>`
	for _, c := range []struct{ saved, want, refusal string }{
		{"\ufeff{Юг}", "{Юг}", ""},
		{"\xff\xfe{\x00\x2e\x04\x33\x04}\x00", "{Юг}", ""},
		{declaration + "\xde\xe3", declaration + "Юг", ""},
		{declaration + "Юг", declaration + "Юг", ""},
		{"{\x00\x2e\x04\x33\x04}\x00", "", "zero bytes: save it as UTF-8"},
		{"{\xde\xe3}", "", "is not UTF-8"},
		{"PK\x03\x04\x00", "", "is an archive"},
	} {
		file := filepath.Join(t.TempDir(), "map")
		if err := os.WriteFile(file, []byte(c.saved), 0o600); err != nil {
			t.Fatal(err)
		}
		b, err := ReadText(file, 100)
		if string(b) != c.want || !strings.Contains(fmt.Sprint(err), c.refusal) {
			t.Errorf("%q: %q, %v", c.saved, b, err)
		}
	}
}
