package consultation

import (
	"crypto/ed25519"
	"math/rand/v2"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"golang.org/x/crypto/ssh"
)

// The header of an age-encrypted file has one section, or stanza, for each recipient. The stanza for an Ed25519
// recipient carries a tag that identifies the key. The governments' keys are public, so the tags would reveal the
// recipients. A tag plays no part in the encryption, so the writer blanks it and the reader tries every stanza.

// blankTag replaces the tag that would identify a recipient's key in an age header.
const blankTag = "AAAAAA"

func recipientOf(key ed25519.PublicKey) (*agessh.Ed25519Recipient, error) {
	public, err := ssh.NewPublicKey(key)
	if err != nil {
		return nil, err
	}
	return agessh.NewEd25519Recipient(public)
}

// untagged is an age recipient whose stanza (its section of the file's header) does not identify its key.
type untagged struct{ age.Recipient }

func (r untagged) Wrap(fileKey []byte) ([]*age.Stanza, error) {
	stanzas, err := r.Recipient.Wrap(fileKey)
	for _, s := range stanzas {
		s.Args[0] = blankTag
	}
	return stanzas, err
}

// anonymous returns a list of age recipients that hides both the identity and the number of the real recipients in
// `told`. It adds random decoy keys until the list has the given number of recipients, and shuffles the list.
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

// anyStanza is an age identity that tries its key on every recipient's stanza in a file's header. It ignores the tags
// that normally identify the keys.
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
