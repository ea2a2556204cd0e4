package agefile

import (
	"bytes"
	"crypto/ed25519"
	"encoding/pem"
	"errors"
	"io"
	"strings"
	"testing"

	"filippo.io/age"
	"golang.org/x/crypto/ssh"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Would catch a kind of key that encrypts but cannot decrypt, and a secret key in an error.
func TestKindsOfKey(t *testing.T) {
	classic, hybrid := must(age.GenerateX25519Identity()), must(age.GenerateHybridIdentity())
	public, private, _ := ed25519.GenerateKey(nil)
	sshPublic := string(ssh.MarshalAuthorizedKey(must(ssh.NewPublicKey(public))))
	other := []age.Identity{must(age.GenerateX25519Identity())}
	for secret, recipient := range map[string]string{
		classic.String(): classic.Recipient().String(),
		hybrid.String():  hybrid.Recipient().String(),
		string(pem.EncodeToMemory(must(ssh.MarshalPrivateKey(private, "")))):                               sshPublic,
		string(pem.EncodeToMemory(must(ssh.MarshalPrivateKeyWithPassphrase(private, "", []byte("lark"))))): sshPublic,
	} {
		recipients := must(ParseRecipients([]string{"# the registry", "", recipient + "\r"}))
		file := must(io.ReadAll(must(age.EncryptReader(strings.NewReader("names"), recipients...))))
		identities := must(ParseIdentities([]byte(secret), func() ([]byte, error) { return []byte("lark"), nil }))
		r, encrypted, err := Open(bytes.NewReader(file), identities)
		if err != nil || !encrypted || string(must(io.ReadAll(r))) != "names" {
			t.Errorf("%.20s: %v", recipient, err)
		}
		if _, _, err := Open(bytes.NewReader(file), other); !errors.Is(err, ErrWrongIdentity) {
			t.Errorf("%.20s with another identity: %v", recipient, err)
		}
		if _, err := ParseRecipients([]string{secret}); err == nil || strings.Contains(err.Error(), secret[20:40]) {
			t.Errorf("a secret key as recipient: %v", err)
		}
	}
	if CheckTogether([]age.Recipient{classic.Recipient(), hybrid.Recipient()}) == nil {
		t.Error("a classical recipient weakens a post-quantum one")
	}
}
