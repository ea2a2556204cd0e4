package consultation

import (
	"crypto/ed25519"
	"math/rand/v2"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"golang.org/x/crypto/ssh"
)

// An age header for an Ed25519 key carries a tag of that key, and the governments' keys are public. So the header would
// tell who was told. The tag takes no part in the encryption: it is blanked here, and a reader tries every stanza.

// blankTag stands in place of a key's tag.
const blankTag = "AAAAAA"

func recipientOf(key ed25519.PublicKey) (*agessh.Ed25519Recipient, error) {
	public, err := ssh.NewPublicKey(key)
	if err != nil {
		return nil, err
	}
	return agessh.NewEd25519Recipient(public)
}

// untagged is a recipient whose stanza does not name its key.
type untagged struct{ age.Recipient }

func (r untagged) Wrap(fileKey []byte) ([]*age.Stanza, error) {
	stanzas, err := r.Recipient.Wrap(fileKey)
	for _, s := range stanzas {
		s.Args[0] = blankTag
	}
	return stanzas, err
}

// anonymous returns recipients that reveal neither who they are nor how many: they are filled up to a fixed number with
// keys that nobody holds, and shuffled.
func anonymous(told []age.Recipient, number int) ([]age.Recipient, error) {
	var out []age.Recipient
	for _, r := range told {
		out = append(out, untagged{r})
	}
	for len(out) < number {
		public, _, err := ed25519.GenerateKey(nil)
		if err != nil {
			return nil, err
		}
		decoy, err := recipientOf(public)
		if err != nil {
			return nil, err
		}
		out = append(out, untagged{decoy})
	}
	rand.Shuffle(len(out), func(i, k int) { out[i], out[k] = out[k], out[i] })
	return out, nil
}

// anyStanza is an identity that opens a stanza for its key, with or without the tag.
type anyStanza struct{ key ed25519.PrivateKey }

func (a anyStanza) Unwrap(stanzas []*age.Stanza) ([]byte, error) {
	identity, err := agessh.NewEd25519Identity(a.key)
	if err != nil {
		return nil, err
	}
	sample, err := identity.Recipient().Wrap(make([]byte, 16))
	if err != nil {
		return nil, err
	}
	for _, s := range stanzas {
		if len(s.Args) != 2 {
			continue
		}
		tagged := &age.Stanza{Type: s.Type, Args: []string{sample[0].Args[0], s.Args[1]}, Body: s.Body}
		if fileKey, err := identity.Unwrap([]*age.Stanza{tagged}); err == nil {
			return fileKey, nil
		}
	}
	return nil, age.ErrIncorrectIdentity
}
