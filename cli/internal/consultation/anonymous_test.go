package consultation

import (
	"bytes"
	"crypto/ed25519"
	"io"
	"testing"

	"filippo.io/age"
	"filippo.io/age/agessh"
)

// untagged blanks the tag of its key, as earlier versions did.
type untagged struct{ age.Recipient }

func (r untagged) Wrap(fileKey []byte) ([]*age.Stanza, error) {
	stanzas, err := r.Recipient.Wrap(fileKey)
	stanzas[0].Args[0] = "AAAAAA"
	return stanzas, err
}

// Would catch a file of an earlier version that its recipient can no longer read.
func TestAnonymousRecipients(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	told := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, 32))
	identity, err := agessh.NewEd25519Identity(told)
	check(err)
	var file bytes.Buffer
	w, err := age.Encrypt(&file, untagged{identity.Recipient()})
	check(err)
	_, err = io.WriteString(w, "Three ships.")
	check(err)
	check(w.Close())
	r, err := age.Decrypt(bytes.NewReader(file.Bytes()), anyStanza{told})
	check(err)
	if text, _ := io.ReadAll(r); string(text) != "Three ships." {
		t.Errorf("the recipient reads %q", text)
	}
	if _, err := age.Decrypt(&file, anyStanza{ed25519.NewKeyFromSeed(make([]byte, 32))}); err == nil {
		t.Error("another government can read it")
	}
}
