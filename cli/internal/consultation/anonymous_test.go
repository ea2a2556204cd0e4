package consultation

import (
	"bytes"
	"crypto/ed25519"
	"io"
	"testing"

	"filippo.io/age"
)

// Would catch a header that shows a recipient's key tag or the number of recipients.
func TestAnonymousRecipients(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	told := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, 32))
	recipient, err := recipientOf(told.Public().(ed25519.PublicKey))
	check(err)
	all, err := anonymous([]age.Recipient{recipient}, 8)
	check(err)
	var file bytes.Buffer
	w, err := age.Encrypt(&file, all...)
	check(err)
	_, err = io.WriteString(w, "Three ships.")
	check(err)
	check(w.Close())
	if got := bytes.Count(file.Bytes(), []byte("-> ssh-ed25519 "+blankTag+" ")); got != 8 {
		t.Errorf("%d stanzas without a tag, want 8:\n%s", got, &file)
	}
	r, err := age.Decrypt(bytes.NewReader(file.Bytes()), anyStanza{told})
	check(err)
	if text, _ := io.ReadAll(r); string(text) != "Three ships." {
		t.Errorf("the recipient reads %q", text)
	}
	if _, err := age.Decrypt(&file, anyStanza{ed25519.NewKeyFromSeed(make([]byte, 32))}); err == nil {
		t.Error("another government can read it")
	}
}
