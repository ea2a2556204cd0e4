package client

import (
	"os"
	"path/filepath"
	"testing"

	"truceline/cli/internal/term"
	"truceline/treaty"
)

// Would catch a party's letter that is rejected, or yields different bytes, because of its encoding or line endings.
func TestOneText(t *testing.T) {
	const want = "To all:\n We deny it."
	for _, saved := range []string{
		want,
		"\uFEFFTo all:\r\n\tWe deny\tit.\r\n",
		"To all:\r\tWe deny it.\f\x1a",
		"\xff\xfeT\x00o\x00 \x00a\x00l\x00l\x00:\x00\r\x00\n\x00\t\x00W\x00e\x00 \x00d\x00e\x00n\x00y\x00 \x00i\x00t\x00.\x00",
	} {
		file := filepath.Join(t.TempDir(), "letter.txt")
		if err := os.WriteFile(file, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		text, err := term.ReadText(file, treaty.MaxText)
		if err != nil {
			t.Fatal(err)
		}
		reply := treaty.Reply{About: treaty.Hash{1}, Party: "A", Text: OneText(string(text))}
		if err := reply.Check(); err != nil || reply.Text != want {
			t.Errorf("%q: %q, %v", saved, reply.Text, err)
		}
	}
}
